package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/celgate/celgate/go/testing/clustergen"
)

const applyPatch = "application/apply-patch+yaml"

// startCluster starts a server without controllers, so that only the test changes objects.
func startCluster(t *testing.T, engine string) *cluster {
	t.Helper()
	c := newCluster(t, engine)
	c.http.Transport.(*http.Transport).DisableKeepAlives = false
	c.http.Transport.(*http.Transport).MaxIdleConnsPerHost = 16
	c.startEtcd(t)
	c.startServer(t)
	c.waitReady(t.Context(), t)
	return c
}

// response is all that a client gets.
type response struct {
	code     int
	warnings []string
	body     string
}

// call sends a request as admin. If there is no answer, the code is 0.
func (c *cluster) call(method, path, contentType string, body []byte) response {
	request, err := http.NewRequest(method, c.url+path, bytes.NewReader(body))
	if err != nil {
		return response{body: err.Error()}
	}
	request.Header = http.Header{"Content-Type": {contentType}, "Authorization": {"Bearer " + c.tokens["admin"]}}
	got, err := c.http.Do(request)
	if err != nil {
		return response{body: err.Error()}
	}
	defer got.Body.Close()
	content, err := io.ReadAll(got.Body)
	if err != nil {
		return response{body: err.Error()}
	}
	return response{got.StatusCode, got.Header["Warning"], string(content)}
}

// put creates or updates an object.
func (c *cluster) put(object runtime.Object) response {
	body, _ := json.Marshal(object)
	return c.call(http.MethodPatch, objectPath(object)+"?fieldManager=setup&force=true", applyPatch, body)
}

func (c *cluster) mustPut(t *testing.T, objects ...runtime.Object) {
	t.Helper()
	for _, object := range objects {
		got := c.put(object)
		for deadline := time.Now().Add(effectTimeout); got.code == http.StatusNotFound && time.Now().Before(deadline); got = c.put(object) {
			time.Sleep(100 * time.Millisecond) // its definition is not established yet
		}
		if got.code/100 != 2 {
			t.Fatalf("%s: %v", objectPath(object), got)
		}
	}
}

func (c *cluster) remove(object runtime.Object) {
	c.call(http.MethodDelete, objectPath(object), runtime.ContentTypeJSON, nil)
}

// dryRun creates an object without storing it.
func (c *cluster) dryRun(object *unstructured.Unstructured) response {
	body, _ := object.MarshalJSON()
	return c.call(http.MethodPost, pathOf(object)+"?dryRun=All", runtime.ContentTypeJSON, body)
}

func collectionPath(object runtime.Object) string {
	named := &unstructured.Unstructured{}
	named.SetGroupVersionKind(object.GetObjectKind().GroupVersionKind())
	named.SetNamespace(object.(metav1.Object).GetNamespace())
	return pathOf(named)
}

func objectPath(object runtime.Object) string {
	return collectionPath(object) + "/" + object.(metav1.Object).GetName()
}

// mutatingPolicy returns a policy for the objects with some names, and its binding.
func mutatingPolicy(name string, objects []string, mutations ...v1.Mutation) (*v1.MutatingAdmissionPolicy, *v1.MutatingAdmissionPolicyBinding) {
	all := []string{"*"}
	policy := &v1.MutatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1.MutatingAdmissionPolicySpec{
		MatchConstraints: &v1.MatchResources{ResourceRules: []v1.NamedRuleWithOperations{{ResourceNames: objects, RuleWithOperations: v1.RuleWithOperations{
			Operations: []v1.OperationType{v1.Create, v1.Update, v1.Connect}, Rule: v1.Rule{APIGroups: all, APIVersions: all, Resources: []string{"*/*"}},
		}}}},
		Mutations: mutations, ReinvocationPolicy: v1.NeverReinvocationPolicy,
	}}
	policy.SetGroupVersionKind(v1.SchemeGroupVersion.WithKind("MutatingAdmissionPolicy"))
	return policy, bindingOf(policy)
}

func bindingOf(policy *v1.MutatingAdmissionPolicy) *v1.MutatingAdmissionPolicyBinding {
	binding := &v1.MutatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: policy.Name}, Spec: v1.MutatingAdmissionPolicyBindingSpec{PolicyName: policy.Name},
	}
	binding.SetGroupVersionKind(v1.SchemeGroupVersion.WithKind("MutatingAdmissionPolicyBinding"))
	return binding
}

// waitForPolicies waits until the mutating policies so far are in force, and until the plugin has the schemas of the objects.
// name is that of a new policy, which comes after all others.
func (c *cluster) waitForPolicies(t *testing.T, name string, objects ...*unstructured.Unstructured) {
	t.Helper()
	policy, binding := mutatingPolicy(name, []string{name}, clustergen.NewMutation("Object{metadata: Object.metadata{labels: {'in force': 'no valid label'}}}"))
	c.mustPut(t, policy, binding)
	for _, object := range objects {
		object = object.DeepCopy()
		object.SetName(name)
		eventually(t, "a policy changes a "+object.GetKind(), func() bool { return strings.Contains(c.dryRun(object).body, `Invalid value: \"in force\"`) })
	}
}

// readObjects returns the objects of a YAML file.
func readObjects(t *testing.T, path string) (objects []*unstructured.Unstructured) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for decoder := yaml.NewYAMLToJSONDecoder(bytes.NewReader(text)); ; {
		object := &unstructured.Unstructured{}
		if err := decoder.Decode(object); errors.Is(err, io.EOF) {
			return objects
		} else if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		objects = append(objects, object)
	}
}

// publicPolicy is a MutatingAdmissionPolicy of the corpus with its binding, and objects that it changes.
type publicPolicy struct {
	policy  v1.MutatingAdmissionPolicy
	binding v1.MutatingAdmissionPolicyBinding
	objects []*unstructured.Unstructured
}

// publicPolicies returns the mutating policies of the corpus, and the other objects that they need.
func publicPolicies(t *testing.T) (policies []*publicPolicy, needed []runtime.Object) {
	t.Helper()
	dirs, _ := filepath.Glob(filepath.Join(os.Getenv("CELGATE_CORPUS"), "mutating", "*"))
	if len(dirs) == 0 {
		t.Log("skipped the public policies: CELGATE_CORPUS has no folder mutating")
	}
	for _, dir := range dirs {
		p := &publicPolicy{objects: readObjects(t, filepath.Join(dir, "objects.yaml"))}
		for _, object := range readObjects(t, filepath.Join(dir, "policy.yaml")) {
			into := map[string]any{"MutatingAdmissionPolicy": &p.policy, "MutatingAdmissionPolicyBinding": &p.binding}[object.GetKind()]
			if into == nil {
				needed = append(needed, object)
			} else if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, into); err != nil {
				t.Fatal(dir, err)
			}
		}
		policies = append(policies, p)
	}
	return policies, needed
}
