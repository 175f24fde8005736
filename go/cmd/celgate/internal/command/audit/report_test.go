package audit

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
)

const secret = "aHVudGVyMg=="

// policies deny each Secret, warn about each Pod with a Secret's text, and change both.
const policies = `
{apiVersion: v1, kind: Secret, metadata: {name: param}, data: {password: aHVudGVyMg==}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: first}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [secrets, configmaps]}]}
  validations: [{expression: "false", messageExpression: "string(object.data.text)"}, {expression: "object.data[object.data.text] == ''"}]
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: first}, ` +
	`spec: {policyName: first, validationActions: [Deny]}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: reader}
spec:
  paramKind: {apiVersion: v1, kind: Secret}
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [configmaps]}]}
  validations: [{expression: "false", messageExpression: "string(params.data.password)"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: reader}
spec: {policyName: reader, validationActions: [Warn, Audit], paramRef: {name: param, parameterNotFoundAction: Deny}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: copier}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [secrets, configmaps]}]}
  failurePolicy: Fail
  reinvocationPolicy: Never
  mutations: [{patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/data/copy', value: object.data.text}]"}}]
---
{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: copier}, spec: {policyName: copier}}
`

// audited returns the result for objects in YAML, with policies and some more.
func audited(t *testing.T, more, objects string) *Result {
	t.Helper()
	var described cluster.Description
	for document, err := range manifests.Read("-", strings.NewReader(policies+more), nil) {
		if err != nil {
			t.Fatal(err)
		}
		described.Policies = append(described.Policies, document)
	}
	checker, err := cluster.New(t.Context(), described)
	if err != nil {
		t.Fatal(err)
	}
	defer checker.Close()
	result := &Result{Cluster: "<b>test</b>"}
	a := newAuditor(nil, checker.Server(), result)
	for document, err := range manifests.Read("objects", strings.NewReader(objects), nil) {
		if err != nil {
			t.Fatal(err)
		}
		document.Object.SetNamespace("default")
		kind := document.Object.GroupVersionKind()
		resource, _ := meta.UnsafeGuessKindToResource(kind)
		object, err := apiserver.Decode(document.Object)
		if err == nil {
			err = a.check(t.Context(), &Target{
				Resource: live.Resource{GroupVersionResource: resource, Kind: kind}, Updates: true, Mutated: true,
				Equivalent: runtime.NewEquivalentResourceRegistry(),
			}, object)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return result
}

// texts returns the result in all formats.
func texts(t *testing.T, r *Result) map[string]string {
	t.Helper()
	r.sort()
	all := map[string]string{}
	for _, format := range Formats {
		var text strings.Builder
		if err := r.Write(&text, format, false); err != nil {
			t.Fatal(err)
		}
		all[format] = text.String()
	}
	return all
}

func TestSecretsAreNotQuoted(t *testing.T) {
	result := audited(t, "", "{apiVersion: v1, kind: Secret, metadata: {name: login}, data: {text: "+secret+"}}\n---\n"+
		"{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {text: a}}")
	for format, text := range texts(t, result) {
		if strings.Contains(text, secret) {
			t.Errorf("%s quotes the secret:\n%s", format, text)
		}
		if !strings.Contains(text, "login") || !strings.Contains(text, "reader") || !strings.Contains(text, "data.copy") {
			t.Errorf("%s does not name the objects and policies:\n%s", format, text)
		}
	}
}

// TestEachFailureIsFoundAndEachObjectCountedOnce has more failures than an audit annotation lists, after a mutation that fails.
func TestEachFailureIsFoundAndEachObjectCountedOnce(t *testing.T) {
	var bindings strings.Builder
	for i := range 60 {
		fmt.Fprintf(&bindings, "---\n{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b%d}, "+
			"spec: {policyName: first, validationActions: [Audit]}}\n", i)
	}
	result := audited(t, bindings.String(), "{apiVersion: v1, kind: ConfigMap, metadata: {name: empty}}\n---\n"+
		"{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {text: a}}")
	got := []string{fmt.Sprintln("all", result.Denied, result.Others, result.Changed)}
	for _, p := range result.All() {
		got = append(got, fmt.Sprintln(p.Name, p.Denied, p.Others, p.Changed, len(p.Findings)))
	}
	if want := []string{"all 2 0 1\n", "first 2 0 0 244\n", "reader 0 2 0 2\n", "copier 1 0 1 1\n"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPageShowsTextOfUsersAsText(t *testing.T) {
	result := audited(t, "", `{apiVersion: v1, kind: ConfigMap, metadata: {name: "web\e[2J"}, data: {text: "<script>alert(1)</script>\e[2J"}}`)
	result.Problems = []string{"<img src=x>"}
	all := texts(t, result)
	for _, forbidden := range []string{"<script>alert", "<img", "<b>test", "ZgotmplZ"} {
		if strings.Contains(all["html"], forbidden) {
			t.Errorf("the page has %s", forbidden)
		}
	}
	if found := regexp.MustCompile(`https?://|url\(|@import|<link`).FindString(all["html"]); found != "" {
		t.Errorf("the page refers to another one: %s", found)
	}
	if strings.Contains(all["text"], "\x1b") {
		t.Error("the text controls the terminal")
	}
}

func TestRowsJoinObjectsWithOneMessage(t *testing.T) {
	var findings []row
	web := &Subject{Kind: "Pod", Name: "web"}
	for range maxNames + 5 {
		findings = append(findings, row{Subject: web, Text: "same"})
	}
	rows, hidden := rowsOf(append(findings, row{Subject: web, Text: "other"}))
	if len(rows) != 2 || rows[0].Count != maxNames+5 || rows[0].More != 5 || hidden != 0 {
		t.Errorf("%d rows, %d hidden: %+v", len(rows), hidden, rows[0])
	}
}

func TestCopiedSecretsAreNotQuoted(t *testing.T) {
	const injector = `---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: adder}
spec:
  paramKind: {apiVersion: v1, kind: Secret}
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [configmaps]}]}
  failurePolicy: Fail
  reinvocationPolicy: Never
  mutations: [{patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/data/text', value: string(params.data.password)}]"}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: adder}
spec: {policyName: adder, paramRef: {name: param, parameterNotFoundAction: Deny}}
`
	result := audited(t, injector, "{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {text: a}}")
	for format, text := range texts(t, result) {
		if strings.Contains(text, secret) || strings.Contains(text, "hunter2") || !strings.Contains(text, "(not shown)") {
			t.Errorf("%s does not hide the Secret:\n%s", format, text)
		}
	}
}

func TestNoFormatHasWorkflowCommands(t *testing.T) {
	const commands = "::error::a\n ::error::b\r::error::c ##[error]d"
	finding := &Finding{Subject: Subject{Namespace: commands, Kind: commands, Name: commands}, Message: commands}
	result := &Result{
		Cluster: commands, Warnings: []string{commands}, Problems: []string{commands},
		Policies: []*Policy{{Name: commands, bound: true, Findings: []*Finding{finding}}},
	}
	for format, text := range texts(t, result) {
		if found := regexp.MustCompile(`(^|[\r\n])\s*::.*|##\[.*`).FindString(text); found != "" {
			t.Errorf("%s has %q", format, found)
		}
	}
}
