package gitops

import (
	"cmp"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Environment is what one build knows about its cluster. It records the answers.
type Environment struct {
	*deployer.Workspace
	// Cache is shared by all builds that see the same downloads.
	Cache *sync.Map

	state *state
	answers
}

// Get returns an object that the cluster has or gets, or nil. Something outside the repository may still create it. The
// values of a Secret from a real cluster look as if SOPS had encrypted them.
func (e *Environment) Get(key Key) *manifests.Document {
	if found := ask(e, func(s *state) *Object { return s.get(key) }); found != nil {
		return found.Document()
	}
	if err := e.state.existing.get(key).refusal; err != nil {
		e.refusals = append(e.refusals, err.Error())
	}
	return nil
}

// GetValues is like Get for an object with the unit's values or variables. Findings lead to its file.
func (e *Environment) GetValues(key Key) *manifests.Document {
	if found := e.state.get(key); found != nil && key.Kind == "ConfigMap" {
		e.configMaps = append(e.configMaps, found.link())
	}
	return e.Get(key)
}

// Require records that the unit fails without an object, so that deleting the object is a finding.
func (e *Environment) Require(key Key) { e.required = append(e.required, key) }

// IsHidden reports whether Get returns nil only because a real cluster has not shown the object.
func (e *Environment) IsHidden(key Key) bool {
	return e.Get(key) == nil && e.state.existing.get(key).refusal != nil
}

// InstalledSettings returns the objects that a Controller.IsSetting selects. Each stays once it is seen, as it may make the
// unit that deploys it unchecked.
func (e *Environment) InstalledSettings() []*manifests.Document {
	return lists.Map(ask(e, func(s *state) []*Object { return slices.SortedFunc(maps.Values(s.settings), byKey) }), (*Object).Document)
}

// List returns the objects of a kind that the repository deploys to the cluster, if they have some labels.
func (e *Environment) List(kind schema.GroupKind, required labels.Set) []*manifests.Document {
	return lists.Map(ask(e, func(s *state) []*Object { return s.list(kind, required) }), (*Object).Document)
}

// Kinds returns the kinds that a Result.Destination serves, with the CRDs of all units so far. As these change often, the
// build is repeated for them only if it calls depend.
func (e *Environment) Kinds(destination string) (kinds []schema.GroupVersionKind, depend func()) {
	question := func(s *state) []schema.GroupVersionKind { return s.kinds(destination) }
	return question(e.state), func() { ask(e, question) }
}

// Variables returns those of the settings, with those of the cluster. They stand for values that the repository lacks.
func (e *Environment) Variables() manifests.Variables {
	return ask(e, func(s *state) manifests.Variables { return s.variables })
}

// Name returns the name of the cluster whose entry points lead to the unit, or "" if the settings do not list it.
func (e *Environment) Name() string {
	return ask(e, func(s *state) string { return s.listedName })
}

// Root returns the canonical root of the checkout.
func (e *Environment) Root() string {
	e.readsCheckout = true
	e.checks = append(e.checks, func(other *state) bool { return other.root == e.root })
	return e.root
}

// Checkout returns the files that a controller gets from the checked repository.
func (e *Environment) Checkout() sourcetree.Source {
	checkout := sourcetree.Source{Root: e.Root()}
	if !e.Settings.NoIgnore {
		checkout.Ignored = e.Repository.IgnoredByGit(checkout.Root)
	}
	return checkout
}

// Submodules returns the relative paths of the checkout's submodules.
func (e *Environment) Submodules() []string {
	return ask(e, func(s *state) []string { return s.submodules })
}

// IsCheckout reports whether a branch of a git repository is the checkout. The branch may be empty, or any other revision.
// path, which may be empty, is a file or directory that the caller expects there. It helps to recognize a fork.
func (e *Environment) IsCheckout(url, branch, path string) bool {
	if relative := filepath.Join(".", path); relative != "." && filepath.IsLocal(relative) && files.Exists(filepath.Join(e.Root(), relative)) {
		e.found = append(e.found, location{repositoryID(url), relative})
	}
	return ask(e, func(s *state) bool { return s.isCheckout(url, branch) })
}

// answers are what a build has learned from its Environment.
type answers struct {
	// checks tell whether another state gives the same answers. baseChecks do so for a state whose files are elsewhere.
	checks, baseChecks []func(*state) bool
	// contents has the objects and variables among the answers.
	contents []any
	// found are the directories of other repositories that the checkout has, too.
	found []location
	// configMaps are as in deployment.Build. refusals are the errors of a real cluster.
	configMaps []deployment.Unit
	refusals   []string
	// required has the arguments of Environment.Require.
	required []Key
	// root is that of the checkout.
	root          string
	readsCheckout bool
}

// ask answers a question, and records it.
func ask[T any](e *Environment, question func(*state) T) T {
	answer := question(e.state)
	e.checks = append(e.checks, func(other *state) bool { return reflect.DeepEqual(question(other), answer) })
	content := withoutPlaces(answer)
	e.baseChecks = append(e.baseChecks, func(other *state) bool { return reflect.DeepEqual(withoutPlaces(question(other)), content) })
	switch content.(type) {
	case []string, manifests.Variables:
		e.contents = append(e.contents, content)
	}
	return answer
}

// withoutPlaces replaces objects by their texts.
func withoutPlaces(answer any) any {
	objects, isList := answer.([]*Object)
	if object, isObject := answer.(*Object); isObject {
		objects = []*Object{cmp.Or(object, &Object{})}
	} else if !isList {
		return answer
	}
	var texts []string
	for _, o := range objects {
		texts = append(append(texts, o.JSON), o.Origin.Unresolved...)
	}
	return texts
}

func (a *answers) holdsInBase(s *state) bool {
	return !slices.ContainsFunc(a.baseChecks, func(check func(*state) bool) bool { return !check(s) })
}
