package explain

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/taint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

func TestMain(m *testing.M) {
	klog.SetLogger(klog.Logger{}) // the server's log
	os.Exit(m.Run())
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func readObjects(text string) (objects []*unstructured.Unstructured) {
	for document, err := range manifests.Read("-", strings.NewReader(text), nil) {
		objects = append(objects, must(document, err).Object)
	}
	return objects
}

// All secret values contain "qqq", which is "cXFx" in base64, or 73737.
var leak = regexp.MustCompile(`(?i)qqq|cXFx|73737|"q"`)

const (
	header    = "apiVersion: v1\nmetadata: {name: s, namespace: default}\n"
	configMap = header + "kind: ConfigMap\ndata: {a: one, b: three}\n"
	param     = header + "kind: Secret\nstringData: {token: qqqqqq-param}\ndata: {pin: '73737000'}\n"
	oldSecret = `apiVersion: v1
kind: Secret
metadata:
  name: s
  namespace: default
  annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"kind":"Secret","stringData":{"password":"qqqqqq-first"}}'}
stringData: {password: qqqqqq-old}
`
)

var secret = header + "kind: Secret\nstringData: {password: qqqqqq-new, long: " + strings.Repeat("q", 300) + "}\n"

func boundPolicy(kind, spec, bindingSpec string) string {
	return fmt.Sprintf(`---
apiVersion: admissionregistration.k8s.io/v1
kind: %[1]sAdmissionPolicy
metadata: {name: p}
spec: {%[2]s, paramKind: {apiVersion: v1, kind: Secret},
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [secrets, configmaps]}]}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: %[1]sAdmissionPolicyBinding
metadata: {name: b}
spec: {policyName: p, paramRef: {name: s, namespace: default, parameterNotFoundAction: Deny}, %[3]s}
`, kind, spec, bindingSpec)
}

func validating(spec string) string {
	return boundPolicy("Validating", spec, "validationActions: [Deny]")
}

func validation(expression string) string {
	return validating(fmt.Sprintf("validations: [{expression: %q}]", expression))
}

func patch(fields string) string {
	return boundPolicy("Mutating",
		fmt.Sprintf(`reinvocationPolicy: Never, mutations: [{patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{%s}]"}}]`, fields), "")
}

// explainUpdate also returns the texts of the trace, as a verdict would show them.
func explainUpdate(t *testing.T, policies, old, updated string) (_ *Explanation, texts string) {
	server := must(apiserver.New())
	must(0, server.AddDefaults())
	for _, object := range readObjects(param + policies) {
		must(0, server.Add(object))
	}
	must(0, server.Start())
	defer server.Close()
	object := readObjects(updated)[0]
	evaluated := must(server.Evaluate(t.Context(), &apiserver.Admission{
		Operation: admission.Update, Kind: object.GroupVersionKind(), Resource: must(server.Find(object.GroupVersionKind())).Resource,
		Namespace: "default", Name: "s", Equivalent: runtime.NewEquivalentResourceRegistry(),
		Object: must(apiserver.Decode(object)), OldObject: must(apiserver.Decode(readObjects(old)[0])),
	}))
	var values secrets.Values
	must(0, taint.AddSecrets(&values, evaluated, server.Policies()))
	for _, e := range evaluated.Trace.Evaluations {
		texts += values.Hide(fmt.Sprint(e.Failures, e.Annotations))
	}
	return must(New(server).Explain(t.Context(), evaluated)), texts
}

func TestTextShowsWhatDecides(t *testing.T) {
	for _, c := range []struct{ name, policies, want, unwanted string }{
		{"element", validation("object.data.all(k, size(object.data[k]) < 4)"), `object.data[k]  →  "three"`, `k = "a"`},
		{"branch", validation("has(object.data.a) ? object.data.a == '' : object.data.b == ''"), `"one"`, `"three"`},
		{"error", validation("object.data.c == ''"), "→  error: no such key: c", "resulted in"},
		{"absorbed error", validation("object.data.c == '' || has(object.data.a)"), "→  true", "error"},
		{"variable", validating(`variables: [{name: v, expression: object.data.a}], validations: [{expression: "variables.v == ''"}]`),
			`v: object.data.a  →  "one"`, "error"},
		{"condition", validating(`matchConditions: [{name: c, expression: "false"}], validations: [{expression: "1 == 2"}]`),
			"excluded by its match condition c", "1 == 2"},
		{"no match", strings.ReplaceAll(validation("true"), "UPDATE", "CREATE"), "no resource rule matches UPDATE of configmaps", "binding"},
		{"mutation", patch("op: 'replace', path: '/data/a', value: object.data.b"), "~ data.a: one -> three", "no changes"},
		{"long policy", validation(strings.Repeat("object.data.a == 'one' && ", 20) + "object.data.b == ''"), "Use --full", `→  "one"`},
		{"GitHub command", validation(`object.data['\n::error::x'] == ''`), `\::error::x`, " ::error"},
		{"Azure command", validation(`object.data.a == '##vso[task.complete]'`), "task.complete", "##vso["},
	} {
		t.Run(c.name, func(t *testing.T) {
			explanation, _ := explainUpdate(t, c.policies, configMap, configMap)
			if text := explanation.Text(false); !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) {
				t.Errorf("want %q and no %q in:\n%s", c.want, c.unwanted, text)
			}
		})
	}
}

func TestSecretsAreHidden(t *testing.T) {
	const part = "params.data.token.substring(0, 7)"
	labelReader := validation("object.metadata.labels.all(k, k.upperAscii() == object.metadata.labels[k].upperAscii())")
	for _, c := range []struct{ name, policies, want string }{
		{"sizes", validation("object.data.all(k, size(object.data[k]) >= 20)"), "size(object.data[k])  →  16"},
		{"key names", patch("op: 'add', path: '/data', value: oldObject.data"), `{"password":"(not shown)"}`},
		{"other fields", validation("object.type == ''"), `"Opaque"`},
		{"missing key", validation("object.data.user == ''"), "no such key: user"},
		{"annotation", validation("oldObject.metadata.annotations.all(k, oldObject.metadata.annotations[k].split('-') == [])"), "last-applied"},
		{"whole objects", patch("op: 'test', path: '/data', value: [object, oldObject]"), `"apiVersion"`},
		{"elements", validation("object.data.password.split('Fx').all(s, s + 'Fx' == '')"), `s + "Fx"  →  "(not shown)"`},
		{"keys", validation("{" + part + ": 1}.all(k, k.lowerAscii() == '')"), "→  false"},
		{"number", validation("int(params.data.pin) + 1 == 0"), "→  false"},
		{"two variables", validation("object.data.transformList(k, v, v.lowerAscii()) == []"), "→  false"},
		{"error", validation("object.data[" + part + "] == ''"), "error: (not shown)"},
		{"variable", validating(`variables: [{name: v, expression: "` + part + `"}],
  validations: [{expression: "variables.v == '' || {'a': variables}.a.v == ''"}]`), `variables.v  →  "(not shown)"`},
		{"message", validating(`validations: [{expression: "false", messageExpression: "` + part + `"}]`), `"message":"(not shown)"`},
		{"condition", validating(`matchConditions: [{name: c, expression: "object[` + part + `] == 1"}], validations: [{expression: "true"}]`), "fail"},
		{"audit annotation", validating(`auditAnnotations: [{key: a, valueExpression: "` + part + `"}]`), "p matches"},
		{"removed value", patch("op: 'remove', path: '/data/password'"), "- data.password"},
		{"written literal", patch("op: 'add', path: '/data/a', value: 'cXFxcXFxYQ=='"), "+ data.a"},
		{"written value", patch("op: 'add', path: '/metadata/labels', value: {'a': "+part+"}") + labelReader, "+ metadata.labels.a"},
		{"written key", patch("op: 'add', path: '/metadata/labels', value: {"+part+": 'a'}") + labelReader, "+ metadata.labels"},
		{"copied value", patch("op: 'copy', from: '/data', path: '/metadata/labels'") + labelReader, "+ metadata.labels.password"},
		{"failing patch", patch("op: 'remove', path: '/' + " + part), "error: (not shown)"},
	} {
		t.Run(c.name, func(t *testing.T) {
			explanation, texts := explainUpdate(t, c.policies, oldSecret, secret)
			output := explanation.Text(true) + explanation.Text(false) + string(must(json.Marshal(explanation))) + texts
			if leak.MatchString(output) || !strings.Contains(output, c.want) {
				t.Errorf("want %q and no secret in:\n%s", c.want, output)
			}
		})
	}
}
