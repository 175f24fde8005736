package verifying

import (
	"context"
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/admission/policy/validating"
)

// Upstream iterates over this map in random order, and celgate from 'a' to 'j'. With more than eight entries, Go hardly ever has that order.
const (
	keys       = "{'a': 1, 'b': 1, 'c': 1, 'd': 1, 'e': 1, 'f': 1, 'g': 1, 'h': 1, 'i': 1, 'j': 1}.map(key, key)"
	joinedKeys = keys + ".join('')"
	firstKey   = keys + "[0]"
)

// fault is a value that is 'wrong' for celgate, and 'right' for upstream. faulty shows celgate a dry run.
const fault = "(request.dryRun ? 'wrong' : 'right')"

type dryRun struct{ admission.Attributes }

func (dryRun) IsDryRun() bool { return true }

func faulty(engine decide) decide {
	return func(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
		switch request := a.(type) {
		case witness:
			request.Attributes = dryRun{request.Attributes}
		case *pass:
			request.Attributes = dryRun{request.Attributes}
		}
		return engine(ctx, a, o)
	}
}

// checkFaultIsFound sends requests without the fault and with it. send returns once its request is compared.
func checkFaultIsFound(t *testing.T, metric string, celgate *decide, send func()) {
	t.Helper()
	for sent := 0; sent < 5 || sent < 200 && counted(t, metric, order) == 0; sent++ {
		send()
	}
	if n, m := counted(t, metric, order), counted(t, metric, different); n == 0 || m != 0 {
		t.Fatalf("without a fault, %d differ by their order, and %d otherwise", n, m)
	}
	*celgate = faulty(*celgate)
	for range 3 {
		before := counted(t, metric, different)
		send()
		if counted(t, metric, different) == before {
			t.Fatal("the fault is not counted as different")
		}
	}
}

func jsonPatch(operations string) v1.Mutation {
	return v1.Mutation{PatchType: v1.PatchTypeJSONPatch, JSONPatch: &v1.JSONPatch{Expression: "[" + operations + "]"}}
}

func add(path, value string) v1.Mutation {
	return jsonPatch("JSONPatch{op: 'add', path: " + path + ", value: " + value + "}")
}

// A field that varies with upstream's order does not excuse one that always differs.
func TestOrderHidesNoFaultOfMutations(t *testing.T) {
	for name, mutations := range map[string][]v1.Mutation{
		"another field":      {add("'/spec/hostname'", fault), add("'/spec/subdomain'", joinedKeys)},
		"another entry":      {add("'/metadata/labels/a'", fault), add("'/metadata/labels/b'", firstKey)},
		"another key":        {add("'/metadata/labels/' + "+fault, "'x'"), add("'/metadata/labels/' + "+joinedKeys, "'x'")},
		"another element":    {add("'/metadata/finalizers'", "["+firstKey+", "+fault+", "+joinedKeys+"]")},
		"a shuffled element": {add("'/metadata/finalizers'", keys+".map(key, key == 'c' ? "+fault+" : key)")},
		"a long shuffled list": {add("'/spec/containers'",
			"lists.range(40).transformMapEntry(i, n, {string(n): n}).map(key, key == '7' ? {'name': key, 'image': "+fault+"} : {'name': key})")},
		"the same text":     {add("'/spec/hostname'", joinedKeys+" + "+fault)},
		"another error":     {add("'/spec/hostname'", "{'': ''}["+joinedKeys+"]"), add("'/spec/hostname'", "{'': ''}["+fault+"]")},
		"a varying verdict": {add("'/spec/hostname'", firstKey+" < 'f' ? "+fault+" : {'': ''}['denied']")},
	} {
		t.Run(name, func(t *testing.T) {
			policy := mutation("a", "")
			policy.Spec.Mutations, policy.Spec.ReinvocationPolicy = mutations, v1.NeverReinvocationPolicy
			plugin, _ := startMutating(t, policy)
			checkFaultIsFound(t, "celgate_verify_mutating_requests_total", &plugin.admit, func() {
				_, _ = admit(t.Context(), plugin, "x")
				plugin.Wait()
			})
		})
	}
}

func TestOrderHidesNoFaultOfValidations(t *testing.T) {
	failing := func(messages ...string) (spec v1.ValidatingAdmissionPolicySpec) {
		for _, message := range messages {
			spec.Validations = append(spec.Validations, v1.Validation{Expression: "false", MessageExpression: message})
		}
		return spec
	}
	annotating := func(values ...string) (spec v1.ValidatingAdmissionPolicySpec) {
		for i, value := range values {
			spec.AuditAnnotations = append(spec.AuditAnnotations, v1.AuditAnnotation{Key: strings.Repeat("k", i+1), ValueExpression: value})
		}
		return spec
	}
	additional := failing(firstKey + " + " + joinedKeys)
	additional.Validations = append(additional.Validations, v1.Validation{Expression: fault + " == 'right'"})
	for name, test := range map[string]struct {
		spec   v1.ValidatingAdmissionPolicySpec
		action v1.ValidationAction
	}{
		"another warning":       {failing(firstKey+" + "+joinedKeys, fault), v1.Warn},
		"an additional warning": {additional, v1.Warn},
		"another annotation":    {annotating(firstKey+" + "+joinedKeys, fault), v1.Deny},
		"another listed value":  {annotating(firstKey + " + " + joinedKeys + " + ', ' + " + fault), v1.Deny},
		"an audited failure":    {failing(joinedKeys + " + " + fault), v1.Audit},
		"the denial":            {failing(joinedKeys + " + " + fault), v1.Deny},
	} {
		t.Run(name, func(t *testing.T) {
			plugin := startWith(t, bound("a", test.spec, test.action)...)
			checkFaultIsFound(t, "celgate_verify_requests_total", &plugin.decide, func() {
				_ = plugin.Validate(t.Context(), attributes("x"), objectInterfaces)
				plugin.Wait()
			})
		})
	}
}

// The annotation lists the first 50 failures, and upstream keeps its order of policies until they change.
func TestMoreFailuresThanTheAnnotationLists(t *testing.T) {
	var objects []runtime.Object
	for i := range validating.MaxFailures + 10 {
		spec := v1.ValidatingAdmissionPolicySpec{Validations: []v1.Validation{{Expression: "false"}}}
		objects = append(objects, bound(fmt.Sprint("p", i), spec, v1.Audit)...)
	}
	plugin := startWith(t, objects...)
	if err := plugin.Validate(t.Context(), attributes("x"), objectInterfaces); err != nil {
		t.Fatal(err)
	}
	if n := settled(t, plugin, same) + settled(t, plugin, order); n != 1 {
		t.Errorf("%d requests are the same but for their order, and %d differ", n, settled(t, plugin, different))
	}
}
