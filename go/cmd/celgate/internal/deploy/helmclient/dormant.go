package helmclient

import (
	"cmp"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/kube"
	release "helm.sh/helm/v4/pkg/release/v1"
)

// tryDormant creates what a chart has for other occasions, so that it does not pass unchecked.
func (c *client) tryDormant() {
	method := kube.ClientCreateOptionServerSideApply(c.current.ApplyMethod == string(release.ApplyMethodServerSideApply), false)
	if c.isUpgrade && !c.release.SkipCRDs && c.release.Flux == nil {
		c.phase = Phase{Name: PhaseCRDs, IsDormant: true}
		wait.Send(c.phase)
		for _, crd := range c.chart.CRDObjects() {
			objects, _ := c.build(Manifest{crd.Filename, string(crd.File.Data)}, false)
			_, _ = c.Create(objects, method) // errors become outcomes
		}
	}
	c.tryDormantHooks(method)
}

// eventOf returns the first event of a hook that may occur, or "".
func (r *Release) eventOf(hook *release.Hook) string {
	for _, event := range hook.Events {
		if r.mayRun(hook.Name, event) {
			return event.String()
		}
	}
	return ""
}

// tryDormantHooks creates the hooks that Helm has not run, in Helm's order. A ServiceAccount that has been deleted
// since is created again if it shares an event with them.
func (c *client) tryDormantHooks(method kube.ClientCreateOption) {
	hasRun := func(hook *release.Hook) bool { return !hook.LastRun.StartedAt.IsZero() }
	var events []release.HookEvent
	for _, hook := range c.current.Hooks {
		if !hasRun(hook) && c.release.eventOf(hook) != "" {
			events = append(events, release.HookEvent(c.release.eventOf(hook)))
		}
	}
	byWeight := func(a, b *release.Hook) int {
		return cmp.Or(cmp.Compare(a.Weight, b.Weight), strings.Compare(a.Name, b.Name))
	}
	for _, hook := range slices.SortedStableFunc(slices.Values(c.current.Hooks), byWeight) {
		at := slices.IndexFunc(hook.Events, func(event release.HookEvent) bool {
			return slices.Contains(events, event) && c.release.mayRun(hook.Name, event)
		})
		if at < 0 || hasRun(hook) && hook.Kind != serviceAccount {
			continue
		}
		c.phase = Phase{Name: hook.Events[at].String(), IsHook: true, IsDormant: true}
		wait.Send(c.phase)
		objects, _ := c.build(Manifest{hook.Path, hook.Manifest}, true)
		if hasRun(hook) {
			_, _ = c.helm.Create(objects, method) // it has its outcome already
		} else {
			_, _ = c.Create(objects, method) // errors become outcomes
		}
	}
}

const serviceAccount = "ServiceAccount"
