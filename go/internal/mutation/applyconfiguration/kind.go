package applyconfiguration

import (
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
)

// maxKinds bounds the cache of kinds. Clusters have a few hundred.
const maxKinds = 2000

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

var (
	kindsLock sync.RWMutex
	kinds     = map[kindKey]*kind{}
)

// kindOf returns nil if the converter does not know the object's kind.
func kindOf(converter managedfields.TypeConverter, object runtime.Object) *kind {
	key := kindKey{object.GetObjectKind().GroupVersionKind(), reflect.TypeOf(object)}
	kindsLock.RLock()
	cached := kinds[key]
	kindsLock.RUnlock()
	if cached != nil && cached.converter == converter {
		return cached
	}
	if converter == nil || !reflect.TypeOf(converter).Comparable() {
		return nil
	}
	created := newKind(converter, key)
	if created == nil {
		return nil
	}
	kindsLock.Lock()
	defer kindsLock.Unlock()
	if len(kinds) >= maxKinds {
		clear(kinds)
	}
	kinds[key] = created
	return created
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
	kindsLock.RLock()
	defer kindsLock.RUnlock()
	for _, cached := range kinds {
		if cached.converter == converter {
			return cached.nodes
		}
	}
	return nil
}
