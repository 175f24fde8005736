package gitops

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// rollout is what an entry deploys to one cluster.
type rollout struct {
	*order
	destination string
	// selected are the units to check, in order. Those of other directories only provide namespaces, CRDs and the like.
	selected []*unit
	// share is its part of the selected units of all rollouts.
	share float64
	// prefixes gives the units of a base the part IDs of their successors.
	prefixes map[*unit]string
	// before is the rollout of the base, and transition leads from there to this one. Both may be nil.
	before     *rollout
	transition *Transition
	// skipped has the new CRDs that no unit creates.
	skipped []cluster.Pending
	// owners has the objects of exclusive units, by their keys without a namespace.
	owners map[Key][]ownership
}

// plans returns a plan for each cluster.
func (f *finder) plans(entries []*entry) (plans []deployment.Plan) {
	var rollouts []*rollout
	total := 0
	for _, e := range entries {
		f.Clusters = append(f.Clusters, e.setting(f.Settings))
		if e.limit != "" {
			e.units = e.units[:1]
			e.units[0].build = &build{Result: Failed("the cluster %s cannot be followed: %s", e.name, e.limit)}
		}
		o := newOrder(e)
		selected := f.withPredecessors(o, f.selectUnits(o))
		total += len(selected)
		for _, u := range e.units {
			f.Followed.Add(e.name, u.link())
			if first := e.firstVersionOf(u); first != nil {
				f.Followed.Add(e.name, first.link())
			}
		}
		for _, u := range lists.Filter(selected, func(u *unit) bool { return len(u.Objects) > 0 || len(u.Failures)+len(u.Unchecked) == 0 }) {
			f.Repository.MarkUsed(u.Used...)
		}
		for _, destination := range slices.Sorted(maps.Keys(e.states.byDestination)) {
			if units := lists.Filter(selected, func(u *unit) bool { return u.destination() == destination }); len(units) > 0 {
				rollouts = append(rollouts, &rollout{order: o, destination: destination, selected: units})
			}
		}
	}
	if f.Goal == deployer.Deploying {
		f.rollouts = rollouts
	}
	for _, r := range rollouts {
		f.announce(r)
		f.warnAboutCachedCharts(r)
		r.indexOwners()
		r.share = float64(len(r.selected)) / float64(total)
		plans = append(plans, func(context.Context, deployment.Server) []*deployment.Deployment {
			return []*deployment.Deployment{f.deploymentOf(r)}
		})
	}
	return plans
}

// announce adds the routes and assumptions of the selected units to the workspace, and the foreign policies of all units.
func (f *finder) announce(r *rollout) {
	for o, u := range r.all {
		if policyset.IsForeign(o.Key.GroupKind) && !f.Settings.Exclude.Match(o.Origin.File) {
			policy := o.Document()
			policy.Secrets = append(u.secretValues(), policy.Secrets...)
			f.ForeignPolicies = append(f.ForeignPolicies, policy)
		}
	}
	for _, u := range r.selected {
		f.Routes = append(f.Routes, r.routeOf(u))
		for _, a := range u.Assumptions {
			a.Subject = u.parent.secrets().Hide(a.Subject)
			f.Assumptions = append(f.Assumptions, a)
		}
	}
}

func (f *finder) deploymentOf(r *rollout) *deployment.Deployment {
	d := &deployment.Deployment{Name: r.name, Deployer: Name}
	if r.destination != "" {
		d.Name += " to " + r.destination
	}
	if r.listedName == "" {
		d.FoundAt = r.points[0].path
	}
	switch f.Goal {
	case deployer.Deploying:
		f.byDeployment.Set(d, r)
		d.Keys = f.keys(r.entry, r.destination)
		d.Remainder = f.emptied(r)
		r.relateTo(f.byDeployment.Of(d.Remainder))
		for _, u := range r.selected {
			d.Entries = append(d.Entries, r.failuresOf(u)...)
		}
	case deployer.FindingCRDs:
		d.Texts = r.definitions()
	case deployer.Listing:
		for _, u := range r.selected {
			d.Entries = append(d.Entries, r.failuresOf(u)...)
			for _, o := range u.Objects {
				document := o.Document()
				document.Secrets = u.secretValues()
				d.Entries = append(d.Entries, deployment.Entry{Document: document, Route: r.routeOf(u), Excluded: f.Settings.Exclude.Match(o.Origin.File)})
			}
		}
	}
	return d
}

func (r *rollout) routeOf(u *unit) deployment.Route {
	return deployment.Route{Cluster: r.name, Destination: r.destination, Chain: u.chain(), Builds: r.buildsOf(u)}
}

// passesValues matches the JSON of a unit that has values, patches or variables for its build.
var passesValues = regexp.MustCompile(`"(helm|kustomize|jsonnet|values|valuesFrom|postBuild|patches)":`)

// mayCause reports whether the unit's own spec may be the cause of a failure, and not only the files that it builds.
func (u *unit) mayCause(failure *deployment.Failure) bool {
	return failure.Place == u.Origin.Place || passesValues.MatchString(u.JSON)
}

func (r *rollout) failuresOf(u *unit) (entries []deployment.Entry) {
	for _, shared := range slices.Concat(r.failures[u], u.Failures, u.Unchecked) {
		failure := *shared
		failure.IsUnchecked = failure.IsUnchecked || slices.Contains(u.Unchecked, shared)
		failure.Place = cmp.Or(failure.Place, u.Origin.Place)
		failure.Text = u.parent.secrets().Hide(failure.Text)
		if release := r.points[0].release; release != nil && release.IsDefault() && !failure.IsUnchecked && u.mayCause(&failure) {
			failure.Text += "\nThe entry point " + release.Path + " has only its default values. If it needs others, give it `values` under `clusters` in celgate.yaml, or exclude it"
		}
		if failure.What == "" || failure.IsUnchecked {
			failure.What = deployment.Contents
		}
		entries = append(entries, deployment.Entry{Failure: &failure, Route: r.routeOf(u)})
	}
	return entries
}

// objectAt returns the last object with a key that is deployed to the cluster, or nil.
func (r *rollout) objectAt(key Key) *Object {
	if s := r.states.byDestination[r.destination]; s != nil {
		return s.objects[key]
	}
	return nil
}

// all yields the objects of the cluster with their units, and then those of the entry points with nil.
func (r *rollout) all(yield func(*Object, *unit) bool) {
	for _, u := range r.sorted {
		for i := 0; i < len(u.Objects) && u.destination() == r.destination; i++ {
			if !yield(&u.Objects[i], u) {
				return
			}
		}
	}
	for i := 0; i < len(r.objects) && r.destination == ""; i++ {
		if !yield(&r.objects[i], nil) {
			return
		}
	}
}

// definitions returns the CRDs of the cluster. Of several with one name, the last to be deployed counts.
func (r *rollout) definitions() (texts []deployment.Text) {
	for o := range r.all {
		if len(o.Defines) > 0 && r.objectAt(o.Key) == o {
			texts = append(texts, deployment.Text{Place: o.Origin.Place, Content: o.JSON, Defines: o.Defines})
		}
	}
	return texts
}
