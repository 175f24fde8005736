//go:build !asan && !race && !gcstress

// The race detector has pools forget what they are given, so that handles are made anew.

package validating_test

import (
	"fmt"
	"runtime/debug"
	"testing"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/internal/cabi"
)

// Param sets and plans that a change replaces are freed without a garbage collection. A change of a policy leaves two
// handles to the collector: the policy, which hooks refer to, and the snapshot.
func TestChangesLeaveNothingBehind(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	cluster := startCluster(t, paramCluster())
	plugin := cluster.Plugin.(*validating.Plugin)
	ask := func(name string, allowed bool) {
		t.Helper()
		if outcome := cluster.Do(t.Context(), pod(name)); (outcome.Status == "") != allowed {
			t.Fatalf("%s: %s", name, outcome)
		}
	}
	ask("one", true)

	const changes = 200
	before := cabi.Live()
	for i := range changes {
		name := fmt.Sprintf("name-%d", i)
		setParam(t, cluster, i+10, name)
		eventually(t, "the changed param is used", func() bool {
			plugin.Refresh(t.Context())
			return cluster.Do(t.Context(), pod(name)).Status == ""
		})
	}
	if left := cabi.Live() - before; left > 5 {
		t.Errorf("%d changes of a param have left %d handles", changes, left)
	}

	cluster = startCluster(t, clusterOf(manyPolicies(10)...))
	ask("good", true)
	before = cabi.Live()
	for i := range changes {
		untilChanged(t, cluster, func() { edit(t, cluster, "p3", 10+i) })
		ask(fmt.Sprintf("bad-%d", 10+i), false)
	}
	if left := cabi.Live() - before; left > 2*changes+5 {
		t.Errorf("%d changes of a policy have left %d handles", changes, left)
	}
}
