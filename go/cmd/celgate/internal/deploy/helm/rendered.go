package helm

import (
	"cmp"
	"context"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
)

// render adds the objects of a first install to a deployment, for the goals that install nothing.
func (r *release) render(ctx context.Context, server deployment.Server, d *deployment.Deployment) {
	request := &helmclient.Rendering{Release: r.arguments(), KubeVersion: server.Version, DefinitionsOnly: r.workspace.Goal == deployer.FindingCRDs}
	request.APIVersions = helmclient.APIVersions(server.Kinds())
	rendered, err := helmclient.RenderTask.Run(debuglog.For(ctx, r.title()), r.workspace.Workers, request)
	if err != nil {
		rendered = &helmclient.Rendered{Error: err.Error()}
	}
	if failure := r.failure(rendered.Missing, rendered.Error); failure != nil {
		d.Entries = append(d.Entries, deployment.Entry{Failure: failure})
	}
	if rendered.Error == "" && !request.DefinitionsOnly {
		r.markUsed(rendered.Inputs)
	}
	for i, m := range slices.Concat(rendered.CRDs, rendered.Manifest, rendered.Hooks) {
		text := deployment.Text{Place: r.placeOf(m.Template), Content: m.Text, IsSeparate: i < len(rendered.CRDs)}
		if request.DefinitionsOnly {
			d.Texts = append(d.Texts, text)
		} else {
			d.Entries = append(d.Entries, r.parse(text)...)
		}
	}
}

func (r *release) parse(text deployment.Text) (entries []deployment.Entry) {
	for entry := range text.All {
		if document := entry.Document; document != nil {
			entry = r.entry(document)
			document.Object.SetNamespace(cmp.Or(document.Object.GetNamespace(), r.Namespace))
			if !text.IsSeparate && !isHook(document) {
				r.addOwnership(document)
			}
		}
		entries = append(entries, entry)
	}
	return entries
}

// sendRendered sends each object with kubectl's code.
func sendRendered(ctx context.Context, d *deployment.Deployment, target *deployer.Target) error {
	request := target.Request
	if request.AsDeployed && !request.ServerSide {
		request.Operation = "" // Helm writes no annotation
		request.FieldManager = cmp.Or(request.FieldManager, Name)
	}
	if err := target.Cluster.Declare(ctx, d, request); err != nil {
		return err
	}
	// Helm deletes an object before it creates a hook of that name. So hooks see no object of the release, and leave none.
	for _, hooks := range []bool{true, false} {
		request.Store = target.Deploys() && !hooks
		for entry := range d.All {
			if isHook(entry.Document) != hooks {
				continue
			}
			own := request
			if hooks {
				own = deployer.ForHook(entry, request)
			}
			if err := target.Send(ctx, entry, own); err != nil {
				return err
			}
		}
	}
	return nil
}

func isHook(d *manifests.Document) bool {
	return d != nil && d.Object.GetAnnotations()["helm.sh/hook"] != ""
}
