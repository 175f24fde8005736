package mutating

import (
	"fmt"
	"sort"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// patching is a policy with a JSON patch that sets an annotation to a value. Its variables are v0, v1 and so on.
func patching(value string, variables ...string) []runtime.Object {
	objects := policy("a", "")
	spec := &objects[0].(*Policy).Spec
	spec.Mutations[0] = v1.Mutation{PatchType: v1.PatchTypeJSONPatch, JSONPatch: &v1.JSONPatch{
		Expression: fmt.Sprintf("[JSONPatch{op: 'add', path: '/metadata/annotations', value: {'a': %s}}]", value),
	}}
	for i, expression := range variables {
		spec.Variables = append(spec.Variables, v1.Variable{Name: fmt.Sprint("v", i), Expression: expression})
	}
	return objects
}

// chain returns the variables v0 to v<last>. In step, $ is the variable before.
func chain(first, step string, last int) []string {
	variables := []string{first}
	for i := range last {
		variables = append(variables, strings.ReplaceAll(step, "$", fmt.Sprint("variables.v", i)))
	}
	return variables
}

// Upstream's evaluator does not survive most of these mutations, so it must not be asked for their errors.
func TestLimitsAreErrorsUnderTheFailurePolicy(t *testing.T) {
	if testing.Short() {
		t.Skip("takes minutes with a sanitizer, and shares nothing between threads")
	}
	shared := chain("dyn(object.metadata.name)", "dyn([$, $])", 60)
	nested := chain("dyn(1)", "dyn("+strings.Repeat("[", 20)+"$"+strings.Repeat("]", 20)+")", 60)
	long := chain("'aaaaaaaaaa'", "'aaaaaaaaaa'.replace('a', $)", 12)
	for want, objects := range map[string][]runtime.Object{
		"it reads itself":                            patching("variables.v0", "dyn(variables).v0"),
		"actual cost limit exceeded":                 patching("string(variables.v60 == variables.v60)", shared...),
		"the patch is larger than 8 MiB":             patching("variables.v60", shared...),
		"the patch is nested deeper than 256 levels": patching("variables.v60", nested...),
		"replace": patching("variables.v12", long...),
	} {
		t.Run(want, func(t *testing.T) {
			got := admitted(t.Context(), t, start(t, objects...).celgate)
			if !strings.HasPrefix(got, "policy 'a' with binding 'a' denied") || !strings.Contains(got, want) {
				t.Errorf("with Fail: %.2000s", got)
			}
			objects[0].(*Policy).Spec.FailurePolicy = new(v1.Ignore)
			next := policy("b", fmt.Sprintf(addLabel, "b"))
			got = admitted(t.Context(), t, start(t, append(objects, next...)...).celgate)
			if want := admitted(t.Context(), t, start(t, next...).upstream); got != want {
				t.Errorf("with Ignore: %.2000s\nwant %s", got, want)
			}
		})
	}
}

// Mutations pass the cost limit at the same unit of cost as upstream's, and with the same error.
func TestCostLimitIsUpstreams(t *testing.T) {
	const costly = "string(size(lists.range(object.spec.priority)))"
	for name, objects := range map[string][]runtime.Object{
		"configuration": policy("a", "Object{metadata: Object.metadata{labels: {'a': "+costly+"}, ?annotations: optional.none()}, "+
			"spec: Object.spec{containers: object.spec.containers.map(c, Object.spec.containers{name: c.name, tty: true})}}"),
		"JSON patch": patching("jsonpatch.escapeKey('example.com/a~long~key/' + " + costly + ")"),
		"variable":   patching("variables.v0", costly),
	} {
		t.Run(name, func(t *testing.T) {
			p := start(t, objects...)
			costing := func(cost int) runtime.Object {
				object := pod()
				object.Spec.Priority = new(int32(cost))
				return object
			}
			const least, span = 999_000, 1000
			passing := sort.Search(span, func(i int) bool {
				return strings.Contains(admittedPod(t.Context(), t, p.celgate, costing(least+i)), "cost limit exceeded")
			})
			if passing == 0 || passing == span {
				t.Fatalf("the limit is not between %d and %d", least, least+span)
			}
			for _, cost := range []int{least + passing - 1, least + passing} {
				ours := admittedPod(t.Context(), t, p.celgate, costing(cost))
				theirs := admittedPod(t.Context(), t, p.upstream, costing(cost))
				if ours != theirs {
					t.Errorf("at %d, celgate:\n%s\nupstream:\n%s", cost, ours, theirs)
				}
			}
		})
	}
}
