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

// maxKinds bounds the cache of kinds. Clusters have some hundred.
const maxKinds = 2000

// kind is what is known about the objects of one kind.
type kind struct {
	converter managedfields.TypeConverter
	gvk       runtimeschema.GroupVersionKind
	// apiVersion is the group and version as in objects.
	apiVersion string
	schema     *schema.Schema
	typeRef    schema.TypeRef
	// root and check are nil for custom resources.
	root  *node
	check *check
}

// kindKey has no converter, so that a kind's new schema replaces its old one.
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
	known := kinds[key]
	kindsLock.RUnlock()
	if known != nil && known.converter == converter {
		return known
	}
	if converter == nil || !reflect.TypeOf(converter).Comparable() {
		return nil
	}
	made := newKind(converter, key)
	if made == nil {
		return nil
	}
	kindsLock.Lock()
	defer kindsLock.Unlock()
	if len(kinds) >= maxKinds {
		clear(kinds)
	}
	kinds[key] = made
	return made
}

func newKind(converter managedfields.TypeConverter, key kindKey) *kind {
	// An object with nothing but its kind tells the schema.
	bare := &unstructured.Unstructured{Object: map[string]any{}}
	bare.SetGroupVersionKind(key.gvk)
	value, err := converter.ObjectToTyped(bare)
	if err != nil {
		return nil
	}
	k := &kind{converter: converter, gvk: key.gvk, apiVersion: key.gvk.GroupVersion().String(), typeRef: toV6[schema.TypeRef](value.TypeRef())}
	if k.schema = knownSchema(converter); k.schema == nil {
		k.schema = toV6[*schema.Schema](value.Schema())
	}
	if key.typ == reflect.TypeFor[*unstructured.Unstructured]() {
		return k
	}
	if key.typ.Kind() != reflect.Pointer || key.typ.Elem().Kind() != reflect.Struct {
		return nil
	}
	b := nodeBuilder{schema: k.schema, known: map[nodeKey]*node{}}
	k.root = b.build(key.typ.Elem(), k.typeRef)
	if k.root.shape != shapeStruct || k.root.atomic {
		return nil
	}
	k.check = checkBuilder{}.of(k.root)
	return k
}

// knownSchema returns the schema of another kind of the converter, so that all kinds of an API group share one copy.
func knownSchema(converter managedfields.TypeConverter) *schema.Schema {
	kindsLock.RLock()
	defer kindsLock.RUnlock()
	for _, known := range kinds {
		if known.converter == converter {
			return known.schema
		}
	}
	return nil
}
