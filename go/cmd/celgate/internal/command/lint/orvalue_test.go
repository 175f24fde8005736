package lint

import (
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

func TestOrCalls(t *testing.T) {
	variables := []v1.Variable{
		{Name: "plain", Expression: "object.spec.containers + object.spec.?initContainers.orValue([])"},
		{Name: "optional", Expression: "object.?spec"},
		{Name: "optionals", Expression: "variables.plain.map(c, c.?image)"},
	}
	for expression, want := range map[string]string{
		"object.a.orValue(1)":                                   "write object.?a.orValue(…)",
		"params.a['b'].or(object.?c)":                           `write params.a[?"b"].or(…)`,
		"variables.plain.orValue([])":                           "remove .orValue(…) after variables.plain",
		"variables.plain.all(c, c.env.orValue([]) == [])":       "write c.?env.orValue(…)",
		"object.a.all(k, v, v.b.orValue(1) == 1)":               "write v.?b.orValue(…)",
		"object.a.filter(x, true).exists(x, x.b.orValue(true))": "write x.?b.orValue(…)",
		"object.?a.orValue({}).b.orValue(1)":                    "write object.?a.orValue({}).?b.orValue(…)",
		"object.?a.optMap(a, a.b.orValue(1))":                   "write a.?b.orValue(…)",
		"(true ? object.a : object.b).c.orValue(1)":             ".?c.orValue(…)",
		"Object{a: {'b': [dyn(request).c.orValue(1)]}}":         "write dyn(request).?c.orValue(…)",

		"object.?a.b.c[0].orValue(1)":                      "",
		"object.a[?'b'].or(object.?c).orValue(1)":          "",
		"variables.optional.a.orValue(1)":                  "",
		"variables.optionals.all(i, i.orValue('') == '')":  "",
		"variables.optionals[0].orValue('')":               "",
		"[object.?a].all(object, object.orValue(1) == 1)":  "",
		"object.?a.orValue(object.?b).orValue(1)":          "",
		"object.a.first().orValue(1)":                      "",
		"(true ? object.?a : optional.none()).orValue(1)":  "",
		"object.?a.optMap(a, a.?b).value().orValue(1)":     "",
		"object.a.orValue(":                                "",
		"object.a.all() || object.a.map(1, 2) || dyn().or": "",
	} {
		calls := OrCalls(&policyset.Policy{Spec: v1.ValidatingAdmissionPolicySpec{Variables: variables, Validations: []v1.Validation{{Expression: expression}}}})
		if want == "" && len(calls) > 0 || want != "" && (len(calls) != 1 || !strings.Contains(calls[0].Advice, want)) {
			t.Errorf("%s: got %+v, want the advice %q", expression, calls, want)
		}
	}
}
