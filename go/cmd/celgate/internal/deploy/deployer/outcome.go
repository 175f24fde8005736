package deployer

import (
	"context"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

// Outcome is what has happened in a copy of a cluster.
type Outcome struct {
	Policies   *policyset.Set
	Warnings   []string
	Deliveries []*Delivery
	Err        error
}

// OnCopy calls deploy with a copy of the target, and keeps the deliveries for later.
func (t Target) OnCopy(ctx context.Context, pool *cluster.Pool, deploy func(*Target) error) *Outcome {
	o := &Outcome{}
	t.MayCopy = true
	t.Report = func(v *Delivery) error {
		v.Compact()
		o.Deliveries = append(o.Deliveries, v)
		return ctx.Err()
	}
	o.Err = pool.Use(func(c *cluster.Cluster) error {
		t.Cluster = c
		err := deploy(&t)
		o.Policies = c.Server().Policies()
		o.Warnings = c.Warnings()
		return err
	})
	return o
}

// Replay reports the deliveries, and then returns the error of deploying.
func (o *Outcome) Replay(report func(*Delivery) error) error {
	for _, v := range o.Deliveries {
		if err := report(v); err != nil {
			return err
		}
	}
	return o.Err
}
