package fluxtest

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// repository is the model of a generated repository. Its names and node ports collide with no pair that runs beside it.
type repository struct {
	*pairtest.Generator
	root *unit
	// units has all but the root, also those that are removed.
	units []*unit
	ports int
}

// item is a manifest.
type item struct {
	*pairtest.Text
	name string
	// namespace is the suffix of the namespace.
	namespace string
	port      int
	// isInCRDs is true for a manifest in the directory crds, if it is in a chart.
	isInCRDs bool
}

// unit is a Kustomization or HelmRelease with the manifests of its directory.
type unit struct {
	*item
	kind, directory     string
	items               []*item
	children, dependsOn []*unit

	// These are from the last commit.
	spec     string
	contents map[string]string
	version  int
}

func newRepository(seed uint64, number int) *repository {
	r := &repository{Generator: pairtest.NewGenerator(seed, number)}
	r.root = &unit{item: &item{Text: pairtest.NewText(r.Rand, ""), name: "root"}, kind: "Kustomization", directory: "cluster"}
	return r
}

func oneOf[T any](r *repository, all ...T) T { return pairtest.OneOf(r.Rand, all...) }

func (r *repository) newPort() int {
	r.ports++
	return 30000 + r.Number%500*5 + r.ports
}

func (r *repository) newItem(pattern string, chosen ...string) *item {
	it := &item{Text: pairtest.NewText(r.Rand, pattern), name: r.NewName(), namespace: "-a"}
	it.Choose(chosen...)
	if pattern == nodePortPattern {
		it.port = r.newPort()
	}
	return it
}

// add adds an object with some given choices.
func (r *repository) add(u *unit, pattern string, chosen ...string) *item {
	it := r.newItem(pattern, chosen...)
	u.items = append(u.items, it)
	return it
}

func (r *repository) addAny(u *unit) *item {
	if u.isRelease() && r.OneIn(4) {
		return r.add(u, hookPattern)
	}
	return r.add(u, oneOf(r, objectPatterns...))
}

func (r *repository) addUnit(parent *unit, pattern string) *unit {
	u := &unit{item: r.newItem(pattern), kind: "Kustomization", directory: r.NewName()}
	if pattern == releasePattern {
		u.kind = "HelmRelease"
	}
	for range 1 + r.IntN(2) {
		r.addAny(u)
	}
	parent.children = append(parent.children, u)
	r.units = append(r.units, u)
	return u
}

func (r *repository) addAnyUnit(parent *unit) *unit {
	return r.addUnit(parent, oneOf(r, kustomizationPattern, kustomizationPattern, releasePattern))
}

func (u *unit) isRelease() bool { return u.kind == "HelmRelease" }

func (u *unit) remove(it *item) {
	u.items = lists.Filter(u.items, func(other *item) bool { return other != it })
}

func (r *repository) removeUnit(u *unit) {
	for _, parent := range append([]*unit{r.root}, r.units...) {
		parent.children = lists.Filter(parent.children, func(other *unit) bool { return other != u })
	}
}

// commit is a version of a repository.
type commit struct {
	files map[string]string
	// owners has the ID of the unit for each object and unit, by ID.
	owners map[string]string
	hooks  map[string]bool
	// briefHooks are deleted once they have succeeded.
	briefHooks map[string]bool
}

func (r *repository) commit() *commit {
	c := &commit{owners: map[string]string{}, hooks: map[string]bool{}, briefHooks: map[string]bool{}, files: map[string]string{
		"celgate.yaml":           "{complete: true, clusters: [{name: test, entryPoints: [cluster]}]}\n",
		"cluster/bootstrap.yaml": strings.ReplaceAll(bootstrapPattern, "PAIR", pairtest.Prefix(r.Number)),
	}}
	r.write(c, r.root)
	return c
}

func (r *repository) textOf(it *item) string {
	prefix := pairtest.Prefix(r.Number)
	return strings.NewReplacer("PAIR", prefix, "NAME", it.name, "SPACE", prefix+it.namespace, "PORT", fmt.Sprint(it.port)).Replace(it.String())
}

// write adds the directory of a unit to a commit, and returns the unit's manifest.
func (r *repository) write(c *commit, u *unit) string {
	objects := "objects.yaml"
	if u.isRelease() {
		objects = "templates/objects.yaml"
	}
	contents := map[string]string{objects: ""}
	add := func(file, text string) {
		contents[file] += text
		id := storedtest.ID(must(storedtest.Parse(text))[0])
		c.owners[id] = u.kind + " " + pairtest.Prefix(r.Number) + "/" + u.name
		c.hooks[id] = strings.Contains(text, "helm.sh/hook:")
		c.briefHooks[id] = strings.Contains(text, "hook-delete-policy: hook-succeeded")
	}
	for _, it := range u.items {
		if it.isInCRDs {
			add("crds/objects.yaml", r.textOf(it))
		} else {
			add(objects, r.textOf(it))
		}
	}
	for _, child := range u.children {
		add(objects, r.write(c, child))
	}
	dependencies := lists.Map(u.dependsOn, func(other *unit) string { return "{name: " + other.name + "}" })
	spec := strings.ReplaceAll(r.textOf(u.item), "DEPENDENCIES", strings.Join(slices.Compact(dependencies), ", "))
	if !maps.Equal(contents, u.contents) {
		u.version++
		if u.contents != nil && spec != u.spec { // or else a race decides whether the old spec sees the new contents
			u.directory = r.NewName()
		}
	}
	u.spec = spec
	u.contents = contents
	for name, text := range contents {
		c.files[u.directory+"/"+name] = text
	}
	if u.isRelease() {
		c.files[u.directory+"/Chart.yaml"] = fmt.Sprintf("{apiVersion: v2, name: shop, version: %d.0.0}\n", u.version)
	}
	return strings.ReplaceAll(spec, "DIRECTORY", u.directory)
}
