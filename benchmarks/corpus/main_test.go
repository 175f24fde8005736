package main

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// repository has made-up policies in all layouts.
var repository = map[string]string{
	"controls/C-1/policy.yaml": "{kind: ValidatingAdmissionPolicy, metadata: {name: one}}",
	"controls/C-1/tests.json": `[
		{"name": "changed", "template": "pod.yaml", "expected": "fail", "field_change_list": ["spec.hostPID=true", "spec.containers.[0].image=web:1"]},
		{"name": "warned", "template": "pod.yaml", "expected": "warn", "binding_template": "warn.yaml", "param_template": "empty.yaml"}]`,
	"test-resources/pod.yaml":                           "kind: Pod",
	"test-resources/policy-binding.yaml":                "{kind: Binding, spec: {validationActions: [Deny]}}",
	"test-resources/warn.yaml":                          "{kind: Binding, spec: {validationActions: [Warn]}}",
	"test-resources/default-control-configuration.yaml": "{kind: Params, limit: 0.5}",
	"test-resources/empty.yaml":                         "kind: Params",

	"policies/ports/containers/policy.yaml":  "kind: ValidatingAdmissionPolicy\nexpression: |\n  true",
	"policies/ports/containers/binding.yaml": "# a comment\n---\nkind: First\n--- # another\nkind: Second\n",
	"policies/ports/containers/test.yaml":    "kind: Pod",

	"label/label.yaml":                      "{kind: MutatingPolicy, metadata: {name: x}, spec: {autogen: {}, evaluation: {}, matchConditions: [{name: a b}]}}",
	"label/.kyverno-test/kyverno-test.yaml": "resources: [../pod.yaml]",
	"label/.kyverno-test/patched.yaml":      "kind: Unused",
	"label/pod.yaml":                        "{kind: Pod, metadata: {name: web, namespace: other}}",

	"node.yaml": "{kind: MutatingAdmissionPolicy, spec: {reinvocationPolicy: IfNeeded}}\n---\n" +
		"{kind: MutatingAdmissionPolicyBinding, spec: {policyName: x, matchResources: {}}}",
	"crd.yaml": "kind: CustomResourceDefinition",

	"checks/owner.yaml": "{kind: ValidatingPolicy, metadata: {name: x}, spec: {autogen: {}, validationActions: [Audit], validations: [{expression: a}]}}",
}

const testSources = `
- {repository: example/policies, commit: COMMIT, license: MIT, library: kubescape}
- repository: example/policies
  commit: COMMIT
  license: MIT
  library: pod-security-standards
  validating: [checks/owner.yaml]
  mutating:
  - {name: label, file: label/label.yaml, objectFiles: [label/pod.yaml], changes: ['spec.matchConditions.[0].name=a']}
  - {name: tested, file: label/label.yaml, setup: [{kind: Namespace, metadata: {name: tested, labels: {a: b}}}]}
  - {name: node, file: node.yaml, crds: [crd.yaml], objects: [{kind: Node}], case: {subresource: status}}
  leftOut: {later: it is not in this commit}
`

// converted has the documents of each file in the corpus.
var converted = map[string]string{
	"kubescape/C-1.json": `
source: {repository: example/policies, path: controls/C-1/policy.yaml, commit: COMMIT, license: MIT}
policy: {kind: ValidatingAdmissionPolicy, metadata: {name: one}}
cases:
- name: changed
  expected: fail
  object: {kind: Pod, spec: {hostPID: true, containers: [{image: 'web:1'}]}}
  binding: {kind: Binding, metadata: {name: one-binding}, spec: {policyName: one, paramRef: {name: one-params}, validationActions: [Deny]}}
  params: {kind: Params, metadata: {name: one-params}, limit: 0.5}
- name: warned
  expected: warn
  object: {kind: Pod}
  binding: {kind: Binding, metadata: {name: one-binding}, spec: {policyName: one, paramRef: {name: one-params}, validationActions: [Warn]}}
  params: {kind: Params, metadata: {name: one-params}}`,
	"pod-security-standards/ports_containers.json": `
source: {repository: example/policies, path: policies/ports/containers/policy.yaml, commit: COMMIT, license: MIT}
policy: {kind: ValidatingAdmissionPolicy, expression: 'true'}
bindings: [{kind: First}, {kind: Second}]
violating_objects: [{kind: Pod}]`,
	"kyverno/owner.json": `
source: {repository: example/policies, path: checks/owner.yaml, commit: COMMIT, license: MIT}
policy: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: owner}, spec: {validations: [{expression: a}]}}`,
	"mutating/label/policy.yaml": bound("label", "reinvocationPolicy: Never, matchConditions: [{name: a}]", "") + `
{apiVersion: v1, kind: Namespace, metadata: {name: label}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: label}}`,
	"mutating/label/objects.yaml": "{kind: Pod, metadata: {name: web, namespace: label}}",
	"mutating/tested/policy.yaml": bound("tested", "reinvocationPolicy: Never, matchConditions: [{name: a b}]", "") + `
{kind: Namespace, metadata: {name: tested, labels: {a: b}}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: tested}}`,
	"mutating/tested/objects.yaml": "{kind: Pod, metadata: {name: web, namespace: tested}}",
	"mutating/node/policy.yaml":    bound("node", "reinvocationPolicy: IfNeeded", "matchResources: {}") + "kind: CustomResourceDefinition",
	"mutating/node/objects.yaml":   "kind: Node",
	"mutating/node/case.yaml":      "subresource: status",
}

func bound(name, policySpec, bindingSpec string) string {
	return fmt.Sprintf(`{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicy, metadata: {name: %[1]s}, spec: {%[2]s}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: %[1]s}, spec: {policyName: %[1]s, %[3]s}}
---
`, name, policySpec, bindingSpec)
}

func TestMain(m *testing.M) {
	// The user's configuration may sign commits or rewrite URLs.
	os.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	os.Setenv("GIT_CONFIG_SYSTEM", os.DevNull)
	os.Exit(m.Run())
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
}

// publish creates the repository example/policies. The files are in the returned commit, and a later commit deletes them.
func publish(t *testing.T, content map[string]string) (baseURL, commit string) {
	t.Helper()
	base := t.TempDir()
	dir := filepath.Join(base, "example", "policies")
	for name, text := range content {
		write(t, filepath.Join(dir, name), text)
	}
	for _, command := range []string{
		"init", "config user.name test", "config user.email test@example.com", "config uploadpack.allowFilter true",
		"add .", "commit -m add", "rm -r .", "commit -m delete",
	} {
		must(git(t.Context(), dir, strings.Fields(command)...))
	}
	return "file://" + base, must(git(t.Context(), dir, "rev-parse", "HEAD^"))
}

func at(commit, text string) []byte { return []byte(strings.ReplaceAll(text, "COMMIT", commit)) }

func TestConvertsThePinnedCommitAndReplacesAnEarlierCorpus(t *testing.T) {
	baseURL, commit := publish(t, repository)
	out := filepath.Join(t.TempDir(), "corpus")
	write(t, filepath.Join(out, sourcesFile), "")
	write(t, filepath.Join(out, "kubescape", "stale.json"), "")
	var progress strings.Builder
	if err := run(t.Context(), at(commit, testSources), baseURL, out, &progress); err != nil {
		t.Fatal(err)
	}
	for name, want := range converted {
		got := must(os.ReadFile(filepath.Join(out, name)))
		if !reflect.DeepEqual(must(decode(got)), must(decode(at(commit, want)))) {
			t.Errorf("%s is\n%s\nwant\n%s", name, got, want)
		}
	}
	header := at(commit, "# source: example/policies node.yaml COMMIT\n# license: MIT\n")
	if got := must(os.ReadFile(filepath.Join(out, "mutating/node/policy.yaml"))); !bytes.HasPrefix(got, header) {
		t.Errorf("policy.yaml does not name its origin:\n%s", got)
	}
	if _, err := os.Stat(filepath.Join(out, "kubescape", "stale.json")); err == nil {
		t.Error("a file of the earlier corpus is left")
	}
	if !strings.Contains(progress.String(), "left out later: it is not in this commit") {
		t.Errorf("the output does not name what is left out:\n%s", &progress)
	}
}

func TestAFailureNamesItsCauseAndKeepsTheEarlierCorpus(t *testing.T) {
	for _, test := range []struct{ name, commit, file, content, want string }{
		{name: "wrong commit", commit: strings.Repeat("a", 40), want: "not our ref"},
		{name: "missing template", file: "test-resources/warn.yaml", want: "test-resources/warn.yaml: no such file"},
		{name: "missing policy", file: "node.yaml", want: "node.yaml: no such file"},
		{name: "invalid YAML", file: "controls/C-1/policy.yaml", content: "{", want: "controls/C-1/policy.yaml: error converting YAML"},
		{name: "invalid change", file: "test-resources/pod.yaml", content: "spec: 1", want: `"hostPID" is not a field of a map`},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			content := maps.Clone(repository)
			delete(content, test.file)
			if test.content != "" {
				content[test.file] = test.content
			}
			baseURL, commit := publish(t, content)
			if test.commit != "" {
				commit = test.commit
			}
			out := filepath.Join(t.TempDir(), "corpus")
			write(t, filepath.Join(out, sourcesFile), "earlier")
			err := run(t.Context(), at(commit, testSources), baseURL, out, io.Discard)
			if text := fmt.Sprint(err); !strings.HasPrefix(text, "example/policies at "+commit[:10]) || !strings.Contains(text, test.want) {
				t.Errorf("got the error %q, want the repository, the commit and %q", text, test.want)
			}
			if string(must(os.ReadFile(filepath.Join(out, sourcesFile)))) != "earlier" || len(must(os.ReadDir(filepath.Dir(out)))) != 1 {
				t.Error("the earlier corpus has changed, or temporary files are left")
			}
		})
	}
}

func TestOtherDirectoriesAreNotReplaced(t *testing.T) {
	out := t.TempDir()
	write(t, filepath.Join(out, "notes.txt"), "")
	if err := run(t.Context(), nil, "file://"+out, out, io.Discard); !strings.Contains(fmt.Sprint(err), "did not write") {
		t.Errorf("got the error %v", err)
	}
}

func TestSourcesArePinned(t *testing.T) {
	var sources []source
	if err := yaml.UnmarshalStrict(pinnedSources, &sources); err != nil {
		t.Fatal(err)
	}
	for _, s := range sources {
		pinned := regexp.MustCompile(`^[0-9a-f]{40}$`).MatchString(s.Commit) || s.Module != "" && s.Sum != ""
		if !pinned || s.License == "" {
			t.Errorf("%s needs a license, and a full commit hash or a module's checksum", s)
		}
	}
}
