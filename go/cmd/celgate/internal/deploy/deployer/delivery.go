package deployer

import (
	"cmp"
	"context"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

// Delivery is an object that a tool has sent, or a failure to build objects.
type Delivery struct {
	*cluster.Response
	Origin
}

// Origin says where an object comes from, and what it is to its tool. A deployer states its part once, when it calls
// Target.Deliver. Only this package writes it.
type Origin struct {
	manifests.Place
	// BuiltFrom is the kustomization or chart that has produced the object.
	BuiltFrom string
	deployment.Route
	// Release, Phase and Template tell where in a Helm release the object is sent. A hook of Argo CD has a phase, too.
	Release, Phase, Template string
	deployment.Lifecycle
	// Step orders the objects of a unit: the tool stops at the end of a step in which it has failed. It is 0 if there is no order.
	Step int
	// StopsUnit is true if a denial may keep the tool from applying any object of the unit.
	StopsUnit bool
	OldFields OldFields
	// RepeatsOthers is true if the object needs a retry, in which the tool recreates or replaces others a second time.
	RepeatsOthers bool
	// Removal is the zero value unless only the base has the object.
	Removal Removal
	// IsFollowed is as Followed in deployment.Entry.
	IsFollowed bool
	// Part is the ID of the deployment.Part, and Digest stands for the manifest. Both are set only if there is a base.
	Part, Digest string
}

// OldFields says what a tool does with the fields that leave a manifest.
type OldFields int

const (
	// RemovesFields is what most tools do.
	RemovesFields OldFields = iota
	// MayMissDefaults means that the tool may take the object for unchanged if it only loses fields, of which some return to their defaults.
	MayMissDefaults
	// MayMissRemovals means that it may do so whenever the object only loses fields.
	MayMissRemovals
	// MayKeepFields means that the fields may stay even if the object is updated.
	MayKeepFields
)

// Removal says whether an object is deleted or orphaned, and why.
type Removal struct {
	Effect deployment.EffectType
	Reason string
}

// NewDelivery completes what a tool has stated with what the entry tells.
func NewDelivery(response *cluster.Response, stated Origin) *Delivery {
	d := &Delivery{response, stated}
	place, builtFrom := d.Entry.Source()
	d.Place = cmp.Or(d.Place, place)
	d.BuiltFrom = cmp.Or(d.BuiltFrom, builtFrom)
	d.IsFollowed = d.IsFollowed || d.Entry.Followed
	d.AwaitsPod = d.AwaitsPod || d.Pod != nil && d.Pod.IsPremature
	if len(d.Chain) == 0 {
		d.Route = d.Entry.Route
	}
	return d
}

// Deliver reports the response for an object.
func (t *Target) Deliver(response *cluster.Response, stated Origin) error {
	if len(t.Route.Chain) > 0 {
		stated.Route = t.Route
	}
	d := NewDelivery(response, stated)
	d.IsFollowed = d.IsFollowed || t.Followed.Has(d.Cluster, d.Entry.Document)
	d.Part = cmp.Or(t.part, d.Part)
	if t.part != "" && d.Entry.Document != nil {
		d.Digest = deployment.Digest(d.Entry.Document.Object.Object, d.Release)
	}
	return t.Report(d)
}

// DeliverRemoval reports what becomes of an object of the base.
func (t *Target) DeliverRemoval(response *cluster.Response, old *Delivery, removal Removal) error {
	response.MarkRemoved(old.Response)
	return t.Deliver(response, Origin{
		Place: old.Place, BuiltFrom: old.BuiltFrom, Route: old.Route, Part: old.Part, Removal: removal, IsFollowed: true,
	})
}

// Subject returns what exceptions are matched against.
func (d *Delivery) Subject() settings.Subject { return d.SubjectIn(d.File, d.BuiltFrom) }

// Renamed returns a copy with other names for the files of a base, which may be temporary.
func (d Delivery) Renamed(rename func(string) string) *Delivery {
	d.Response = d.Rewritten(rename)
	d.File = rename(d.File)
	d.BuiltFrom = rename(d.BuiltFrom)
	d.Cluster = rename(d.Cluster)
	d.Builds = nil // nobody can edit the base
	d.Chain = slices.Clone(d.Chain)
	for i, unit := range d.Chain {
		d.Chain[i].File = rename(unit.File)
	}
	return &d
}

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
