package verifying

import (
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
)

const (
	validationVerdicts = "celgate_verify_order_verdicts_total"
	mutationVerdicts   = "celgate_verify_mutating_order_verdicts_total"
	verdictLine        = "celgate's order changes the verdict"
)

// One mutation fails, with an error that quotes the object, unless the other one has run before it.
func TestOrderChangesVerdictOfMutations(t *testing.T) {
	for deniedBy, test := range map[string]struct{ writer, other, verdicts string }{
		"celgate":  {"z", "upstream", `upstream="allowed" celgate="403 Invalid by policy \"reader\", binding \"reader\""`},
		"upstream": {"a", "celgate", `upstream="403 Invalid by policy \"reader\", binding \"reader\"" celgate="allowed"`},
	} {
		t.Run("denied by "+deniedBy, func(t *testing.T) {
			reader := mutation("reader", "'copy': string(object.metadata.labels[object.metadata.name])")
			plugin, client := startMutating(t, reader, mutation(test.writer, "'secret-name': 'x'"))
			mutations.orderVerdicts.Reset()
			log := captureLog(t, 0)
			for version := 2; mutated(t, plugin, order) == 0 && version < 300; version++ {
				reorder(t, client, reader, version)
				_, _ = admit(t.Context(), plugin, "secret-name")
			}
			if n, want := counted(t, mutationVerdicts, deniedBy), mutated(t, plugin, order); n == 0 || n != want {
				t.Errorf("%d verdicts are counted, and %d requests differ by their order", n, want)
			}
			if n := counted(t, mutationVerdicts, test.other); n != 0 {
				t.Errorf("%d requests count as denied by %s", n, test.other)
			}
			checkLog(t, log.take(), verdictLine, `differs=["verdict"]`, test.verdicts)
		})
	}
}

// Each request is counted, but only one a second is logged.
func TestOrderChangesVerdictOfValidations(t *testing.T) {
	validation := v1.Validation{Expression: firstKey + " > 'e'", MessageExpression: "string(object.metadata.name)"}
	plugin := startWith(t, bound("a", v1.ValidatingAdmissionPolicySpec{Validations: []v1.Validation{validation}}, v1.Deny)...)
	validations.orderVerdicts.Reset()
	log := captureLog(t, 0)
	start := time.Now().Unix()
	admitted := 0
	for range 100 {
		if plugin.Validate(t.Context(), attributes("secret-name"), objectInterfaces) == nil {
			admitted++
		}
		plugin.Wait()
	}
	seconds := int(time.Now().Unix()-start) + 1
	if n, m := counted(t, validationVerdicts, "celgate"), settled(t, plugin, order); n != admitted || m != admitted {
		t.Errorf("upstream has admitted %d requests, but %d count as denied by celgate, and %d as order", admitted, n, m)
	}
	text := log.take()
	checkLog(t, text, verdictLine, `upstream="allowed" celgate="422 Invalid by policy \"a\", binding \"a\""`)
	if n := strings.Count(text, verdictLine); n > seconds {
		t.Errorf("%d lines in %d seconds", n, seconds)
	}
}

// If only the objects differ, no verdict is counted, and only the verbose log says what differs.
func TestOrderKeepsVerdict(t *testing.T) {
	plugin, _ := startMutating(t, mutation("a", "'keys': 'secret' + "+joinedKeys))
	mutations.orderVerdicts.Reset()
	logAt := func(verbosity int) string {
		log := captureLog(t, verbosity)
		for range 5 {
			_, _ = admit(t.Context(), plugin, "secret-name")
			plugin.Wait()
		}
		return log.take()
	}
	if text := logAt(0); strings.Contains(text, "order") {
		t.Errorf("the log is %s", text)
	}
	checkLog(t, logAt(2), "depends on its random order", `differs=["object"]`, `upstream="allowed" celgate="allowed"`, `policies=["a"]`)
	if n := counted(t, mutationVerdicts, "celgate") + counted(t, mutationVerdicts, "upstream"); n != 0 {
		t.Errorf("%d verdicts are counted", n)
	}
}
