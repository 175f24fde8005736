package realistic

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
)

func TestIncompleteCorpusIsRefused(t *testing.T) {
	const policy = "apiVersion: v1\nkind: MutatingAdmissionPolicy\n"
	const binding = "---\napiVersion: v1\nkind: MutatingAdmissionPolicyBinding\n"
	for want, files := range map[string]fstest.MapFS{
		`a.json: the file has no field "policy"`: {"mine/a.json": {Data: []byte(`{"kind": "ValidatingAdmissionPolicy"}`)}},
		"a: policy.yaml must have":               {"mutating/a/policy.yaml": {Data: []byte(policy)}, "mutating/a/objects.yaml": {}},
		"a: objects.yaml has no objects":         {"mutating/a/policy.yaml": {Data: []byte(policy + binding)}, "mutating/a/objects.yaml": {}},
	} {
		corpus := t.TempDir()
		if err := os.CopyFS(corpus, files); err != nil {
			t.Fatal(err)
		}
		t.Setenv("CELGATE_CORPUS", corpus)
		_, validatingErr := Rollouts()
		_, mutatingErr := Mutations()
		if err := errors.Join(validatingErr, mutatingErr); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestScenariosNameWhatTheCorpusLacks(t *testing.T) {
	t.Setenv("CELGATE_CORPUS", t.TempDir())
	scenarios, err := Scenarios(regexp.MustCompile(DefaultMutations))
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, scenario := range scenarios {
		got[scenario.Name] = fmt.Sprint(scenario.Missing)
	}
	for name, want := range map[string]string{
		"gatekeeper/40/leases": "has no gatekeeper/crds.yaml",
		"none/mix":             "has no gatekeeper/crds.yaml",
		"kyverno/mutating":     "has no kyverno/*.json",
		"own/mutating":         "no mutating policy for Pods matches",
		"own/validating":       "<nil>",
	} {
		if !strings.Contains(got[name], want) {
			t.Errorf("%s: got %q, want %q", name, got[name], want)
		}
	}
}

func TestEachPodIsCreatedInEachNamespace(t *testing.T) {
	templates, seen := pods(), map[[2]string]bool{}
	for _, request := range creations(templates) {
		seen[[2]string{request.Object.GetLabels()["app.kubernetes.io/instance"], request.Object.GetNamespace()}] = true
	}
	if want := len(templates) * scenarioNamespaces; len(seen) != want {
		t.Errorf("got %d pairs of Pod and namespace, want %d", len(seen), want)
	}
}

func TestALibraryHasItsCRDsAndOnlyTheParamsThatItTakes(t *testing.T) {
	const file = `{"cases": [{"params": {"apiVersion": "example.com/v1", "kind": "Limit"}}],
		"policy": {"apiVersion": "v1", "kind": "ValidatingAdmissionPolicy", "metadata": {"name": %q},
		"spec": {%s "matchConstraints": {"resourceRules": [{"resources": ["pods"]}]}}}}`
	corpus := t.TempDir()
	if err := os.CopyFS(corpus, fstest.MapFS{
		"mine/a.json":    {Data: fmt.Appendf(nil, file, "a", `"paramKind": {"kind": "Limit"},`)},
		"mine/b.json":    {Data: fmt.Appendf(nil, file, "b", "")},
		"mine/crds.yaml": {Data: []byte("apiVersion: v1\nkind: CustomResourceDefinition\nmetadata: {name: limits}\n")},
	}); err != nil {
		t.Fatal(err)
	}
	t.Setenv("CELGATE_CORPUS", corpus)
	libraries, err := publicLibraries()
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, object := range libraries[0].Setup {
		names = append(names, object.GetName())
	}
	if got, want := strings.Join(names, " "), "limits a-params"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
