package gitops

import (
	"context"
	"math"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/parallel"
)

// stage has units that wait for the same releases.
type stage struct {
	// inOrder are deployed one by one. Then each of atOnce gets the cluster as these leave it, as releases take long.
	inOrder, atOnce []*unit
}

// stages groups the selected units. The last has the releases on which nothing depends.
func (r *rollout) stages(target deployer.Target) (stages []stage) {
	number := map[*unit]int{}
	for _, u := range r.sorted {
		for _, earlier := range r.predecessors[u] {
			n := number[earlier]
			if earlier.controller.IsLate {
				n++
			}
			number[u] = max(number[u], n)
		}
	}
	var last stage
	for _, u := range lists.Filter(r.selected, func(u *unit) bool {
		return u.Deploy != nil && slices.ContainsFunc(r.partIDs(u, target), target.Pass.Needs)
	}) {
		for len(stages) <= number[u] {
			stages = append(stages, stage{})
		}
		switch own := &stages[number[u]]; {
		case !r.stays(u):
			last.atOnce = append(last.atOnce, u)
		case u.controller.IsLate:
			own.atOnce = append(own.atOnce, u)
		case r.bootstrapsPrerequisite(u, target.Cluster):
			own.inOrder = slices.Insert(own.inOrder, 0, u)
		default:
			own.inOrder = append(own.inOrder, u)
		}
	}
	return append(stages, last)
}

// stays reports whether later units see the objects of a unit. Several units with one name are for different clusters.
func (r *rollout) stays(u *unit) bool {
	return (!u.controller.IsLate || r.isNeeded[u]) && len(r.byKey[homeKey{u.home, u.Key}]) == 1
}

func (r *rollout) deployStage(ctx context.Context, s stage, target deployer.Target) error {
	for _, u := range r.holdersFirst(s.inOrder) {
		if err := r.deploy(ctx, u, target); err != nil {
			return err
		}
	}
	if len(s.atOnce) == 0 {
		return nil
	}
	target.Cluster.Shrink()
	effects, err := r.deployAtOnce(ctx, s.atOnce, target)
	if err != nil {
		return err
	}
	for _, e := range effects {
		target.Cluster.Warn(e.warnings...)
		if e.journal == nil {
			continue
		}
		if err := target.Cluster.Replay(e.journal); err != nil {
			return err
		}
	}
	return nil
}

// effect is what is left of a unit once its changes are undone. The journal is nil unless the unit stays.
type effect struct {
	journal  *cluster.Journal
	warnings []string
}

func (r *rollout) deployAndUndo(ctx context.Context, u *unit, target deployer.Target) (e effect, err error) {
	rollback := target.Cluster.Checkpoint()
	defer rollback()
	if r.stays(u) {
		e.journal = target.Cluster.Record()
	}
	err = r.deploy(ctx, u, target)
	e.warnings = target.Cluster.Warnings()
	return e, err
}

// deployAtOnce uses copies of the cluster if it may, and if the rollout's share of the cores is more than one.
func (r *rollout) deployAtOnce(ctx context.Context, units []*unit, target deployer.Target) (effects []effect, err error) {
	width := min(int(math.Ceil(r.share*float64(parallel.Width()))), len(units))
	if !target.MayCopy || width <= 1 {
		effects = make([]effect, len(units))
		for i := 0; i < len(units) && err == nil; i++ {
			effects[i], err = r.deployAndUndo(ctx, units[i], target)
		}
		return effects, err
	}
	pool := &cluster.Pool{Original: target.Cluster}
	defer pool.Close()
	if err := pool.Fill(width); err != nil {
		return nil, err
	}
	type result struct {
		*deployer.Outcome
		effect
	}
	deploy := func(ctx context.Context, u *unit) (done result) {
		done.Outcome = target.OnCopy(ctx, pool, func(own *deployer.Target) (err error) {
			done.effect, err = r.deployAndUndo(ctx, u, *own)
			return err
		})
		return done
	}
	for done := range parallel.Map(ctx, slices.Values(units), width, deploy) {
		if err := done.Replay(target.Report); err != nil {
			return nil, err
		}
		effects = append(effects, done.effect)
	}
	return effects, nil
}
