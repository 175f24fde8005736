package gitops

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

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
