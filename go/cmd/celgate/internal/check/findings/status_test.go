package findings

import (
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

func TestStatus(t *testing.T) {
	denied := &assessment.Verdict{Decision: cluster.Denied}
	undecided := &assessment.Verdict{Decision: cluster.Undecided, Cause: cause.UnknownObject}
	warned := &assessment.Verdict{Decision: cluster.Admitted, Warnings: []string{"old"}}
	release := &assessment.Verdict{Decision: cluster.Admitted, APIVersion: "helm.toolkit.fluxcd.io/v2", Kind: "HelmRelease"}
	withPod := func(pod *assessment.Verdict) *assessment.Verdict {
		return &assessment.Verdict{Decision: cluster.Admitted, Pod: pod}
	}
	strictExcept := func(c cause.Cause) settings.Settings {
		return settings.Settings{Strict: true, Exceptions: settings.Exceptions{{Cause: c}}}
	}
	for name, c := range map[string]struct {
		settings settings.Settings
		verdicts []*assessment.Verdict
		want     Status
	}{
		"undecided before denied": {settings.Settings{}, []*assessment.Verdict{denied, undecided}, Incomplete},
		"denied":                  {settings.Settings{}, []*assessment.Verdict{denied, warned}, Failed},
		"only reported":           {settings.Settings{}, []*assessment.Verdict{warned, release, withPod(denied), withPod(undecided)}, Passed},
		"warnings":                {settings.Settings{FailOn: settings.FailOnWarn}, []*assessment.Verdict{warned}, Failed},
		"Pods":                    {settings.Settings{Pods: true}, []*assessment.Verdict{withPod(denied)}, Failed},
		"unchecked Pod":           {settings.Settings{Strict: true}, []*assessment.Verdict{withPod(undecided)}, Incomplete},
		"another cause":           {strictExcept(cause.NoCRD), []*assessment.Verdict{release, denied}, Incomplete},
		"its cause":               {strictExcept(cause.NotRendered), []*assessment.Verdict{release}, Passed},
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
