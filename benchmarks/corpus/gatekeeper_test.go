package main

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// generator has the layout of Gatekeeper, with made-up expressions. The one about kinds is kinds.
func generator(kinds string) map[string]string {
	return map[string]string{
		snippetsFile: "package transform\nconst (\n\tkinds = " + kinds + "\n\tname = `\"c\"\\n`\n)\n" + `
func MatchKindsV1Beta1() C { return C{Name: "kinds", Expression: kinds} }
func MatchNameGlobV1Beta1() C { return C{Name: "name", Expression: name} }
func MatchNamespacesGlobV1Beta1() C { return C{Name: "included", Expression: "b"} }
func MatchExcludedNamespacesGlobV1Beta1() C { return C{Name: "excluded", Expression: "a"} }
func BindParamsV1Beta1() V { return V{Name: schema.Params, Expression: "f"} }
func BindObjectV1Beta1() V { return V{Name: schema.Object, Expression: "e"} }`,
		webhooksFile: "kind: Namespace\n---\n" +
			"webhooks: [{name: other}, {name: validation.gatekeeper.sh, matchPolicy: Exact, namespaceSelector: {}, rules: [{resources: ['*']}]}]",
	}
}

func gatekeeperRepository() map[string]string {
	content := generator(`"old"`)
	maps.Copy(content, map[string]string{
		"library/owner/template.yaml": `
metadata: {name: owners}
spec:
  targets:
  - code:
    - {engine: Rego, source: {rego: x}}
    - engine: K8sNativeValidation
      source: {matchConditions: [{name: own}], variables: [{name: own}], validations: [{expression: g}]}`,
		"library/owner/samples/first/constraint.yaml": "{kind: Owners, metadata: {name: first}, spec: {parameters: {max: 1}}}",
		"shop.yaml": "kind: Service\n---\n" +
			"{kind: Deployment, metadata: {name: web}, spec: {template: {spec: {serviceAccountName: web, containers: [{name: web}]}}}}",
		"agent.yaml": "{kind: DaemonSet, metadata: {name: agent}, " +
			"spec: {template: {spec: {automountServiceAccountToken: false, tolerations: [{operator: Exists}]}}}}",
	})
	return content
}

const gatekeeperSources = `
- {repository: example/policies, commit: COMMIT, license: MIT, pods: {files: [shop.yaml], gatekeeper: [spec.hostPID=false]}}
- {repository: example/policies, commit: COMMIT, license: MIT, pods: {files: [agent.yaml]}}
- repository: example/policies
  commit: COMMIT
  license: MIT
  constraints: {samples: [library/owner/samples/first], changes: ['spec.match.namespaces=["a"]']}
- {repository: example/policies, commit: COMMIT, license: MIT, gatekeeper: old}
- {module: example.com/generator@v1.0.0, sum: 'h1:Y4dBDMrxj0T6BBY9wZuI0CWi3tWsb64M+j2QoxAe8iM=', license: MIT, gatekeeper: new}
`

func generated(kinds string) string {
	return `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: gatekeeper-owners}
spec:
  paramKind: {apiVersion: constraints.gatekeeper.sh/v1beta1, kind: Owners}
  failurePolicy: Fail
  matchConstraints: {matchPolicy: Exact, namespaceSelector: {}, resourceRules: [{resources: ['*']}]}
  matchConditions:
  - {name: own}
  - {name: excluded, expression: a}
  - {name: included, expression: b}
  - {name: name, expression: '"c"\n'}
  - {name: kinds, expression: ` + kinds + `}
  variables: [{name: anyObject, expression: e}, {name: params, expression: f}, {name: own}]
  validations: [{expression: g}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: gatekeeper-owners-first}
spec: {policyName: gatekeeper-owners, validationActions: [Deny], matchResources: {}, paramRef: {name: first, parameterNotFoundAction: Allow}}`
}

// publishModule makes go download example.com/generator@v1.0.0 from a directory, into a module cache of its own.
func publishModule(t *testing.T, content map[string]string) {
	t.Helper()
	var archive bytes.Buffer
	writer := zip.NewWriter(&archive)
	for name, text := range content {
		must(io.WriteString(must(writer.Create("example.com/generator@v1.0.0/"+name)), text))
	}
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}
	proxy := t.TempDir()
	version := filepath.Join(proxy, "example.com/generator/@v/v1.0.0")
	write(t, version+".zip", archive.String())
	write(t, version+".mod", "module example.com/generator")
	write(t, version+".info", `{"Version": "v1.0.0"}`)
	for name, value := range map[string]string{
		"GOPROXY": "file://" + proxy, "GONOPROXY": "none", "GOSUMDB": "off", "GOMODCACHE": t.TempDir(), "GOFLAGS": "-modcacherw", "GOTOOLCHAIN": "local",
	} {
		t.Setenv(name, value)
	}
}

func TestGeneratesPoliciesAsEachVersionOfGatekeeper(t *testing.T) {
	baseURL, commit := publish(t, gatekeeperRepository())
	publishModule(t, generator(`"new"`))
	out := t.TempDir()
	if err := run(t.Context(), at(commit, gatekeeperSources), baseURL, out, io.Discard); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"old/policies.yaml":    generated("old"),
		"new/policies.yaml":    generated("new"),
		"new/constraints.yaml": "{kind: Owners, metadata: {name: first}, spec: {match: {namespaces: [a]}, parameters: {max: 1}}}",
		"new/pods.yaml":        "{apiVersion: v1, kind: Pod, metadata: {name: web, namespace: default}, spec: {hostPID: false, containers: [{name: web}]}}",
		"new/crds.yaml": `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: owners.constraints.gatekeeper.sh}
spec:
  group: constraints.gatekeeper.sh
  scope: Cluster
  names: {kind: Owners, plural: owners}
  versions: [{name: v1beta1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]`,
	} {
		got := must(os.ReadFile(filepath.Join(out, name)))
		if !reflect.DeepEqual(must(decode(got)), must(decode([]byte(want)))) {
			t.Errorf("%s is\n%s\nwant\n%s", name, got, want)
		}
	}

	var pods []string
	for _, document := range separator.Split(string(must(os.ReadFile(filepath.Join(out, realPodsFile)))), -1) {
		var pod corev1.Pod
		if err := yaml.UnmarshalStrict([]byte(document), &pod); err != nil {
			t.Fatal(err)
		}
		spec := pod.Spec
		pods = append(pods, fmt.Sprintf("%s %s %s, volumes: %d, tolerations: %d",
			pod.Name, spec.ServiceAccountName, spec.DNSPolicy, len(spec.Volumes), len(spec.Tolerations)))
	}
	want := []string{"web default ClusterFirst, volumes: 1, tolerations: 2", "agent default ClusterFirst, volumes: 0, tolerations: 1"}
	if !reflect.DeepEqual(pods, want) {
		t.Errorf("%s has %q, want %q", realPodsFile, pods, want)
	}
}

func TestAChangedModuleIsRefused(t *testing.T) {
	baseURL, commit := publish(t, gatekeeperRepository())
	publishModule(t, generator(`"changed"`))
	err := run(t.Context(), at(commit, gatekeeperSources), baseURL, t.TempDir(), io.Discard)
	if !strings.Contains(fmt.Sprint(err), "example.com/generator@v1.0.0: the module has the checksum") {
		t.Errorf("got the error %v", err)
	}
}

func TestAComputedExpressionIsRefused(t *testing.T) {
	content := gatekeeperRepository()
	maps.Copy(content, generator(`"a" + "b"`))
	baseURL, commit := publish(t, content)
	publishModule(t, generator(`"new"`))
	err := run(t.Context(), at(commit, gatekeeperSources), baseURL, t.TempDir(), io.Discard)
	if !strings.Contains(fmt.Sprint(err), "no function MatchKindsV1Beta1 sets the field Expression") {
		t.Errorf("got the error %v", err)
	}
}
