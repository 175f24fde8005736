package findings

import (
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

func TestStatus(t *testing.T) {
	denied := &cluster.Verdict{Decision: cluster.Denied}
	undecided := &cluster.Verdict{Decision: cluster.Undecided, Cause: cause.UnknownObject}
	warned := &cluster.Verdict{Decision: cluster.Admitted, Warnings: []string{"old"}}
	release := &cluster.Verdict{Decision: cluster.Admitted, APIVersion: "helm.toolkit.fluxcd.io/v2", Kind: "HelmRelease"}
	withPod := func(pod *cluster.Verdict) *cluster.Verdict {
		return &cluster.Verdict{Decision: cluster.Admitted, Pod: pod}
	}
	strictExcept := func(c cause.Cause) settings.Settings {
		return settings.Settings{Strict: true, Exceptions: settings.Exceptions{{Cause: c}}}
	}
	for name, c := range map[string]struct {
		settings settings.Settings
		verdicts []*cluster.Verdict
		want     Status
	}{
		"undecided before denied": {settings.Settings{}, []*cluster.Verdict{denied, undecided}, Incomplete},
		"denied":                  {settings.Settings{}, []*cluster.Verdict{denied, warned}, Failed},
		"only reported":           {settings.Settings{}, []*cluster.Verdict{warned, release, withPod(denied), withPod(undecided)}, Passed},
		"warnings":                {settings.Settings{FailOn: settings.FailOnWarn}, []*cluster.Verdict{warned}, Failed},
		"Pods":                    {settings.Settings{Pods: true}, []*cluster.Verdict{withPod(denied)}, Failed},
		"unchecked Pod":           {settings.Settings{Strict: true}, []*cluster.Verdict{withPod(undecided)}, Incomplete},
		"another cause":           {strictExcept(cause.NoCRD), []*cluster.Verdict{release, denied}, Incomplete},
		"its cause":               {strictExcept(cause.NotRendered), []*cluster.Verdict{release}, Passed},
	} {
		summary := NewSummary(&c.settings)
		for _, v := range c.verdicts {
			summary.Add(v)
		}
		if got := summary.Status(); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
