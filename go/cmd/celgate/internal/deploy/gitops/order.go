package gitops

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// order has the units of an entry, each after its parent and its dependencies.
type order struct {
	*entry
	sorted []*unit
	// failures are about dependencies.
	failures map[*unit][]*deployment.Failure
	// predecessors are the units that one comes after. isNeeded is true for each of them.
	predecessors map[*unit][]*unit
	isNeeded     map[*unit]bool

	byKey    map[homeKey][]*unit
	children map[*unit][]*unit
	visited  map[*unit]bool
}

type homeKey struct {
	home string
	Key
}

func newOrder(e *entry) *order {
	o := &order{
		entry: e, failures: map[*unit][]*deployment.Failure{}, predecessors: map[*unit][]*unit{}, isNeeded: map[*unit]bool{},
		byKey: map[homeKey][]*unit{}, children: map[*unit][]*unit{}, visited: map[*unit]bool{},
	}
	for _, u := range e.units {
		o.byKey[homeKey{u.home, u.Key}] = append(o.byKey[homeKey{u.home, u.Key}], u)
		o.children[u.parent] = append(o.children[u.parent], u)
	}
	doubt := e.unknownDeployer()
	for _, u := range e.units {
		o.checkReferences(u, doubt)
		if cycle := o.pathTo(u, u, map[*unit]bool{}); cycle != nil {
			o.fail(u, fmt.Sprintf("dependsOn has a cycle, so it is never deployed: %s > %s", u.Key.Name, strings.Join(cycle, " > ")))
		}
		o.visit(u)
	}
	return o
}

func (o *order) dependencies(u *unit) (found []*unit) {
	for _, key := range u.DependsOn {
		found = append(found, o.byKey[homeKey{u.home, key}]...)
	}
	return found
}

// dependsOn reports whether a unit waits until another is ready, directly or through others.
func (o *order) dependsOn(u *unit, other Key) bool {
	return slices.ContainsFunc(o.byKey[homeKey{u.home, other}], func(to *unit) bool { return o.pathTo(u, to, map[*unit]bool{}) != nil })
}

func (o *order) visit(u *unit) {
	if o.visited[u] {
		return
	}
	o.visited[u] = true
	if u.parent != nil {
		o.visitBefore(u.parent, u)
	}
	for _, dependency := range o.dependencies(u) {
		// To depend on a Kustomization usually means to wait for its releases.
		for _, earlier := range append([]*unit{dependency}, lists.Filter(o.children[dependency], func(c *unit) bool { return c.controller.IsLate })...) {
			o.visitBefore(earlier, u)
		}
	}
	o.sorted = append(o.sorted, u)
}

func (o *order) visitBefore(earlier, later *unit) {
	o.predecessors[later] = append(o.predecessors[later], earlier)
	o.isNeeded[earlier] = true
	o.visit(earlier)
}

// earlierUnits returns all that a unit comes after, directly or not.
func (o *order) earlierUnits(u *unit) sets.Set[*unit] {
	found := sets.New[*unit]()
	for due := slices.Clone(o.predecessors[u]); len(due) > 0; due = due[1:] {
		if !found.Has(due[0]) {
			found.Insert(due[0])
			due = append(due, o.predecessors[due[0]]...)
		}
	}
	return found
}

// pathTo returns the names of the dependencies that lead from one unit to another, or nil.
func (o *order) pathTo(from, to *unit, seen map[*unit]bool) []string {
	seen[from] = true
	for _, next := range o.dependencies(from) {
		if next == to {
			return []string{next.Key.Name}
		}
		if seen[next] {
			continue
		}
		if rest := o.pathTo(next, to, seen); rest != nil {
			return append([]string{next.Key.Name}, rest...)
		}
	}
	return nil
}

func (o *order) fail(u *unit, text string) {
	o.failures[u] = append(o.failures[u], &deployment.Failure{Cause: cause.BuildFailed, Text: text})
}

func (o *order) leaveOpen(u *unit, text string) {
	o.failures[u] = append(o.failures[u], &deployment.Failure{Cause: cause.UnknownObject, Text: text, IsUnchecked: true})
}

// checkReferences reports the missing objects of a unit. doubt names a unit that may deploy them, or is "".
func (o *order) checkReferences(u *unit, doubt string) {
	s := o.states.byDestination[u.home]
	isReported := doubt != "" && slices.ContainsFunc(u.Unchecked, func(f *deployment.Failure) bool { return f.Cause == cause.UnknownObject })
	// A repository without any object of a kind leaves those to something else, such as Terraform.
	needs := lists.Filter(u.Needs, func(key Key) bool { return !isReported && len(s.list(key.GroupKind, nil)) > 0 })
	for _, key := range slices.Concat(u.DependsOn, needs) {
		switch {
		case s.get(key) != nil || len(manifests.VariablesIn(key.String())) > 0:
		case s.existing.get(key).refusal != nil:
			o.leaveOpen(u, fmt.Sprintf("it waits for %s, which is unknown: %s", key, s.existing.get(key).refusal))
		case doubt == "":
			o.fail(u, fmt.Sprintf("it waits for %s, which nothing deploys. If the cluster has it, add it with --with FILE", key))
		default:
			o.leaveOpen(u, fmt.Sprintf("it waits for %s, which is missing unless %s deploys it", key, doubt))
		}
	}
}

// unknownDeployer names a unit whose objects are not all known, or returns "".
func (e *entry) unknownDeployer() string {
	isWritten := func(o Object) bool { return !o.IsImplied }
	objects := slices.Clone(e.objects)
	for _, u := range e.units {
		if !u.controller.IsLate && (len(u.Failures) > 0 || slices.ContainsFunc(u.Unchecked, mayHideUnits) && !slices.ContainsFunc(u.Objects, isWritten)) {
			return u.Key.String()
		}
		objects = append(objects, lists.Filter(u.Objects, func(o Object) bool { return deployment.IsUnit(o.Key.GroupKind) })...)
	}
	for _, o := range objects {
		isFollowed := func(u *unit) bool { return u.Key == o.Key }
		if deployment.IsUnit(o.Key.GroupKind) && !slices.ContainsFunc(e.units, isFollowed) {
			return o.Key.String()
		}
	}
	return ""
}

// mayHideUnits is false if only ordinary charts are missing.
func mayHideUnits(unchecked *deployment.Failure) bool {
	return len(unchecked.Downloads) == 0 || slices.ContainsFunc(unchecked.Downloads, func(r pulled.Request) bool {
		return r.Kind != pulled.Chart || slices.Contains(slices.Collect(maps.Values(unitCharts)), r.Chart)
	})
}
