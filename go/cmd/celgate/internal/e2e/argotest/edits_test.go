package argotest

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
)

// pair is two commits of a repository.
type pair struct {
	number   int
	theme    string
	old, new *commit
	// order has the Applications of both commits, in the order in which they are deployed.
	order []string
}

// generatePair makes the edit of a theme, and up to three random ones. The themes take turns.
func generatePair(seed uint64, number int) *pair {
	r := &repository{Generator: pairtest.NewGenerator(seed, number)}
	theme := themes[number%len(themes)]
	finish := theme.prepare(r, r.addApplication())
	p := &pair{number: number, theme: theme.name, old: r.commit()}
	finish()
	for range r.IntN(4) {
		if a := oneOf(r, r.applications...); len(a.items) > 0 {
			oneOf(r, edits...)(r, a, oneOf(r, a.items...))
		}
	}
	p.new = r.commit()
	all := maps.Clone(p.old.applications)
	maps.Copy(all, p.new.applications)
	p.order = slices.Sorted(maps.Keys(all))
	r.Shuffle(len(p.order), func(i, j int) { p.order[i], p.order[j] = p.order[j], p.order[i] })
	return p
}

func (p *pair) digest() string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, p.old.files, p.new.files, p.order)))
}

func editField(r *repository, _ *application, it *item) { it.ChooseAgain(r.Rand) }

// edits fit each repository.
var edits = []func(*repository, *application, *item){
	editField, editField, editField, editField,
	func(r *repository, a *application, _ *item) { a.ChooseAgain(r.Rand) },
	func(r *repository, a *application, _ *item) { r.addAny(a) },
	func(_ *repository, a *application, it *item) { a.remove(it) },
	func(r *repository, _ *application, it *item) { it.name = r.NewName() },
}

// immutableFields has a pattern with two choices for such a field.
var immutableFields = [][3]string{
	{deploymentPattern, "app: a", "part: b"},
	{jobPattern, "1", "2"},
	{claimPattern, "ReadWriteOnce", "ReadWriteMany"},
	{bindingPattern, "view", "edit"},
	{servicePattern, "type: NodePort,", "clusterIP: None,"},
	{classPattern, "one", "two"},
}

// mistakes has a pattern with an invalid choice and its correction.
var mistakes = [][3]string{
	{deploymentPattern, "!replicas: -1,", "replicas: 1,"},
	{configMapPattern, "!b: 1", "b: c"},
	{jobPattern, "!backoffLimit: -1,", "backoffLimit: 1,"},
	{hookPatterns[0], "!backoffLimit: -1,", "backoffLimit: 1,"},
}

// change adds an object with a choice, and returns the edit that makes another.
func (r *repository) change(a *application, choices [3]string, chosen ...string) func() {
	it := r.add(a, choices[0], append(chosen, choices[1])...)
	return func() { it.Choose(choices[2]) }
}

// addWidgets returns the CRD.
func (r *repository) addWidgets(owner, user *application) *item {
	r.add(user, widgetPattern)
	return r.add(owner, crdPattern)
}

// themes complete the first commit, and return the edit for the second.
var themes = []struct {
	name    string
	prepare func(*repository, *application) func()
}{
	{"immutable-field", func(r *repository, a *application) func() { return r.change(a, oneOf(r, immutableFields...)) }},
	{"forced", func(r *repository, a *application) func() {
		option := oneOf(r, "Force=true,", "Replace=true,", `"Replace=true,Force=true",`)
		return r.change(a, oneOf(r, immutableFields...), options+option)
	}},
	{"hook", func(r *repository, a *application) func() {
		return r.change(a, [3]string{oneOf(r, hookPatterns...), "1", "2"})
	}},
	{"hook-reruns", func(r *repository, a *application) func() {
		r.add(a, oneOf(r, hookPatterns...))
		return r.change(a, [3]string{configMapPattern, "first", "second"})
	}},
	{"hook-removed", func(r *repository, a *application) func() {
		it := r.add(a, oneOf(r, hookPatterns...))
		return func() { a.remove(it) }
	}},
	{"object-removed", func(r *repository, a *application) func() {
		it := r.add(a, oneOf(r, objectPatterns...), oneOf(r, "tier: web", "tier: web", "tier: protected"))
		return func() { a.remove(it) }
	}},
	{"emptied", func(_ *repository, a *application) func() { return func() { a.items = nil } }},
	{"sync-option", func(r *repository, a *application) func() {
		return func() { a.Choose(oneOf(r, "ServerSideApply=true,", "Replace=true,", "ApplyOutOfSyncOnly=true,")) }
	}},
	{"service-renamed", func(r *repository, a *application) func() {
		it := r.add(a, nodePortPattern)
		return func() { it.name = r.NewName() }
	}},
	{"port-handed-over", func(r *repository, a *application) func() {
		from := r.add(a, nodePortPattern)
		to := r.add(a, nodePortPattern)
		if r.OneIn(2) { // Argo CD sends them in the order of their names
			from, to = to, from
		}
		return func() {
			to.port = from.port
			from.port = r.newPort()
		}
	}},
	{"crd-added", func(r *repository, a *application) func() {
		owner := a
		if r.OneIn(3) {
			owner = r.addApplication()
		}
		return func() { r.addWidgets(owner, a) }
	}},
	{"crd-changed", func(r *repository, a *application) func() {
		crd := r.addWidgets(a, a)
		edit := r.change(a, oneOf(r, [3]string{widgetPattern, "east", "west"}, [3]string{widgetPattern, "2", "5"}))
		return func() {
			edit()
			if r.OneIn(4) {
				a.remove(crd)
			} else {
				crd.Choose(oneOf(r, "default: red", "!maximum: 1", "x-kubernetes-validations: [{rule: self == oldSelf}]"))
			}
		}
	}},
	{"object-moved", func(r *repository, a *application) func() {
		other := r.addApplication()
		edit := r.change(a, oneOf(r, immutableFields...))
		it := a.items[len(a.items)-1]
		return func() {
			a.remove(it)
			other.items = append(other.items, it)
			if r.OneIn(3) {
				edit()
			}
		}
	}},
	{"application-renamed", func(r *repository, a *application) func() { return func() { a.name = r.NewName() } }},
	{"application-removed", func(r *repository, _ *application) func() {
		r.addApplication()
		return func() { r.applications = r.applications[1:] }
	}},
	{"application-added", func(r *repository, _ *application) func() { return func() { r.addApplication() } }},
	{"destination", func(_ *repository, a *application) func() {
		a.Choose("a")
		return func() { a.Choose("b") }
	}},
	{"namespace", func(r *repository, a *application) func() {
		a.Choose("b")
		if r.OneIn(3) {
			return func() { r.add(a, namespacePattern) }
		}
		it := r.add(a, namespacePattern)
		return func() { a.remove(it) }
	}},
	{"base-never-deployed", func(r *repository, a *application) func() { return r.change(a, oneOf(r, mistakes...)) }},
}
