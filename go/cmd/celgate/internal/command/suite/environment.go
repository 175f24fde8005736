package suite

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
)

// environment is a cluster that tests run against.
type environment struct {
	*cluster.Cluster
	settings *settings.Settings
	skipped  []repository.SkippedFile
}

// environments are the clusters of a suite. A suite without policies is about those of celgate.yaml. One with policies describes
// its own cluster, and its results must not change when the repository gains a snapshot or variables. So only the tests that
// cannot be decided there get the wider cluster, which has these, too.
type environments struct {
	own *environment
	// wider is nil if celgate.yaml adds nothing.
	wider    func() (*environment, error)
	opened   []*environment
	coverage Coverage
}

// open returns the suite's clusters, which must be closed.
func (s *Suite) open(ctx context.Context, p *pipeline.Pipeline, coverage Coverage) (all *environments, err error) {
	all = &environments{coverage: coverage}
	shared := *p.Settings
	if slices.Contains(slices.Concat(s.Policies, s.With), live.Path) {
		shared.Snapshot = ""
	}
	if len(s.Policies) == 0 && (len(shared.Policies) == 0 || shared.IsFromFile("policies")) {
		all.own, err = all.add(ctx, p, s.AddTo(shared), true)
		return all, err
	}
	shared.Namespace = ""
	shared.Complete = false
	if shared.IsFromFile("policies") {
		shared.Policies = nil
	}
	if shared.Snapshot != "" || shared.Variables != nil || shared.Charts != nil || shared.IsFromFile("with") {
		all.wider = sync.OnceValues(func() (*environment, error) { return all.add(ctx, p, s.AddTo(shared), false) })
	}
	own := shared
	own.Snapshot = ""
	own.Variables = nil
	own.Charts = nil
	if own.IsFromFile("with") {
		own.With = nil
	}
	all.own, err = all.add(ctx, p, s.AddTo(own), false)
	if err != nil && all.wider != nil { // its policies may need a variable, or its params a CRD
		all.own, err = all.wider()
	}
	return all, err
}

func (all *environments) add(ctx context.Context, p *pipeline.Pipeline, s *settings.Settings, wholeSnapshot bool) (*environment, error) {
	existing, err := p.ReadExisting(ctx, s)
	if err != nil {
		return nil, err
	}
	if !wholeSnapshot {
		existing.Snapshot = slices.DeleteFunc(existing.Snapshot, func(d *manifests.Document) bool { return cluster.IsPolicyOrBinding(d.Object) })
		existing.Complete = s.Complete
	}
	c, err := cluster.New(ctx, existing.Description)
	if err != nil {
		return nil, err
	}
	all.coverage.addPolicies(c.Server().Policies())
	e := &environment{c, s, existing.Skipped}
	all.opened = append(all.opened, e)
	return e, nil
}

// run runs a test in the suite's own cluster, or else in the wider one.
func (all *environments) run(ctx context.Context, s *Suite, test *Test) ([]*objectResult, error) {
	results, err := s.run(ctx, all.own, all.coverage, test)
	isUndecided := slices.ContainsFunc(results, func(o *objectResult) bool { return o.Decision == cluster.Undecided })
	if all.wider == nil || err == nil && !isUndecided {
		return results, err
	}
	wider, widerErr := all.wider()
	if widerErr != nil {
		return results, cmp.Or(err, fmt.Errorf("it needs the objects of %s: %w", settings.FileName, widerErr))
	}
	return s.run(ctx, wider, all.coverage, test)
}

func (all *environments) close() {
	for _, e := range all.opened {
		e.Close()
	}
}
