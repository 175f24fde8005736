package fluxtest

import (
	"crypto/sha256"
	"fmt"
)

// pair is two commits of a repository.
type pair struct {
	number   int
	theme    string
	old, new *commit
}

// generatePair makes the edit of a theme, and up to two random ones. The themes take turns.
func generatePair(seed uint64, number int) *pair {
	r := newRepository(seed, number)
	theme := themes[number%len(themes)]
	first := r.addUnit(r.root, oneOf(r, theme.units...))
	finish := theme.prepare(r, first)
	p := &pair{number: number, theme: theme.name, old: r.commit()}
	finish()
	for range r.IntN(3) {
		if u := oneOf(r, r.units...); len(u.items) > 0 {
			oneOf(r, edits...)(r, u, oneOf(r, u.items...))
		}
	}
	p.new = r.commit()
	return p
}

func (p *pair) digest() string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, p.old.files, p.new.files)))
}

func editField(r *repository, _ *unit, it *item) { it.ChooseAgain(r.Rand) }

// edits fit each repository.
var edits = []func(*repository, *unit, *item){
	editField, editField, editField,
	func(r *repository, u *unit, _ *item) { u.ChooseAgain(r.Rand) },
	func(r *repository, u *unit, _ *item) { r.addAny(u) },
	func(_ *repository, u *unit, it *item) { u.remove(it) },
	func(r *repository, _ *unit, it *item) { it.name = r.NewName() },
}

// immutableFields has a pattern with two choices for such a field.
var immutableFields = [][3]string{
	{deploymentPattern, "app: a", "part: b"},
	{jobPattern, "1", "2"},
	{bindingPattern, "view", "edit"},
	{servicePattern, "type: ClusterIP,", "clusterIP: None,"},
	{classPattern, "one", "two"},
}

// mistakes has a pattern with an invalid choice and its correction.
var mistakes = [][3]string{
	{deploymentPattern, "!replicas: -1,", "replicas: 1,"},
	{configMapPattern, "!b: 1", "b: c"},
	{jobPattern, "!backoffLimit: -1,", "backoffLimit: 1,"},
}

// change adds an object with a choice, and returns the edit that makes another.
func (r *repository) change(u *unit, choices [3]string, chosen ...string) func() {
	it := r.add(u, choices[0], append(chosen, choices[1])...)
	return func() { it.Choose(choices[2]) }
}

// relativeOf returns the unit itself, its parent, a new child, or a new sibling, on which it may depend.
func (r *repository) relativeOf(u *unit) *unit {
	switch n := r.IntN(8); {
	case n < 2:
		return u
	case n < 3:
		return r.root
	case n < 5 && !u.isRelease():
		return r.addAnyUnit(u)
	}
	other := r.addAnyUnit(r.root)
	if other.kind == u.kind && r.OneIn(2) {
		u.dependsOn = append(u.dependsOn, other)
	}
	return other
}

func (r *repository) addCRD(u *unit) *item {
	crd := r.add(u, crdPattern)
	crd.isInCRDs = u.isRelease() && !r.OneIn(4)
	return crd
}

// addColour returns the edit that adds a field to a CRD, and sets it in an object.
func (r *repository) addColour(owner, user *unit) func() {
	crd := r.addCRD(owner)
	widget := r.add(user, widgetPattern)
	return func() {
		crd.Choose("!colour: {type: string}")
		widget.Choose("!colour: blue")
	}
}

func (r *repository) addInNewNamespace(u *unit) { r.add(u, configMapPattern).namespace = "-b" }

var (
	kustomizations = []string{kustomizationPattern}
	releases       = []string{releasePattern}
	anyUnits       = []string{kustomizationPattern, kustomizationPattern, releasePattern}
)

// themes complete the first commit, which has one of some units, and return the edit for the second.
var themes = []struct {
	name    string
	units   []string
	prepare func(*repository, *unit) func()
}{
	{"immutable-field", anyUnits, func(r *repository, u *unit) func() { return r.change(u, oneOf(r, immutableFields...)) }},
	{"annotated", kustomizations, func(r *repository, u *unit) func() {
		return r.change(u, oneOf(r, immutableFields...), oneOf(r, forced, forced, ifNotPresent, "!"+ignored))
	}},
	{"object-removed", anyUnits, func(r *repository, u *unit) func() {
		it := r.add(u, oneOf(r, objectPatterns...), oneOf(r, "first", unpruned, kept, ifNotPresent))
		return func() { u.remove(it) }
	}},
	{"service-renamed", anyUnits, func(r *repository, u *unit) func() {
		it := r.add(u, nodePortPattern)
		return func() { it.name = r.NewName() }
	}},
	{"port-handed-over", anyUnits, func(r *repository, u *unit) func() {
		from := r.add(u, nodePortPattern)
		to := r.add(r.relativeOf(u), nodePortPattern)
		return func() {
			to.port = from.port
			from.port = r.newPort()
		}
	}},
	{"ports-swapped", kustomizations, func(r *repository, u *unit) func() {
		u.Choose(oneOf(r, "force: true", "force: false"))
		one := r.add(u, nodePortPattern, oneOf(r, "first", forced))
		other := r.add(u, nodePortPattern, oneOf(r, "first", forced))
		return func() { one.port, other.port = other.port, oneOf(r, one.port, r.newPort()) }
	}},
	{"crd-added", anyUnits, func(r *repository, u *unit) func() {
		return func() {
			r.addCRD(r.relativeOf(u))
			r.add(u, widgetPattern)
		}
	}},
	{"crd-changed", anyUnits, func(r *repository, u *unit) func() { return r.addColour(r.relativeOf(u), u) }},
	{"crd-policy", releases, func(r *repository, u *unit) func() { return r.addColour(u, oneOf(r, u, r.addAnyUnit(r.root))) }},
	{"crd-removed", anyUnits, func(r *repository, u *unit) func() {
		owner := r.relativeOf(u)
		crd := r.addCRD(owner)
		widget := r.add(u, widgetPattern)
		return func() {
			owner.remove(crd)
			if r.OneIn(2) {
				u.remove(widget)
			}
		}
	}},
	{"child-gets-path", kustomizations, func(r *repository, u *unit) func() {
		child := r.addUnit(u, kustomizationPattern)
		crd := r.addCRD(child)
		return func() {
			child.directory = r.NewName()
			crd.Choose("!colour: {type: string}")
			r.add(u, widgetPattern, oneOf(r, "first", "!colour: blue", "!colour: blue"))
		}
	}},
	{"namespace-added", anyUnits, func(r *repository, u *unit) func() {
		return func() {
			r.add(r.relativeOf(u), namespacePattern)
			r.addInNewNamespace(oneOf(r, u, u, r.root))
		}
	}},
	{"namespace-removed", anyUnits, func(r *repository, u *unit) func() {
		owner := r.relativeOf(u)
		namespace := r.add(owner, namespacePattern)
		r.addInNewNamespace(u)
		return func() {
			owner.remove(namespace)
			if r.OneIn(2) {
				u.items = u.items[:len(u.items)-1]
			}
		}
	}},
	{"dependency", kustomizations, func(r *repository, u *unit) func() {
		other := r.addUnit(r.root, kustomizationPattern)
		u.dependsOn = []*unit{other}
		return oneOf(r,
			func() { r.removeUnit(other) },
			func() { other.dependsOn = []*unit{u} },
			func() { other.name = r.NewName() },
			func() { r.addAny(other) })
	}},
	{"hook", releases, func(r *repository, u *unit) func() {
		r.add(u, hookPattern)
		return r.change(u, [3]string{oneOf(r, hookPattern, configMapPattern), "1", "2"})
	}},
	{"object-moved", anyUnits, func(r *repository, u *unit) func() {
		other := r.addAnyUnit(r.root)
		edit := r.change(u, oneOf(r, immutableFields...))
		it := u.items[len(u.items)-1]
		return func() {
			u.remove(it)
			other.items = append(other.items, it)
			if r.OneIn(3) {
				edit()
			}
		}
	}},
	{"unit-renamed", anyUnits, func(r *repository, u *unit) func() { return func() { u.name = r.NewName() } }},
	{"unit-removed", anyUnits, func(r *repository, u *unit) func() {
		r.relativeOf(u)
		return func() { r.removeUnit(u) }
	}},
	{"unit-added", kustomizations, func(r *repository, u *unit) func() { return func() { r.addAnyUnit(oneOf(r, u, r.root)) } }},
	{"base-never-deployed", anyUnits, func(r *repository, u *unit) func() { return r.change(u, oneOf(r, mistakes...)) }},
}
