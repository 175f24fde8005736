package pipeline

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/parallel"
)

// discovery has the plans of everything that may need a download.
type discovery struct {
	*Pipeline
	plans []deployment.Plan
	// urls are the files that the settings name.
	urls []pulled.Request
}

// Downloads finds what a store lacks for the repository, by building it. A deployer takes part by setting Failure.Downloads.
// Downloads can refer to others, so the caller repeats the call until no request is new. The failures are those that no
// download mends. They may hide references. asks gets each file with its requests, and "" with those of the settings.
func (p *Pipeline) Downloads(ctx context.Context, store pulled.Store, asks func(string, []pulled.Request)) (requests []pulled.Request, failures []*deployment.Failure, err error) {
	p.Settings.Downloads = store
	d, err := p.discover(ctx)
	if err != nil {
		return nil, nil, err
	}
	requests = d.urls
	asks("", d.urls)
	for found := range parallel.Map(ctx, slices.Values(d.plans), parallel.Width(), failuresOf) {
		for _, failure := range found {
			requests = append(requests, failure.Downloads...)
			asks(failure.File, failure.Downloads)
			if len(failure.Downloads) == 0 && failure.Cause != cause.Unreadable && !failure.IsUnchecked {
				failures = append(failures, failure)
			}
		}
	}
	return requests, failures, nil
}

// discover reads the checked paths, and those of existing objects and CRDs.
func (p *Pipeline) discover(ctx context.Context) (*discovery, error) {
	s := p.Settings
	kubeversion.Describe(s.KubernetesText)
	d := &discovery{Pipeline: p}
	if err := d.addPaths(ctx, &deployer.Workspace{Settings: s, Goal: deployer.Deploying}, s.Paths...); err != nil {
		return nil, err
	}
	existing := slices.Concat(s.Policies, s.With)
	for _, old := range s.Old {
		if s.Base == nil || !files.IsDir(old) { // the caller asks for the downloads of the base
			existing = append(existing, old)
		}
	}
	for _, source := range s.CRDs {
		switch {
		case source.Chart != nil:
			d.addChart(s, *source.Chart)
		case source.URL != "":
			d.urls = append(d.urls, pulled.Request{Reference: pulled.Reference{Kind: pulled.File, URL: source.URL}})
		default:
			existing = append(existing, source.Path)
		}
	}
	for _, path := range existing {
		if path == live.Path {
			continue
		}
		if err := d.addPaths(ctx, existingWorkspace(*s, path, deployer.Deploying), path); err != nil {
			return nil, err
		}
	}
	return d, nil
}

func (d *discovery) addPaths(ctx context.Context, w *deployer.Workspace, paths ...string) error {
	if err := d.scan(w, paths...); err != nil {
		return err
	}
	for _, release := range helm.Releases(w) {
		d.addChart(w.Settings, release)
	}
	for _, other := range d.deployers {
		if other.Name() != helm.Name {
			d.plans = append(d.plans, other.Find(ctx, w)...)
		}
	}
	return nil
}

// addChart adds a plan that loads a chart, without rendering it.
func (d *discovery) addChart(s *settings.Settings, release settings.Chart) {
	d.plans = append(d.plans, func(ctx context.Context, _ deployment.Server) []*deployment.Deployment {
		failure := &deployment.Failure{Place: cmp.Or(manifests.Place{File: release.Path}, release.Place), What: "chart"}
		switch missing, err := helm.Load(ctx, d.workers, s.ChartSource(release)); {
		case err != nil:
			failure.Text = err.Error()
		case len(missing.Requests) == 0:
			return nil
		default:
			failure.Downloads = missing.Requests
		}
		return []*deployment.Deployment{{Entries: []deployment.Entry{{Failure: failure}}}}
	})
}

func failuresOf(ctx context.Context, plan deployment.Plan) (failures []*deployment.Failure) {
	server := deployment.Server{Version: kubeversion.Current().String(), Namespace: "default", Kinds: func() []schema.GroupVersionKind { return nil }}
	for _, built := range plan(ctx, server) {
		for _, entry := range built.Entries {
			if entry.Failure != nil {
				failures = append(failures, entry.Failure)
			}
		}
	}
	return failures
}
