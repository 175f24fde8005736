package helmclient

import (
	"errors"
	"slices"
	"strconv"

	helmv2 "github.com/fluxcd/helm-controller/api/v2"
	"helm.sh/helm/v4/pkg/action"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/kube"
	release "helm.sh/helm/v4/pkg/release/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/cli-runtime/pkg/resource"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

// Reinstall is the message for a release that Flux would uninstall first.
const Reinstall = "the chart's name or the target namespace has changed, so Flux uninstalls the release first, which celgate simulates only with --base"

// installAsFlux mirrors helm-controller's internal action.Install.
func (c *client) installAsFlux(config *action.Configuration, values map[string]any) error {
	spec := c.release.Flux.GetInstall()
	c.release.takeOwnership = !spec.DisableTakeOwnership
	install := newInstall(config, c.release)
	install.SkipCRDs = true
	install.DisableHooks = spec.DisableHooks
	install.PostRenderer = postRenderer{c.release.Flux}
	install.PostRenderStrategy = action.PostRenderStrategy(c.release.Flux.Spec.PostRenderStrategy)
	if err := c.applyCRDs(spec.CRDs, values, install.ServerSideApply); err != nil {
		return err
	}
	config.Capabilities = new(Capabilities.Call(true))
	_, err := install.Run(c.chart, values)
	return err
}

// upgradeAsFlux mirrors helm-controller's internal action.Upgrade.
func (c *client) upgradeAsFlux(config *action.Configuration, values map[string]any, last *release.Release) error {
	spec := c.release.Flux.GetUpgrade()
	isRenamed := last.Chart != nil && last.Chart.Name() != c.chart.Name() && spec.ChartNameChangeStrategy != helmv2.ChartNameChangeStrategyInPlaceUpdate
	if isRenamed || last.Namespace != c.release.Namespace {
		return errors.New(Reinstall)
	}
	if spec.PreserveValues {
		return errors.New(PreservedValues)
	}
	isServerSide := spec.ServerSideApply == helmv2.ServerSideApplyEnabled ||
		spec.ServerSideApply != helmv2.ServerSideApplyDisabled && last.ApplyMethod == string(release.ApplyMethodServerSideApply)
	c.release.takeOwnership = !spec.DisableTakeOwnership
	upgrade := newUpgrade(config, c.release, last)
	upgrade.ServerSideApply = strconv.FormatBool(isServerSide)
	upgrade.ForceConflicts = isServerSide
	upgrade.ForceReplace = spec.Force && !isServerSide
	upgrade.TakeOwnership = c.release.takeOwnership
	upgrade.DisableHooks = spec.DisableHooks
	upgrade.SkipSchemaValidation = spec.DisableSchemaValidation || c.release.IsValidated
	upgrade.PostRenderer = postRenderer{c.release.Flux}
	upgrade.PostRenderStrategy = action.PostRenderStrategy(c.release.Flux.Spec.PostRenderStrategy)
	if err := c.applyCRDs(spec.CRDs, values, isServerSide); err != nil {
		return err
	}
	config.Capabilities = new(Capabilities.Call(true))
	_, err := upgrade.Run(c.release.Name, c.chart, values)
	return err
}

// PreservedValues is the message for an upgrade that reuses values.
const PreservedValues = "spec.upgrade.preserveValues reuses the values of the installed release, which celgate gives to no chart, as they may be secret"

// applyCRDs mirrors the function of that name in helm-controller.
func (c *client) applyCRDs(policy helmv2.CRDsPolicy, values map[string]any, isServerSide bool) error {
	if policy == helmv2.Skip || len(c.chart.CRDObjects()) == 0 {
		return nil
	}
	if err := chartutil.ProcessDependencies(c.chart, values); err != nil {
		return err
	}
	c.phase = Phase{Name: PhaseCRDs}
	for _, file := range c.chart.CRDObjects() {
		objects, _ := c.build(Manifest{file.Filename, string(file.File.Data)}, false)
		for _, info := range objects {
			if object := info.Object.(*unstructured.Unstructured); object.GetKind() == deployment.DefinitionKind {
				object.SetLabels(labels.Merge(object.GetLabels(), OriginLabels(c.release.Flux)))
				c.applyCRD(info, policy, isServerSide)
			}
		}
	}
	Wait.Send(c.phase)
	return nil
}

func (c *client) applyCRD(info *resource.Info, policy helmv2.CRDsPolicy, isServerSide bool) {
	existing := *info
	err := existing.Get()
	isKept := err == nil && policy != helmv2.CreateReplace
	switch {
	case apierrors.IsNotFound(err):
		_, err = c.helm.Create(kube.ResourceList{info}, kube.ClientCreateOptionServerSideApply(isServerSide, isServerSide))
	case err == nil && !isKept:
		_, err = c.helm.Update(kube.ResourceList{&existing}, kube.ResourceList{info},
			kube.ClientUpdateOptionServerSideApply(isServerSide, isServerSide), kube.ClientUpdateOptionForceReplace(!isServerSide))
	}
	c.report(info, Outcome{IsKept: isKept}, err)
}

// mayRun reports whether a hook runs if an event occurs. Tests need a command of their own, or Flux.
func (r *Release) mayRun(name string, event release.HookEvent) bool {
	if r.Flux == nil {
		return event != release.HookTest
	}
	switch event {
	case release.HookPreInstall, release.HookPostInstall:
		return !r.Flux.GetInstall().DisableHooks
	case release.HookPreUpgrade, release.HookPostUpgrade:
		return !r.Flux.GetUpgrade().DisableHooks
	case release.HookPreRollback, release.HookPostRollback:
		return !r.Flux.GetRollback().DisableHooks
	case release.HookPreDelete, release.HookPostDelete:
		return !r.Flux.GetUninstall().DisableHooks
	}
	filters := r.Flux.GetTest().GetFilters()
	includesAll := !slices.ContainsFunc(filters, func(f helmv2.Filter) bool { return !f.Exclude })
	isIncluded := includesAll || slices.Contains(filters, helmv2.Filter{Name: name})
	return r.Flux.GetTest().Enable && isIncluded && !slices.Contains(filters, helmv2.Filter{Name: name, Exclude: true})
}
