package gitops

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/bundled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// state has the objects of a cluster as far as its units are built. It does not change while builds read it.
type state struct {
	*entry
	objects map[Key]*Object
	// settings are for Environment.InstalledSettings.
	settings map[Key]*Object
	// served returns the sorted kinds.
	served func() []schema.GroupVersionKind
	all    *states
}

// states has the clusters of an entry by their destinations. Its own is "".
type states struct {
	byDestination map[string]*state
	// found is the union of Environment.found.
	found sets.Set[location]
}

func newStates() *states {
	return &states{byDestination: map[string]*state{}, found: sets.New[location]()}
}

// add puts objects into a cluster. Later ones replace earlier ones.
func (all *states) add(e *entry, destination string, objects []Object) {
	s := all.byDestination[destination]
	if s == nil {
		s = &state{entry: e, objects: map[Key]*Object{}, all: all}
		s.served = sync.OnceValue(s.collectKinds)
		all.byDestination[destination] = s
	}
	for i := range objects {
		if !objects[i].IsImplied || s.get(objects[i].Key) == nil {
			s.objects[objects[i].Key] = &objects[i]
		}
	}
}

func (s *state) get(key Key) *Object {
	if found := cmp.Or(s.objects[key], s.nearby[key]); found != nil {
		return found
	}
	return s.existing.get(key).object
}

func (s *state) list(kind schema.GroupKind, required labels.Set) (found []*Object) {
	for _, objects := range []map[Key]*Object{s.objects, s.nearby} {
		for key, o := range objects {
			if key.GroupKind == kind && s.get(key) == o && required.AsSelectorPreValidated().Matches(o.Labels) {
				found = append(found, o)
			}
		}
	}
	slices.SortFunc(found, byKey)
	return slices.Compact(found)
}

func byKey(a, b *Object) int { return cmp.Compare(a.Key.String(), b.Key.String()) }

func (s *state) kinds(destination string) []schema.GroupVersionKind {
	if destination == "" {
		return s.served()
	}
	if other := s.all.byDestination[destination]; other != nil {
		return other.served()
	}
	return (&state{entry: s.entry}).collectKinds()
}

func (s *state) collectKinds() []schema.GroupVersionKind {
	kinds := slices.Clone(s.existing.kinds())
	for _, objects := range []map[Key]*Object{s.objects, s.nearby} {
		for _, o := range objects {
			kinds = append(kinds, o.Defines...)
		}
	}
	kinds = append(kinds, s.toolKinds()...)
	slices.SortFunc(kinds, func(a, b schema.GroupVersionKind) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Version, b.Version), cmp.Compare(a.Kind, b.Kind))
	})
	return slices.Compact(kinds)
}

// toolKinds returns the kinds of Flux or Argo CD if the cluster has units, but no known CRDs for them.
func (s *state) toolKinds() (kinds []schema.GroupVersionKind) {
	present := sets.New[schema.GroupKind]()
	defined := slices.Clone(s.existing.kinds())
	for key, o := range s.objects {
		present.Insert(key.GroupKind)
		defined = append(defined, o.Defines...)
	}
	present.Delete(lists.Map(defined, schema.GroupVersionKind.GroupKind)...)
	for _, kind := range lists.Filter(present.UnsortedList(), deployment.IsUnit) {
		kinds = append(kinds, bundled.InstalledWith(kind)...)
	}
	slices.SortFunc(kinds, func(a, b schema.GroupVersionKind) int { return cmp.Compare(a.String(), b.String()) })
	return slices.Compact(kinds)
}

// existing has what each cluster has before anything is deployed. It is safe for concurrent use.
type existing struct {
	kinds func() []schema.GroupVersionKind
	read  func(Key) (*manifests.Document, error)

	lock  sync.Mutex
	cache map[Key]lookup
}

// lookup has an object, which may be nil, or why a real cluster has not shown it.
type lookup struct {
	object  *Object
	refusal error
}

func newExisting(ctx context.Context, c *cluster.Cluster) *existing {
	read := func(key Key) (*manifests.Document, error) {
		return c.Existing(ctx, key.GroupKind, key.Namespace, key.Name)
	}
	return &existing{kinds: sync.OnceValue(c.Server().ServedNow()), read: read, cache: map[Key]lookup{}}
}

func (e *existing) get(key Key) lookup {
	e.lock.Lock()
	defer e.lock.Unlock()
	found, isKnown := e.cache[key]
	if !isKnown {
		document, err := e.read(key)
		found.refusal = err
		if document != nil {
			found.object = new(NewObject(document))
		}
		e.cache[key] = found
	}
	return found
}
