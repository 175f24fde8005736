package findings

import (
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

func TestStatus(t *testing.T) {
	denied := &cluster.Response{Decision: cluster.Denied}
	undecided := &cluster.Response{Decision: cluster.Undecided, Cause: cause.UnknownObject}
	warned := &cluster.Response{Decision: cluster.Admitted, Warnings: []string{"old"}}
	release := &cluster.Response{Decision: cluster.Admitted, APIVersion: "helm.toolkit.fluxcd.io/v2", Kind: "HelmRelease"}
	withPod := func(pod *cluster.Response) *cluster.Response {
		return &cluster.Response{Decision: cluster.Admitted, Pod: pod}
	}
	strictExcept := func(c cause.Cause) settings.Settings {
		return settings.Settings{Strict: true, Exceptions: settings.Exceptions{{Cause: c}}}
	}
	for name, c := range map[string]struct {
		settings  settings.Settings
		responses []*cluster.Response
		want      Status
	}{
		"undecided before denied": {settings.Settings{}, []*cluster.Response{denied, undecided}, Incomplete},
		"denied":                  {settings.Settings{}, []*cluster.Response{denied, warned}, Failed},
		"only reported":           {settings.Settings{}, []*cluster.Response{warned, release, withPod(denied), withPod(undecided)}, Passed},
		"warnings":                {settings.Settings{FailOn: settings.FailOnWarn}, []*cluster.Response{warned}, Failed},
		"Pods":                    {settings.Settings{Pods: true}, []*cluster.Response{withPod(denied)}, Failed},
		"unchecked Pod":           {settings.Settings{Strict: true}, []*cluster.Response{withPod(undecided)}, Incomplete},
		"another cause":           {strictExcept(cause.NoCRD), []*cluster.Response{release, denied}, Incomplete},
		"its cause":               {strictExcept(cause.NotRendered), []*cluster.Response{release}, Passed},
	} {
		summary := NewSummary(&c.settings)
		for _, v := range c.responses {
			summary.Add(verdictOn(*v))
		}
		if got := summary.Status(); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
