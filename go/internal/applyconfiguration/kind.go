package applyconfiguration

import (
	"reflect"
	"sync"
	"sync/atomic"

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
	// sorted are the fields of the entry of managedFields that was last found to be normalized.
	sorted atomic.Pointer[string]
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
	k := &kind{converter: converter, gvk: key.gvk, apiVersion: key.gvk.GroupVersion().String(), schema: value.Schema(), typeRef: value.TypeRef()}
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
	k.check = checkOfObject(k.root)
	return k
}
