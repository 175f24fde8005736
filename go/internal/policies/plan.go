package policies

import (
	"fmt"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/dispatch"
)

// Plan is the part of a snapshot that can match one kind of request.
type Plan[P, B Object] struct {
	// Plan is empty if nothing can match.
	dispatch.Plan
	// View is the snapshot whose policies it evaluates: the one it was found in, or the static part of that.
	View *Snapshot[P, B]
	// Numbers belong to the plan's engine, which may be an earlier snapshot's.
	Numbers[P, B]

	// used says that a request has used the plan in this snapshot. idle is the number of earlier snapshots in a row
	// without a use.
	used atomic.Bool
	idle int
}

// handle returns the core's plan, or nil if nothing can match.
func (p *Plan[P, B]) handle() *cabi.Plan { return p.Plan.Plan }

// LoadParams gives a request the current params.
func (p *Plan[P, B]) LoadParams(w *Work) { w.loadParams(p.sets, p.Params) }

// nothing returns a plan that no policy can match.
func nothing[P, B Object]() *Plan[P, B] { return &Plan[P, B]{Plan: dispatch.Plan{Empty: true}} }

// Plan returns the plan for a request, and makes it for the first request of a kind.
func (s *Snapshot[P, B]) Plan(a admission.Attributes, o admission.ObjectInterfaces) (*Plan[P, B], error) {
	return s.plan(a, o, false)
}

// ReinvocationPlan is Plan for a request's second pass. It omits the mutations of policies that are never reinvoked.
func (s *Snapshot[P, B]) ReinvocationPlan(a admission.Attributes, o admission.ObjectInterfaces) (*Plan[P, B], error) {
	return s.plan(a, o, true)
}

func (s *Snapshot[P, B]) plan(a admission.Attributes, o admission.ObjectInterfaces, reinvocation bool) (*Plan[P, B], error) {
	key, cacheable := dispatch.KeyOf(a, o)
	key.Reinvocation = reinvocation && !s.plainMode && !key.Traced
	if !cacheable {
		return s.newPlan(key)
	}
	found, ok := s.plans.Find(&key)
	if !ok {
		var err error
		if found, err = s.plans.Add(&key, func() (*Plan[P, B], error) { return s.newPlan(key) }); err != nil {
			return nil, err
		}
	}
	if !found.used.Load() {
		found.used.Store(true)
	}
	return found, nil
}

// viewFor returns the snapshot whose policies may intercept a resource, nil if none may.
func (s *Snapshot[P, B]) viewFor(resource schema.GroupResource) *Snapshot[P, B] {
	switch {
	case s.exempt.FromAll(resource):
		return nil
	case s.exempt.FromAPI(resource) && s.static != nil: // nil in the static snapshot itself
		return s.static
	}
	return s
}

func (s *Snapshot[P, B]) optionsFor(key *dispatch.Key) dispatch.Options {
	options := dispatch.Options{PlainMode: s.plainMode}
	if s.kind.IsReinvoked == nil || s.plainMode || key.Traced {
		return options
	}
	// If match conditions can follow other policies' mutations, the plugin must know that from the first report.
	others := slices.IndexFunc(s.Policies, func(policy P) bool { return !s.kind.IsFirst(policy) })
	options.Lazy = others < 0 || !slices.ContainsFunc(s.Policies[others:], s.kind.IsFirst)
	if key.Reinvocation {
		options.Mutating = []uint32{}
		for i, policy := range s.Policies {
			if s.kind.IsReinvoked(policy) {
				options.Mutating = append(options.Mutating, uint32(i))
			}
		}
	}
	return options
}

func (s *Snapshot[P, B]) newPlan(key dispatch.Key) (*Plan[P, B], error) {
	view := s.viewFor(key.Resource.GroupResource())
	if view == nil || view.engine == nil {
		return nothing[P, B](), nil
	}
	plan, err := dispatch.MakePlan(view.engine, &key, view.optionsFor(&key))
	if err != nil {
		return nil, err
	}
	if plan.Empty {
		return nothing[P, B](), nil
	}
	for _, set := range plan.Params {
		if int(set) >= len(view.sets) {
			return nil, fmt.Errorf("celgate: plan: there is no param set %d", set)
		}
	}
	return &Plan[P, B]{Plan: plan, View: view, Numbers: view.Numbers}, nil
}
