package realistic

import (
	"errors"
	"os"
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
