package applyconfiguration

import (
	"hash/maphash"
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/schema"

	"github.com/celgate/celgate/go/internal/bounded"
)

// kind holds the schema and type information for one kind.
type kind struct {
	converter managedfields.TypeConverter
	gvk       runtimeschema.GroupVersionKind
	// apiVersion is the group and version, formatted as in an object.
	apiVersion string
	typeRef    schema.TypeRef
	nodes      *nodeBuilder
	// root and check are nil for custom resources.
	root  *node
	check *check
}

// kindKey omits the converter, so that a kind's new schema replaces its old one.
type kindKey struct {
	gvk runtimeschema.GroupVersionKind
	typ reflect.Type
}

type cachedKind struct {
	key  kindKey
	kind *kind
}

// kinds has room for some hundred kinds with the size of a Pod.
var kinds = bounded.Cache[cachedKind]{Limit: 128 << 20}

// kindBytes and fieldBytes estimate the memory of a kind, and of each field of its types with its schema, node and check.
const kindBytes, fieldBytes = 1 << 10, 512

var kindSeed = maphash.MakeSeed()

// kindOf returns nil if the converter does not know the object's kind.
func kindOf(converter managedfields.TypeConverter, object runtime.Object) *kind {
	key := kindKey{object.GetObjectKind().GroupVersionKind(), reflect.TypeOf(object)}
	hash := maphash.Comparable(kindSeed, key.gvk)
	hasKey := func(known *cachedKind) bool { return known.key == key }
	if known := kinds.Find(hash, hasKey); known != nil && known.kind.converter == converter {
		return known.kind
	}
	if converter == nil || !reflect.TypeOf(converter).Comparable() {
		return nil
	}
	created := newKind(converter, key)
	if created == nil {
		return nil
	}
	fields := countFields(created.nodes.schema, created.typeRef, map[string]bool{})
	// Even the largest kind must be cached, as each mutation looks it up.
	kinds.Add(hash, hasKey, cachedKind{key, created}, min(kindBytes+fieldBytes*fields, kinds.Limit/2))
	return created
}

// countFields counts the fields of a type and of the types in it, except those of the named types that it has seen.
func countFields(s *schema.Schema, ref schema.TypeRef, seen map[string]bool) (count int) {
	if ref.NamedType != nil {
		if seen[*ref.NamedType] {
			return 0
		}
		seen[*ref.NamedType] = true
	}
	atom, _ := s.Resolve(ref)
	if atom.List != nil {
		count += countFields(s, atom.List.ElementType, seen)
	}
	if atom.Map != nil {
		count += countFields(s, atom.Map.ElementType, seen)
		for i := range atom.Map.Fields {
			count += 1 + countFields(s, atom.Map.Fields[i].Type, seen)
		}
	}
	return count
}

func newKind(converter managedfields.TypeConverter, key kindKey) *kind {
	// Convert an object that has only its kind set, to obtain the schema.
	bare := &unstructured.Unstructured{Object: map[string]any{}}
	bare.SetGroupVersionKind(key.gvk)
	value, err := converter.ObjectToTyped(bare)
	if err != nil {
		return nil
	}
	k := &kind{converter: converter, gvk: key.gvk, apiVersion: key.gvk.GroupVersion().String(), typeRef: toV6[schema.TypeRef](value.TypeRef())}
	if k.nodes = cachedNodes(converter); k.nodes == nil {
		k.nodes = &nodeBuilder{schema: toV6[*schema.Schema](value.Schema()), known: map[nodeKey]*node{}}
	}
	if key.typ == reflect.TypeFor[*unstructured.Unstructured]() {
		return k
	}
	if key.typ.Kind() != reflect.Pointer || key.typ.Elem().Kind() != reflect.Struct {
		return nil
	}
	k.root = k.nodes.root(key.typ.Elem(), k.typeRef)
	if k.root.shape != shapeStruct || k.root.atomic {
		return nil
	}
	k.check = checkBuilder{}.of(k.root)
	return k
}

// cachedNodes returns the builder of another cached kind with the same converter, so that all kinds of an API group share one
// copy of the schema, and the nodes of types such as PodSpec.
func cachedNodes(converter managedfields.TypeConverter) *nodeBuilder {
	for cached := range kinds.All() {
		if cached.kind.converter == converter {
			return cached.kind.nodes
		}
	}
	return nil
}
