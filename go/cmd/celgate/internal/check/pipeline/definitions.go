package pipeline

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// ownDefinitions returns the CRDs of the checked builds. They are built a second time for this, as all their objects may
// not fit in memory.
func (p *Pipeline) ownDefinitions(ctx context.Context, c *cluster.Cluster) *deployer.Definitions {
	kinds := c.Server().ServedNow()
	return deployer.NewDefinitions(func(yield func(*deployment.Deployment) bool) {
		workers, release := p.workers.WithReserve() // all others may be running Helm, and waiting for the result
		defer release()
		second := *p
		second.workers = workers
		if content, err := second.find(ctx, deployer.FindingCRDs); err == nil { // the first time has reported the error
			content.build(ctx, c.Namespace(), kinds)(yield)
		}
	})
}

// readDefinitions reads the setting CRDs.
func (r *existingReader) readDefinitions(ctx context.Context) error {
	for i, source := range r.settings.CRDs {
		before := len(r.Shared) + len(r.Missing)
		if err := r.addDefinitions(ctx, source); err != nil {
			return fmt.Errorf("%s: crds[%d]: %w", r.settings.File, i, err)
		}
		if len(r.Shared)+len(r.Missing) == before {
			r.warn(fmt.Sprintf("crds[%d] of %s has no CRD. A chart may need `values` that turn them on", i, r.settings.File))
		}
	}
	return nil
}

func (r *existingReader) buildDefinitions(ctx context.Context, source settings.Definitions) ([]*deployment.Deployment, error) {
	switch {
	case source.Chart != nil:
		w := &deployer.Workspace{Settings: new(r.settings), Workers: r.workers, Goal: deployer.FindingCRDs}
		w.Settings.Exclude = nil // as for other existing objects
		return helm.Plan(w, *source.Chart)(ctx, serverFor(r.DefaultNamespace(), r.kinds)), nil
	case source.Path != "":
		return r.buildPath(ctx, source.Path, existingWorkspace(r.settings, source.Path, deployer.FindingCRDs))
	}
	text, err := r.settings.Downloads.Read(pulled.Reference{Kind: pulled.File, URL: source.URL})
	place := manifests.Place{File: r.settings.File, Line: 1}
	if errors.Is(err, pulled.ErrMissing) {
		failure := &deployment.Failure{Place: place, What: "document", Cause: cause.NeedsDownload, Text: err.Error(), Needs: "`celgate pull`"}
		return []*deployment.Deployment{{Entries: []deployment.Entry{{Failure: failure}}}}, nil
	}
	return []*deployment.Deployment{{Texts: []deployment.Text{{Place: place, Content: string(text)}}}}, err
}

func (r *existingReader) addDefinitions(ctx context.Context, source settings.Definitions) error {
	deployments, err := r.buildDefinitions(ctx, source)
	if err != nil {
		return err
	}
	var entries []deployment.Entry
	for _, d := range deployments {
		entries = slices.AppendSeq(entries, d.All)
		for _, text := range d.Texts {
			entries = slices.AppendSeq(entries, text.Definitions)
		}
	}
	for _, entry := range entries {
		switch {
		case entry.Failure != nil && entry.Failure.Cause == cause.NeedsDownload:
			r.Missing = append(r.Missing, entry)
		case entry.Failure != nil:
			return entry.Failure
		case entry.Document.Object.GetKind() == deployment.DefinitionKind:
			r.Shared = append(r.Shared, entry.Document)
		}
	}
	return nil
}
