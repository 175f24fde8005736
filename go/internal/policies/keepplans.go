package policies

import (
	"time"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/dispatch"
)

const (
	// maxChanged is the number of changed policies up to which unaffected plans are kept.
	maxChanged = 64
	// maxIdle is the number of snapshots that an unused plan survives. Its resource may be gone.
	maxIdle = 16
	// maxAhead is how long plans may delay a snapshot. Later plans are made when a request needs them.
	maxAhead = 100 * time.Millisecond
)

// takeOverPlans keeps the previous snapshot's plans that no changed policy or binding can match. Of the others it makes
// those again that requests have used, so that the next request does not wait.
func (s *Snapshot[P, B]) takeOverPlans(before *Snapshot[P, B]) error {
	changes, err := s.changesSince(before)
	if err != nil {
		return err
	}
	defer changes.retire()
	start := time.Now()
	for _, entry := range before.plans.Entries() {
		affected, err := changes.affect(&entry.Key, s.exempt)
		if err != nil {
			return err
		}
		switch {
		case !affected:
			if entry.Plan = entry.Plan.keep(before, s); entry.Plan.idle > maxIdle {
				continue
			}
		case !entry.Plan.used.Load() || time.Since(start) > maxAhead:
			continue
		default:
			if entry.Plan, err = s.newPlan(entry.Key); err != nil {
				return err
			}
		}
		s.plans.Set(&entry.Key, entry.Plan)
	}
	return nil
}

// changes are the policies of the hooks that only one of two snapshots has.
type changes struct {
	// engine has these policies, each with a binding that matches everything. It is nil if there are too many, or if
	// static policies changed.
	engine *cabi.Engine
	// plans are those of engine.
	plans []*cabi.Plan
}

func (s *Snapshot[P, B]) changesSince(before *Snapshot[P, B]) (*changes, error) {
	if before.static != s.static {
		return &changes{}, nil
	}
	changed := s.changedSince(before)
	if len(changed) > maxChanged {
		return &changes{}, nil
	}
	binding, err := cabi.NewBinding([]byte("{}")) // without constraints
	if err != nil {
		return nil, err
	}
	defer cabi.Retire(binding)
	engine, err := cabi.NewEngine(changed, []*cabi.Binding{binding})
	return &changes{engine: engine}, err
}

// affect reports whether the changes can matter to requests of a kind.
func (c *changes) affect(key *dispatch.Key, exempt *Exemptions) (bool, error) {
	if c.engine == nil {
		return true, nil
	}
	if resource := key.Resource.GroupResource(); exempt.FromAll(resource) || exempt.FromAPI(resource) {
		return false, nil
	}
	// Only the matching is needed, and a plan for the plain mode has nothing else that takes time.
	plan, err := dispatch.MakePlan(c.engine, key, dispatch.Options{PlainMode: true})
	if err != nil {
		return false, err
	}
	c.plans = append(c.plans, plan.Plan)
	return !plan.Empty, nil
}

// retire frees the core's objects.
func (c *changes) retire() {
	cabi.Retire(c.plans...)
	if c.engine != nil {
		cabi.Retire(c.engine)
	}
}

// changedSince returns the policies of the hooks that only one of two snapshots has.
func (s *Snapshot[P, B]) changedSince(before *Snapshot[P, B]) []cabi.Hook {
	known := make(map[P]*Hook[P, B], len(before.Hooks))
	for i := range before.Hooks {
		known[before.Hooks[i].Policy] = &before.Hooks[i]
	}
	var changed []cabi.Hook
	add := func(hook *Hook[P, B]) {
		changed = append(changed, cabi.Hook{Policy: hook.Evaluator.policy, Bindings: 1, Params: cabi.None})
	}
	for i := range s.Hooks {
		hook := &s.Hooks[i]
		if old := known[hook.Policy]; old == nil || !identicalHook(old, hook) {
			add(hook)
		} else {
			delete(known, hook.Policy)
		}
	}
	for _, hook := range known {
		add(hook)
	}
	return changed
}

// keep returns the plan for the next snapshot. Its reports use the numbers of its own engine.
func (p *Plan[P, B]) keep(before, next *Snapshot[P, B]) *Plan[P, B] {
	kept := &Plan[P, B]{Plan: p.Plan, View: p.View, Numbers: p.Numbers, idle: p.idle + 1}
	if p.used.Load() {
		kept.idle = 0
	}
	if p.View == before {
		kept.View = next
	}
	return kept
}

// retirePlans frees the plans that the next snapshot has not kept. The garbage collector frees those that late requests
// still make.
func (s *Snapshot[P, B]) retirePlans(next *Snapshot[P, B]) {
	kept := map[*cabi.Plan]struct{}{}
	for _, entry := range next.plans.Entries() {
		kept[entry.Plan.handle()] = struct{}{}
	}
	var replaced []*cabi.Plan
	for _, entry := range s.plans.Entries() {
		if handle := entry.Plan.handle(); handle != nil {
			if _, ok := kept[handle]; !ok {
				replaced = append(replaced, handle)
			}
		}
	}
	cabi.Retire(replaced...)
}
