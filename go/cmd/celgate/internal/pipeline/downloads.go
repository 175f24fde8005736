package pipeline

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/parallel"
	"github.com/celgate/celgate/go/cmd/celgate/internal/remote"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/worker"
)

// Discovery finds what a repository needs to download, by building it. A deployer takes part by setting Failure.Downloads.
type Discovery struct {
	// Failures are those of builds and charts that no download mends. They may hide references.
	Failures []*deployment.Failure

	pipeline *Pipeline
	// settings are those that the plans read, one for each workspace.
	settings []*settings.Settings
	// plans are the builds that may still lack something, and urls the files that the settings name.
	plans []deployment.Plan
	urls  []remote.Request
}

// Discover reads the checked paths, and those of existing objects and CRDs.
func (p *Pipeline) Discover() (*Discovery, error) {
	s := p.Settings
	kubeversion.Describe(s.KubernetesText)
	d := &Discovery{pipeline: p}
	if err := d.addPaths(s, s.Paths, false); err != nil {
		return nil, err
	}
	for _, release := range helm.OldRemoteReleases(s) {
		d.addChart(s, release)
	}
	existing := slices.Concat(s.Policies, s.With, s.Old)
	for _, source := range s.CRDs {
		switch {
		case source.Chart != nil:
			d.addChart(s, *source.Chart)
		case source.URL != "":
			d.urls = append(d.urls, remote.Request{Reference: remote.Reference{Kind: remote.File, URL: source.URL}})
		default:
			existing = append(existing, source.Path)
		}
	}
	for _, path := range existing {
		if path == live.Path {
			continue
		}
		wider := new(*s)
		wider.Exclude = nil
		wider.Files = s.Files.WithReference(path)
		if err := d.addPaths(wider, []string{path}, true); err != nil {
			return nil, err
		}
	}
	return d, nil
}

func (d *Discovery) addPaths(s *settings.Settings, paths []string, existing bool) error {
	r, err := repository.Scan(s.Files, paths, repository.Options{Exclude: s.Exclude, NoIgnore: s.NoIgnore, Markers: markers})
	if err != nil {
		return err
	}
	d.settings = append(d.settings, s)
	w := &deployer.Workspace{Settings: s, Repository: r, Workers: d.pipeline.workers, Existing: existing, Followed: map[manifests.Place]bool{}}
	for _, release := range helm.Releases(w) {
		d.addChart(s, release)
	}
	for _, other := range deployers {
		if other.Name() != helm.Name {
			d.plans = append(d.plans, other.Find(w)...)
		}
	}
	return nil
}

type chartDownloads struct{ Requests []remote.Request }

var loadTask = worker.Register("loading the chart", func(_ context.Context, source *charts.Source) (*chartDownloads, error) {
	source.Values = nil
	loaded, err := source.Load()
	if err != nil {
		return nil, err
	}
	return &chartDownloads{loaded.Requests}, nil
})

// addChart adds a plan that loads a chart, without rendering it.
func (d *Discovery) addChart(s *settings.Settings, release settings.Chart) {
	d.plans = append(d.plans, func(ctx context.Context, _ deployment.Server) []*deployment.Deployment {
		failure := &deployment.Failure{Place: cmp.Or(manifests.Place{File: release.Path}, release.Place), What: "chart"}
		switch missing, err := loadTask.Run(ctx, d.pipeline.workers, new(s.ChartSource(release))); {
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

// attempt is the result of a plan.
type attempt struct {
	plan     deployment.Plan
	requests []remote.Request
	failures []*deployment.Failure
}

// Requests returns what the builds ask for, given a store. Downloads can refer to others, so the caller repeats the call
// until no request is new.
func (d *Discovery) Requests(ctx context.Context, store remote.Store) []remote.Request {
	for _, s := range d.settings {
		s.Downloads = store
	}
	requests := slices.Clone(d.urls)
	var unfinished []deployment.Plan
	for a := range parallel.Map(ctx, slices.Values(d.plans), width(), tryPlan) {
		if len(a.requests) == 0 {
			d.Failures = append(d.Failures, a.failures...)
			continue
		}
		requests = append(requests, a.requests...)
		unfinished = append(unfinished, a.plan)
	}
	d.plans = unfinished
	return requests
}

func tryPlan(ctx context.Context, plan deployment.Plan) attempt {
	a := attempt{plan: plan}
	server := deployment.Server{Version: kubeversion.Current().String(), Namespace: "default", Kinds: func() []schema.GroupVersionKind { return nil }}
	for _, built := range plan(ctx, server) {
		for _, entry := range built.Entries {
			if entry.Failure != nil && entry.Failure.Cause != cause.Unreadable {
				a.requests = append(a.requests, entry.Failure.Downloads...)
				a.failures = append(a.failures, entry.Failure)
			}
		}
	}
	return a
}
