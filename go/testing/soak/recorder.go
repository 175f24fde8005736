package soak

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/testing/clustergen"
	"github.com/celgate/celgate/go/testing/harness"
)

// episode is a number of changes, and the requests that run during them.
type episode struct {
	number   int
	changes  []harness.Change
	requests []request
	// answers are upstream's, by state and request. State 0 is the state before the changes. Each part of a change
	// leads to the next state. A part that changes discovery takes two steps, one when it is applied and one when
	// plugins refresh.
	answers [][]harness.Outcome
	// measured reports whether requests are timed.
	measured bool
}

// recorder makes episodes. It works ahead of the replayer.
type recorder struct {
	options   *Options
	generator *clustergen.Generator
	mutating  *clustergen.MutatingGenerator
	base      *harness.ClusterSpec
	state     *harness.State
	oracles   engines
	// present has the cluster's objects, by kind and name.
	present  map[string]runtime.Object
	kinds    []harness.Kind
	episodes int
	// upstreamLock is held while upstream works. Others hold it to keep upstream idle.
	upstreamLock sync.Mutex
}

func newRecorder(options *Options) (*recorder, error) {
	r := &recorder{
		options: options, generator: clustergen.NewGenerator(options.Seed, 0, "soak-", options.Corpus).Themed(), present: map[string]runtime.Object{},
	}
	r.mutating = clustergen.NewMutatingGenerator(r.generator)
	r.base = r.cluster()
	var err error
	if r.state, err = harness.NewState(r.base); err != nil {
		return nil, err
	}
	for _, object := range objects(r.base) {
		r.present[identity(object)] = object
	}
	r.kinds = r.base.Kinds
	if r.oracles.validating, err = harness.NewOracleOf(r.state); err != nil {
		return nil, err
	}
	r.oracles.mutating, err = harness.NewMutatingOracleOf(r.state)
	return r, err
}

// cluster returns a new cluster with both kinds of policies. Their constraints, bindings and conditions are alike.
func (r *recorder) cluster() *harness.ClusterSpec {
	cluster := r.generator.Cluster()
	mutating := r.mutating.Mutating(cluster)
	cluster.Mutating, cluster.MutatingBindings = mutating.Mutating, mutating.MutatingBindings
	return cluster
}

// round records the episodes of one round. They lead to a new cluster, change it at least once and for as long as more
// returns true, and lead back to the first cluster.
func (r *recorder) round(ctx context.Context, more func() bool, episodes chan<- *episode) error {
	record := func(changes []harness.Change) error {
		for chunk := range slices.Chunk(changes, r.options.Changes) {
			recorded, err := r.episode(ctx, chunk)
			if err != nil {
				return err
			}
			select {
			case episodes <- recorded:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		return nil
	}
	if err := record(r.changesTo(r.cluster())); err != nil {
		return err
	}
	for first := true; first || more(); first = false {
		var changes []harness.Change
		for len(changes) < r.options.Changes {
			changes = append(changes, r.change()...)
		}
		if err := record(changes); err != nil {
			return err
		}
	}
	r.generator.Resume(r.base)
	return record(r.changesTo(r.base))
}

// change returns a random change. A policy or binding changes together with the one of the other kind.
func (r *recorder) change() []harness.Change {
	changes := []harness.Change{r.generator.Change()}
	alike := harness.Change{Apply: r.mutating.Like(changes[0].Apply), Delete: r.mutating.Like(changes[0].Delete)}
	if alike.Apply != changes[0].Apply || alike.Delete != changes[0].Delete {
		changes = append(changes, alike)
	}
	for _, change := range changes {
		r.note(change)
	}
	return changes
}

// episode applies changes, and records upstream's answers after each part.
func (r *recorder) episode(ctx context.Context, changes []harness.Change) (*episode, error) {
	r.episodes++
	e := &episode{number: r.episodes, changes: slices.Clone(changes), measured: r.episodes%measuredEvery == 0 && !r.options.First}
	for i := range r.options.Requests {
		if i%2 == 0 && !e.measured {
			e.requests = append(e.requests, request{Request: r.mutating.Request(), mutating: true})
		} else {
			e.requests = append(e.requests, request{Request: r.generator.Request()})
		}
	}
	r.ask(ctx, e)
	for i := range e.changes {
		change := &e.changes[i]
		if change.Unseen && r.state.Informed(changed(change)) {
			change.Unseen = false
		}
		for _, part := range r.state.Parts(*change) {
			if err := r.apply(ctx, e, part); err != nil {
				return nil, err
			}
		}
	}
	return e, ctx.Err()
}

func (r *recorder) apply(ctx context.Context, e *episode, part harness.Part) error {
	r.upstreamLock.Lock()
	err := part.Apply()
	r.upstreamLock.Unlock()
	if err != nil {
		return err
	}
	if part.Discovery {
		r.ask(ctx, e)
	}
	if part.Refresh {
		r.upstreamLock.Lock()
		err = r.oracles.refresh(ctx)
		r.upstreamLock.Unlock()
	}
	r.ask(ctx, e)
	return err
}

// ask records upstream's answers to all requests of an episode in the present state.
func (r *recorder) ask(ctx context.Context, e *episode) {
	r.upstreamLock.Lock()
	defer r.upstreamLock.Unlock()
	answers := make([]harness.Outcome, len(e.requests))
	var next atomic.Int64
	var asking sync.WaitGroup
	for range r.options.Workers {
		asking.Go(func() {
			for k := next.Add(1) - 1; k < int64(len(answers)); k = next.Add(1) - 1 {
				answers[k] = r.oracles.ask(ctx, &e.requests[k], r.state.Objects())
			}
		})
	}
	asking.Wait()
	e.answers = append(e.answers, answers)
}

// changesTo returns the changes that lead to a cluster. It tracks them as made.
func (r *recorder) changesTo(spec *harness.ClusterSpec) []harness.Change {
	changes := []harness.Change{{Kinds: spec.Kinds}}
	wanted := map[string]bool{}
	for _, object := range objects(spec) {
		wanted[identity(object)] = true
		changes = append(changes, harness.Change{Apply: object})
	}
	// Sorted, so that a seed always gives the same run.
	var gone []string
	for key := range r.present {
		if !wanted[key] {
			gone = append(gone, key)
		}
	}
	slices.Sort(gone)
	for _, key := range gone {
		changes = append(changes, harness.Change{Delete: r.present[key]})
	}
	for _, change := range changes {
		r.note(change)
	}
	return changes
}

func (r *recorder) note(change harness.Change) {
	switch {
	case change.Apply != nil:
		r.present[identity(change.Apply)] = change.Apply
	case change.Delete != nil && !change.Unseen:
		delete(r.present, identity(change.Delete))
	}
}

// changed returns the object that a change applies or deletes, nil for a change of kinds.
func changed(change *harness.Change) runtime.Object {
	if change.Apply != nil {
		return change.Apply
	}
	return change.Delete
}

// objects returns all objects of a cluster.
func objects(spec *harness.ClusterSpec) (all []runtime.Object) {
	for _, object := range spec.Namespaces {
		all = append(all, object)
	}
	all = append(all, spec.Params...)
	for _, object := range spec.Policies {
		all = append(all, object)
	}
	for _, object := range spec.Bindings {
		all = append(all, object)
	}
	for _, object := range spec.Mutating {
		all = append(all, object)
	}
	for _, object := range spec.MutatingBindings {
		all = append(all, object)
	}
	return all
}

// identity returns an object's kind and name.
func identity(object runtime.Object) string {
	name := ""
	if accessor, ok := object.(metav1.Object); ok {
		name = accessor.GetNamespace() + "/" + accessor.GetName()
	}
	return fmt.Sprintf("%T %s %s", object, object.GetObjectKind().GroupVersionKind().GroupKind(), name)
}
