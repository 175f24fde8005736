package gitops

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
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

// selectUnits returns the units that the checked paths may affect, in order.
func (f *finder) selectUnits(o *order) []*unit {
	if f.isChecked(f.Settings.Scope) || slices.ContainsFunc(o.points, func(p point) bool { return !p.isFile() && f.isChecked(p.file) }) {
		return o.sorted
	}
	withChildren := map[*unit]bool{}
	for _, u := range o.units { // parents come first
		first := cmp.Or(o.firstVersionOf(u), u.Object)
		withChildren[u] = withChildren[u.parent] || f.isChecked(u.path()) || f.isChecked(first.path()) ||
			slices.ContainsFunc(f.checked, func(path string) bool { return f.mayChangeChildren(u, o.children[u], path) })
	}
	return lists.Filter(o.sorted, func(u *unit) bool { return withChildren[u] || slices.ContainsFunc(u.inputs(), f.isChecked) })
}

func (o *Object) path() string { return files.Canonical(o.Origin.File) }

func (u *unit) inputs() []string { return slices.Concat(u.Claimed, u.Used) }

// mayChangeChildren reports whether a path may have patches or values for any child of a unit. A part of the unit with
// children of its own, such as the directory of one app, changes only those, unless it has a component or a file that only others list.
func (f *finder) mayChangeChildren(u *unit, children []*unit, path string) bool {
	isInside := func(other string) bool { return files.Within(path, other) }
	if !slices.ContainsFunc(u.inputs(), isInside) {
		return false
	}
	if len(u.Claimed) > 0 && isInside(u.Claimed[0]) {
		return true
	}
	childPaths := lists.Map(children, (*unit).path)
	sealed := sets.New(childPaths...)
	set := f.Kustomizations()
	for _, k := range set.All {
		if !k.IsComponent {
			sealed.Insert(k.Path, k.File.Path).Insert(set.FilesOf(k)...)
		}
	}
	hasChildren := slices.ContainsFunc(childPaths, isInside)
	return slices.ContainsFunc(u.inputs(), func(input string) bool { return isInside(input) && (!hasChildren || !sealed.Has(input)) })
}

// firstVersionOf returns the object of an entry point that starts a unit, which may then have replaced it, or nil.
func (e *entry) firstVersionOf(u *unit) *Object {
	namesakes := lists.Filter(e.objects, func(o Object) bool { return u.parent == nil && o.Key == u.Key })
	if len(namesakes) != 1 { // several are for different clusters
		return nil
	}
	return &namesakes[0]
}

// ownership says that a unit deploys an object. A cluster-scoped object may have a namespace, too.
type ownership struct {
	unit      *unit
	namespace string
}

// indexOwners leaves out what Argo CD does not track, hooks, and units with one name, which are for different clusters.
func (r *rollout) indexOwners() {
	r.owners = map[Key][]ownership{}
	for o, u := range r.all {
		if u == nil || !u.controller.IsExclusive || r.prefixOf(u) != "" {
			continue
		}
		if !o.IsImplied && !o.IsHook && o.Key.Kind != deployment.DefinitionKind && len(manifests.VariablesIn(o.Key.String())) == 0 {
			key := Key{GroupKind: o.Key.GroupKind, Name: o.Key.Name}
			r.owners[key] = append(r.owners[key], ownership{u, o.Key.Namespace})
		}
	}
}

// warnIfShared mirrors the SharedResourceWarning of Argo CD's CompareAppState. The first owner gets no warning.
func (r *rollout) warnIfShared(u *unit, v *deployer.Delivery) {
	if v.Entry.Document == nil || v.Decision != cluster.Admitted {
		return
	}
	key := sentKey(v)
	owners := lists.Filter(r.owners[Key{GroupKind: key.GroupKind, Name: key.Name}], func(o ownership) bool {
		return key.Namespace == "" || o.namespace == key.Namespace
	})
	if slices.IndexFunc(owners, func(o ownership) bool { return o.unit == u }) > 0 {
		v.Warn(fmt.Sprintf("both %s and %s deploy it, and overwrite each other. Remove it from one of them", owners[0].unit.title(), u.title()))
	}
}
