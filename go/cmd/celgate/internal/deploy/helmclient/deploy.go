package helmclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/kube"
	"helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	"helm.sh/helm/v4/pkg/storage"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/startup"
)

// Deployed describes an install or upgrade for the debug log.
type Deployed struct {
	Objects     int
	LacksCharts bool
}

// Outcome counts hooks and CRDs, too. Only a missing download is a failure, as Helm's own are errors.
func (d *Deployed) Outcome() (objects int, failed bool) { return d.Objects, d.LacksCharts }

// deploy does what Helm's command line does around its actions.
func deploy(_ context.Context, r *Release) (*Deployed, error) {
	loaded, err := load(r.Source)
	if err != nil {
		return nil, helmError(err)
	}
	return Run(r, loaded)
}

// Run installs or upgrades a loaded chart. It is for a task whose caller handles all callbacks of this package.
func Run(r *Release, loaded *charts.Loaded) (_ *Deployed, err error) {
	inputs := Inputs{loaded.Used, loaded.Missing}
	if loaded.Chart == nil {
		Begin.Send(Start{Inputs: inputs})
		return &Deployed{LacksCharts: true}, nil
	}
	defer warnAboutUnknownHooks()()
	kube.ManagedFieldsManager = r.FieldManager
	config := action.NewConfiguration()
	if err := config.Init(newConnection(Record), r.StorageNamespace(), "secret"); err != nil {
		return nil, helmError(err)
	}
	c := newClient(r, loaded.Chart)
	history := &records{Driver: config.Releases.Driver, client: c}
	config.RESTClientGetter = newConnection(Lookup)
	config.KubeClient = c
	config.Releases = storage.Init(history)
	last := history.last()
	if last != nil && last.Info == nil {
		return nil, fmt.Errorf("the Secret of revision %d of the release is damaged", last.Version)
	}
	c.isUpgrade = last != nil && last.Info.Status != common.StatusUninstalled
	Begin.Send(Start{inputs, c.isUpgrade})

	now := charts.Epoch
	if c.isUpgrade { // as in a cluster, an upgrade gets other random values
		now = now.AddDate(0, 0, 1)
	}
	functions, restore := charts.RepeatableFunctions(r.Name, now)
	defer restore()
	config.CustomTemplateFuncs = functions
	switch {
	case r.Flux != nil && c.isUpgrade:
		err = c.upgradeAsFlux(config, loaded.Values, last)
	case r.Flux != nil:
		err = c.installAsFlux(config, loaded.Values)
	case c.isUpgrade:
		_, err = newUpgrade(config, r, last).Run(r.Name, loaded.Chart, loaded.Values)
	default:
		_, err = newInstall(config, r).Run(loaded.Chart, loaded.Values)
	}
	if err != nil {
		return nil, helmError(err)
	}
	c.tryDormant()
	return &Deployed{Objects: c.objects - len(c.previous), LacksCharts: len(loaded.Missing) > 0}, nil
}

func load(source charts.Source) (*charts.Loaded, error) {
	startup.Economize(workerBudget)
	loaded, err := source.Load()
	if err == nil && loaded.Chart != nil && loaded.Chart.Metadata.Type == "library" {
		return nil, errors.New("a library chart cannot be installed")
	}
	return loaded, err
}

func helmError(err error) error { return fmt.Errorf("helm: %w", err) }

func newInstall(config *action.Configuration, r *Release) *action.Install {
	install := action.NewInstall(config)
	install.ReleaseName = r.Name
	install.Namespace = r.Namespace
	install.CreateNamespace = r.CreateNamespace
	install.SkipCRDs = r.SkipCRDs
	install.SkipSchemaValidation = r.SkipSchemaValidation || r.IsValidated
	install.TakeOwnership = r.takeOwnership
	install.ServerSideApply = !r.ClientSide
	install.ForceConflicts = r.ForceConflicts && !r.ClientSide
	install.Replace = true // for a release that was uninstalled with --keep-history
	return install
}

func newUpgrade(config *action.Configuration, r *Release, last *release.Release) *action.Upgrade {
	upgrade := action.NewUpgrade(config)
	upgrade.Namespace = r.Namespace
	upgrade.SkipSchemaValidation = r.SkipSchemaValidation
	upgrade.ResetValues = true // the repository has all values
	if r.ClientSide {
		upgrade.ServerSideApply = "false"
	}
	upgrade.ForceConflicts = r.ForceConflicts && !r.ClientSide && last.ApplyMethod == string(release.ApplyMethodServerSideApply)
	return upgrade
}

// warnAboutUnknownHooks reads Helm's log until restore is called. Helm drops an object with an unknown hook, and only
// its log says so.
func warnAboutUnknownHooks() (restore func()) {
	inspect := func(_ []string, attribute slog.Attr) slog.Attr {
		if attribute.Key == "hookTypes" {
			Warn.Send(fmt.Sprintf("Helm never sends an object with the unknown hook %q", attribute.Value))
		}
		return slog.Attr{}
	}
	slog.SetDefault(slog.New(slog.NewTextHandler(io.Discard, &slog.HandlerOptions{ReplaceAttr: inspect})))
	return func() { slog.SetDefault(slog.New(slog.DiscardHandler)) }
}

// tryDormant creates what a chart has for other occasions, so that it does not pass unchecked.
func (c *client) tryDormant() {
	method := kube.ClientCreateOptionServerSideApply(c.current.ApplyMethod == string(release.ApplyMethodServerSideApply), false)
	if c.isUpgrade && !c.release.SkipCRDs && c.release.Flux == nil {
		c.phase = Phase{Name: PhaseCRDs, IsDormant: true}
		Wait.Send(c.phase)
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
		Wait.Send(c.phase)
		objects, _ := c.build(Manifest{hook.Path, hook.Manifest}, true)
		if hasRun(hook) {
			_, _ = c.helm.Create(objects, method) // it has its outcome already
		} else {
			_, _ = c.Create(objects, method) // errors become outcomes
		}
	}
}

const serviceAccount = "ServiceAccount"
