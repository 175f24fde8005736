package clustergen

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
)

// Gatekeeper's constraints, with values that its CRDs would reject among them.

var (
	// The samples exclude the namespaces that are not among teamNamespaces.
	teamNamespaces       = []string{"prod", "dev", "plain", "prod-eu"}
	gatekeeperNamespaces = append([]string{"infra-a", "infra-b", "platform-0", "kube-system", "gatekeeper-system"}, teamNamespaces...)
	busyNamespaces       = slices.Concat(gatekeeperNamespaces, teamNamespaces, teamNamespaces)
	gatekeeperNames      = []string{"web", "web-1", "web.1", "db", "prod", "system:node", "w"}

	namespaceGlobs = append([]string{"*", "prod*", "infra-*", "*-system", "*-*", "*l*", "pro", "other"}, gatekeeperNamespaces...)
	nameGlobs      = append([]string{"*", "*", "web*", "web*", "web-*", "*b", "*e*", "system:*"}, gatekeeperNames...)
	// oddGlobs mean something else in a pattern than in a glob, or make an invalid pattern in one of the forms.
	oddGlobs = []string{"", "(", "[a-", "prod|web", "p.od", "w.b", "**", `\E(`, `\Qprod`, `prod\`, "(?i)PROD", "+", "d{1001}", "é*", "prod\n"}

	oddValues = jsonValues(`null`, `1`, `2.5`, `true`, `""`, `"prod"`, `[]`, `[null]`, `[["prod"]]`, `[7, "prod"]`, `{}`, `{"prod": "web"}`)

	kindEntries = jsonValues(`{"apiGroups": [""], "kinds": ["Pod"]}`, `{"apiGroups": [""], "kinds": ["Pod"]}`, `{"kinds": ["Pod", "Namespace"]}`,
		`{"apiGroups": ["*"], "kinds": ["Pod", "Deployment"]}`, `{"apiGroups": [""], "kinds": ["*"]}`, `{"apiGroups": ["", "apps"], "kinds": []}`,
		`{"apiGroups": ["apps"], "kinds": ["Pod", "Deployment"]}`, `{"apiGroups": ["example.com"]}`, `{"apiGroups": [""], "kinds": ["Namespace", "Node"]}`,
		`{"apiGroups": ["coordination.k8s.io", "events.k8s.io"], "kinds": ["Lease", "Event"]}`, `{"kinds": ["Scale", "Eviction"]}`, `{}`)

	matchFields = []string{"excludedNamespaces", "namespaces", "name", "kinds"}
)

// parameterValues has values for the parameters of the library's templates. They fit podEdits and containerEdits.
var parameterValues = map[string][]any{
	"labels": jsonValues(`[{"key": "app"}]`, `[{"key": "app", "allowedRegex": "^w"}, {"key": "tier"}]`, `[{"key": "app", "allowedRegex": "("}]`),

	"exemptImages":             jsonValues(`["tools/*"]`, `["nginx", "tools/debug"]`, `["*"]`),
	"allowedProfiles":          jsonValues(`["*"]`, `["runtime/default"]`, `["RuntimeDefault", "Localhost"]`, `["localhost/own", "unconfined"]`),
	"allowedLocalhostFiles":    jsonValues(`["*"]`, `["own"]`, `["other"]`),
	"allowedCapabilities":      jsonValues(`["*"]`, `["NET_ADMIN"]`, `["CHOWN", "SYS_TIME"]`),
	"requiredDropCapabilities": jsonValues(`["ALL"]`, `["NET_RAW"]`, `["NET_RAW", "KILL"]`),
	"allowedSysctls":           jsonValues(`["*"]`, `["net.*"]`, `["kernel.msgmax"]`),
	"forbiddenSysctls":         jsonValues(`["*"]`, `["kernel.*"]`, `["net.core.somaxconn"]`),
	"rule":                     jsonValues(`"MustRunAs"`, `"MayRunAs"`, `"RunAsAny"`),
	"ranges":                   jsonValues(`[{"min": 1, "max": 999}]`, `[{"min": 0, "max": 0}, {"min": 1000, "max": 2000}]`, `[{"min": 1}]`),
	"allowedHostPaths":         jsonValues(`[{"pathPrefix": "/var"}]`, `[{"pathPrefix": "/var/log", "readOnly": true}, {"pathPrefix": "/"}]`),
	"hostNetwork":              jsonValues(`true`, `false`),
	"min":                      jsonValues(`0`, `1024`),
	"max":                      jsonValues(`80`, `65535`),
	"procMount":                jsonValues(`"Default"`, `"Unmasked"`),
}

func jsonValues(texts ...string) []any {
	values := make([]any, len(texts))
	for i, text := range texts {
		if err := json.Unmarshal([]byte(text), &values[i]); err != nil {
			panic(err)
		}
	}
	return values
}

// param returns a constraint. It begins as the template's sample.
func (g *gatekeeperGenerator) param(t *template, name string) *unstructured.Unstructured {
	param := t.sample.DeepCopy()
	param.SetName(name)
	for _, field := range matchFields {
		if g.oneIn(2) {
			g.editMatch(param, field)
		}
	}
	for g.oneIn(2) {
		g.editParameters(t, param)
	}
	return param
}

// editedParam returns a constraint's param with one change.
func (g *gatekeeperGenerator) editedParam(c *constraint) *unstructured.Unstructured {
	param := c.param.DeepCopy()
	switch n := g.random.IntN(30); {
	case n == 0:
		unstructured.RemoveNestedField(param.Object, pick(g.Generator, []string{"spec"}, []string{"spec", "match"}, []string{"spec", "parameters"})...)
	case n == 1:
		setField(param, pick(g.Generator, oddValues...), pick(g.Generator, []string{"spec"}, []string{"spec", "match"}, []string{"spec", "parameters"})...)
	case n < 4:
		// As Gatekeeper's audit does, which changes no outcome.
		setField(param, int64(g.random.IntN(100)), "status", "totalViolations")
	case n < 10:
		g.editParameters(c.template, param)
	default:
		g.editMatch(param, pick(g.Generator, matchFields...))
	}
	return param
}

func (g *gatekeeperGenerator) editMatch(param *unstructured.Unstructured, field string) {
	var value any
	switch {
	// A constraint with all fields would match few requests.
	case g.oneIn(5) || (field == "name" || field == "namespaces") && g.oneIn(2):
		unstructured.RemoveNestedField(param.Object, "spec", "match", field)
		return
	case g.oneIn(15):
		value = pick(g.Generator, oddValues...)
	case field == "name":
		value = g.glob(nameGlobs)
	case field == "kinds":
		value = g.kindList()
	default:
		value = g.namespaceList()
	}
	setField(param, value, "spec", "match", field)
}

func (g *gatekeeperGenerator) glob(from []string) string {
	if g.oneIn(12) {
		return pick(g.Generator, oddGlobs...)
	}
	return pick(g.Generator, from...)
}

// namespaceList returns globs. A long list has more patterns than a small cache holds, and the longest is interrupted if
// the request has ended.
func (g *gatekeeperGenerator) namespaceList() []any {
	globs := []any{}
	if g.oneIn(16) {
		team := g.random.IntN(100)
		for i := range pick(g.Generator, 31, 40, 40, 110) {
			globs = append(globs, fmt.Sprintf("team-%d-%d*", team, i))
		}
	}
	for range 1 + g.random.IntN(4) {
		globs = slices.Insert(globs, g.random.IntN(len(globs)+1), any(g.glob(namespaceGlobs)))
	}
	return globs
}

func (g *gatekeeperGenerator) kindList() []any {
	var entries []any
	for range 1 + g.random.IntN(3) {
		entry := pick(g.Generator, kindEntries...)
		if g.oneIn(15) {
			entry = map[string]any{pick(g.Generator, "kinds", "apiGroups"): pick(g.Generator, oddValues...)}
		}
		entries = append(entries, entry)
	}
	return entries
}

// editParameters sets or removes a parameter that the template reads.
func (g *gatekeeperGenerator) editParameters(t *template, param *unstructured.Unstructured) {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(parameterValues)), func(name string) bool { return !readsParameter(&t.policies[0].Spec, name) })
	if len(names) == 0 {
		return
	}
	name := pick(g.Generator, names...)
	switch g.random.IntN(10) {
	case 0:
		setField(param, pick(g.Generator, oddValues...), "spec", "parameters", name)
	case 1, 2:
		unstructured.RemoveNestedField(param.Object, "spec", "parameters", name)
	default:
		setField(param, pick(g.Generator, parameterValues[name]...), "spec", "parameters", name)
	}
}

func readsParameter(spec *v1.ValidatingAdmissionPolicySpec, name string) bool {
	return slices.ContainsFunc(spec.Variables, func(v v1.Variable) bool { return strings.Contains(v.Expression, "params."+name) }) ||
		slices.ContainsFunc(spec.Validations, func(v v1.Validation) bool { return strings.Contains(v.Expression, "params."+name) })
}

// setField sets a copy of a value. Parents that are not maps are replaced.
func setField(object *unstructured.Unstructured, value any, path ...string) {
	fields := object.Object
	for _, name := range path[:len(path)-1] {
		if _, ok := fields[name].(map[string]any); !ok {
			fields[name] = map[string]any{}
		}
		fields = fields[name].(map[string]any)
	}
	fields[path[len(path)-1]] = runtime.DeepCopyJSONValue(value)
}
