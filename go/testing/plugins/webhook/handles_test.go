//go:build !asan && !race && !gcstress

// The race detector has pools forget what they are given, so that handles are made anew.

package webhook_test

import (
	"fmt"
	"runtime/debug"
	"testing"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/testing/harness"
)

// Plans that a change replaces are freed without a garbage collection. The webhook and the snapshot, one handle each, are
// left to the collector.
func TestChangesLeaveNoPlans(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	server := startServer(t)
	pair := startPair(t, server, clusterOf())
	const changes = 100
	before := cabi.Live()
	for i := range changes {
		name := fmt.Sprintf("web-%d", i)
		changed := configuration("a", webhook("a.example.com", server.Config("deny", false), fmt.Sprintf("object.metadata.name == '%s'", name)))
		if err := pair.State.Apply(harness.Change{Apply: changed}); err != nil {
			t.Fatal(err)
		}
		if outcome := pair.Do(t.Context(), pair.Celgate, pod(name)); outcome.Status == "" {
			t.Fatalf("%s is not denied", name)
		}
	}
	if left := cabi.Live() - before; left > 2*changes+5 {
		t.Errorf("%d changes have left %d handles", changes, left)
	}
}
