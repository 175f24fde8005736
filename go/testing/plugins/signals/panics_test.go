//go:build linux && !asan && !race

// Sanitizers end the process when memory is refused.

package signals

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/celgate/celgate/go/testing/harness"
)

// withMemory runs a function while the process can get only so many more bytes.
func withMemory(t *testing.T, room uint64, do func()) {
	var before syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_DATA, &before); err != nil {
		t.Fatal(err)
	}
	_, data, _ := strings.Cut(string(must(os.ReadFile("/proc/self/status"))), "VmData:")
	var usedKiB uint64
	must(fmt.Sscan(data, &usedKiB))
	if err := syscall.Setrlimit(syscall.RLIMIT_DATA, &syscall.Rlimit{Cur: usedKiB<<10 + room, Max: before.Max}); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := syscall.Setrlimit(syscall.RLIMIT_DATA, &before); err != nil {
			t.Error(err)
		}
	}()
	do()
}

// The core panics if its arena gets no memory. Under Ignore the request is admitted, so only the metric and the log tell.
func TestPanicsAreCountedAndLogged(t *testing.T) {
	const metric = "celgate_core_failures_total"
	// Webhooks are left out: upstream's evaluator decides after their panics, and Go does not survive without memory.
	for _, kind := range []string{"ValidatingAdmissionPolicy", "MutatingAdmissionPolicy"} {
		t.Run(kind, func(t *testing.T) {
			send := plugins[kind](t, "true", "object.data.text.replace('b', object.data.text) == ''")
			send("b")
			before := counter(t, metric, nil)
			var outcome harness.Outcome
			log := logged(func() {
				withMemory(t, 56<<20, func() {
					outcome = send(strings.Repeat("b", 8190))
				})
			})
			if object, mutated := outcome.Object.(*corev1.ConfigMap); outcome.Status != "" || mutated && object.Data["p0"] == "" {
				t.Errorf("the panic affects more than its policy: %.1000s", outcome)
			}
			if failures := counter(t, metric, nil) - before; failures != float64(strings.Count(log, "panicked")) {
				t.Errorf("%v failures are counted, but the log has others: %s", failures, log)
			}
			if !strings.Contains(log, "panicked") || !strings.Contains(log, `name="p1"`) {
				t.Errorf("the log must name the policy: %s", log)
			}
		})
	}
}
