package harness

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// corpus returns a directory of the public policies in $CELGATE_CORPUS, or in ../shared/corpus beside the repository.
func corpus(t *testing.T, name string) string {
	t.Helper()
	root := os.Getenv("CELGATE_CORPUS")
	if root == "" {
		root = filepath.Join("..", "..", "..", "..", "shared", "corpus")
	}
	dir := filepath.Join(root, name)
	if _, err := os.Stat(dir); err != nil {
		t.Skipf("the corpus is not here: %v", err)
	}
	return dir
}

type kubescapeFile struct {
	Policy json.RawMessage `json:"policy"`
	Cases  []struct {
		Name     string          `json:"name"`
		Expected string          `json:"expected"`
		Object   json.RawMessage `json:"object"`
		Binding  json.RawMessage `json:"binding"`
		Params   json.RawMessage `json:"params"`
	} `json:"cases"`
}

// Both engines give the expected verdict in every case of Kubescape's library, and agree in everything else.
func TestKubescape(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two plugins for each of several hundred cases")
	}
	files, err := filepath.Glob(filepath.Join(corpus(t, "kubescape"), "*.json"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range files {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var file kubescapeFile
		if err := json.Unmarshal(data, &file); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		for _, c := range file.Cases {
			t.Run(strings.TrimSuffix(filepath.Base(path), ".json")+"/"+c.Name, func(t *testing.T) {
				t.Parallel()
				runKubescape(t, file.Policy, c.Binding, c.Params, c.Object, c.Expected)
			})
		}
	}
}

func runKubescape(t *testing.T, policyJSON, bindingJSON, paramsJSON, objectJSON json.RawMessage, expected string) {
	var policy v1.ValidatingAdmissionPolicy
	var binding v1.ValidatingAdmissionPolicyBinding
	for data, into := range map[*json.RawMessage]any{&policyJSON: &policy, &bindingJSON: &binding} {
		if err := json.Unmarshal(*data, into); err != nil {
			t.Fatal(err)
		}
	}
	policy.ResourceVersion, policy.UID = "1", "policy"
	binding.ResourceVersion, binding.UID = "2", "binding"
	spec := &ClusterSpec{Policies: []*v1.ValidatingAdmissionPolicy{&policy}, Bindings: []*v1.ValidatingAdmissionPolicyBinding{&binding}}
	if len(paramsJSON) > 0 && string(paramsJSON) != "null" {
		param, err := Decode(paramsJSON)
		if err != nil {
			t.Fatal(err)
		}
		kind := param.GetObjectKind().GroupVersionKind()
		resource, _ := meta.UnsafeGuessKindToResource(kind)
		spec.Kinds = append(spec.Kinds, Kind{Kind: kind, Resource: resource})
		spec.Params = append(spec.Params, param)
	} else if kind := policy.Spec.ParamKind; kind != nil {
		known := metav1.TypeMeta{APIVersion: kind.APIVersion, Kind: kind.Kind}
		gvk := known.GroupVersionKind()
		resource, _ := meta.UnsafeGuessKindToResource(gvk)
		spec.Kinds = append(spec.Kinds, Kind{Kind: gvk, Resource: resource})
	}
	object, err := Decode(objectJSON)
	if err != nil {
		t.Fatal(err)
	}
	request, err := Create(object)
	if err != nil {
		t.Fatal(err)
	}
	if request.Namespace != "" {
		spec.Namespaces = []*corev1.Namespace{{ObjectMeta: metav1.ObjectMeta{Name: request.Namespace}}}
	}
	spec.Default()

	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	pair, err := StartPair(ctx, spec)
	if err != nil {
		t.Fatal(err)
	}
	outcome, difference := pair.Do(ctx, request)
	if difference != "" {
		t.Error(difference)
	}
	verdict := "pass"
	if outcome.Status != "" {
		verdict = "fail"
	} else if len(outcome.Warnings) > 0 {
		verdict = "warn"
	}
	if verdict != expected {
		t.Errorf("verdict %s, expected %s: %s", verdict, expected, outcome)
	}
}
