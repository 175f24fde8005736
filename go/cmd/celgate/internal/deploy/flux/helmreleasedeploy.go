package flux

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// managed describes the release to the Helm deployer.
func (h *helmRelease) managed(rendered *renderedRelease) *helm.Managed {
	release := &helm.Managed{
		Title: gitops.KeyOf(h.document.Object).String(), Place: h.document.Place, Arguments: h.arguments(),
		Defines: map[schema.GroupKind]bool{}, Mark: rendered.mark, Explain: rendered.explain,
	}
	release.Arguments.IsValidated = !release.Arguments.SkipSchemaValidation
	if rendered.Dir != "" {
		release.Dir = h.env.Settings.NameOf(rendered.Dir)
	}
	for i, o := range slices.Concat(rendered.Objects, rendered.CRDs) {
		for _, kind := range o.Defines {
			release.Defines[kind.GroupKind()] = i < len(rendered.Objects)
		}
	}
	return release
}

// deployer returns the function for gitops.Result.Deploy.
func (h *helmRelease) deployer(rendered *renderedRelease) func(context.Context, *deployer.Target) error {
	release := h.managed(rendered)
	release.Review = func(v *cluster.Response) {
		for ; v != nil; v = v.Pod {
			rendered.Values.allowForLacking(v)
		}
	}
	release.Run = func(ctx context.Context, arguments *helmclient.Release, handlers []worker.Handler) error {
		_, err := releaseInstallTask.Run(ctx, h.env.Workers, &releaseInstall{arguments, &h.chart, h.sources}, handlers...)
		return err
	}
	return func(ctx context.Context, target *deployer.Target) error {
		own := *target
		own.Request = h.AsUser(own.Request)
		own.Request.FieldManager = cmp.Or(own.Request.FieldManager, helmController)
		own.Request.ForceConflicts = true
		return release.Deploy(ctx, h.env.Workspace, &own)
	}
}

// capture is a deployment.Capture.
func (h *helmRelease) capture(ctx context.Context) ([]charts.Captured, error) {
	return helm.CaptureWith(ctx, h.env.Workers, releaseCaptureTask, &releaseInstall{new(h.arguments()), &h.chart, h.sources})
}

var releaseCaptureTask = worker.Register("loading the values of the HelmRelease", func(ctx context.Context, r *releaseInstall) (*[]charts.Captured, error) {
	built, values, err := r.load(ctx)
	if err != nil {
		return nil, err
	}
	captured := charts.Captured{Release: r.Name, Namespace: r.Namespace, Values: values.Tree, IsLocal: built.dir != "", IsPartial: values.describeUnknown() != ""}
	return &[]charts.Captured{captured.With(built.Chart)}, nil
})

// explain returns the failure for Helm's message about the whole release.
func (reply *renderedRelease) explain(message string) *deployment.Failure {
	failure := &deployment.Failure{What: "chart", Cause: cause.BuildFailed, Text: reply.Values.hide(message)}
	switch {
	case message == "helm: "+helmclient.Reinstall, message == "helm: "+helmclient.PreservedValues:
		failure.Cause = cause.NotRendered
	case reply.IsDoubtful:
		failure.Cause = cause.UnknownVariable
		failure.Text = fmt.Sprintf("the chart cannot be rendered without these unknown values: %s. %s\n%s", reply.Values.describeUnknown(), giveStandIns, failure.Text)
	}
	return failure
}
