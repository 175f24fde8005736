package applyconfiguration

import (
	"reflect"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// shape determines how a type is merged.
type shape uint8

const (
	// shapeOpaque types need upstream's merge.
	shapeOpaque shape = iota
	shapeScalar
	shapePointer
	shapeStruct
	shapeMap
	shapeList
)

// node is a Go type together with its schema.
type node struct {
	typ   reflect.Type
	shape shape
	// atomic lists, maps and structs are replaced as a whole.
	atomic bool
	elem   *node
	fields map[string]*field
	// keys identify the elements of an associative list. Sets have none.
	keys []*field
}

// field is a JSON field of a struct, including fields of inlined structs.
type field struct {
	name      string
	index     []int
	omitEmpty bool
	// undeclared fields are unknown to the schema.
	undeclared bool
	// def is the schema's default, which stands in for a list key that an element omits.
	def  any
	node *node
}

// omits reports whether JSON leaves the field out if it has its type's zero value.
func (f *field) omits() bool {
	switch f.node.typ.Kind() {
	case reflect.Struct, reflect.Array:
		return false
	}
	return f.omitEmpty
}

var (
	timeType        = reflect.TypeFor[metav1.Time]()
	microTimeType   = reflect.TypeFor[metav1.MicroTime]()
	intOrStringType = reflect.TypeFor[intstr.IntOrString]()
	quantityType    = reflect.TypeFor[resource.Quantity]()
	fieldsType      = reflect.TypeFor[metav1.FieldsV1]()
	// scalarConverters are types with a custom JSON encoding as a string, a number or null.
	scalarConverters = map[reflect.Type]bool{
		timeType: true, microTimeType: true, intOrStringType: true, quantityType: true, reflect.TypeFor[metav1.Duration](): true,
	}
)

// nodeKey identifies a named type of the schema. Only named types can be recursive.
type nodeKey struct {
	typ          reflect.Type
	name         string
	relationship schema.ElementRelationship
}

type nodeBuilder struct {
	schema *schema.Schema
	// lock guards known, whose nodes do not change once root has returned.
	lock  sync.Mutex
	known map[nodeKey]*node
}

// root returns the node of a kind.
func (b *nodeBuilder) root(t reflect.Type, ref schema.TypeRef) *node {
	b.lock.Lock()
	defer b.lock.Unlock()
	return b.build(t, ref)
}

func (b *nodeBuilder) build(t reflect.Type, ref schema.TypeRef) *node {
	if t.Kind() == reflect.Pointer {
		return &node{typ: t, shape: shapePointer, elem: b.build(t.Elem(), ref)}
	}
	n := &node{typ: t}
	if ref.NamedType != nil {
		key := nodeKey{typ: t, name: *ref.NamedType}
		if ref.ElementRelationship != nil {
			key.relationship = *ref.ElementRelationship
		}
		if known, ok := b.known[key]; ok {
			return known
		}
		b.known[key] = n
	}
	atom, ok := b.schema.Resolve(ref)
	if !ok {
		return n
	}
	if entry := value.TypeReflectEntryOf(t); entry.CanConvertToUnstructured() || entry.CanConvertFromUnstructured() {
		if scalarConverters[t] && atom.Scalar != nil && convertedMatches(t, *atom.Scalar) {
			n.shape = shapeScalar
		}
		return n
	}
	b.complete(n, atom)
	return n
}

// complete fills in a node whose type has no custom JSON encoding.
func (b *nodeBuilder) complete(n *node, atom schema.Atom) {
	switch kind := n.typ.Kind(); {
	case isScalar(n.typ):
		if atom.Scalar != nil && scalarMatches(n.typ, *atom.Scalar) {
			n.shape = shapeScalar
		}
	case kind == reflect.Struct && atom.Map != nil:
		n.fields = map[string]*field{}
		if b.addFields(n, n.typ, nil, atom.Map) {
			n.shape, n.atomic = shapeStruct, atom.Map.ElementRelationship == schema.Atomic
		}
	case kind == reflect.Map && atom.Map != nil && n.typ.Key().Kind() == reflect.String && len(atom.Map.Fields) == 0:
		n.elem = b.build(n.typ.Elem(), atom.Map.ElementType)
		n.shape, n.atomic = shapeMap, atom.Map.ElementRelationship == schema.Atomic
	case kind == reflect.Slice && atom.List != nil:
		n.elem = b.build(n.typ.Elem(), atom.List.ElementType)
		if atom.List.ElementRelationship != schema.Associative {
			n.shape, n.atomic = shapeList, true
			return
		}
		if b.addKeys(n, atom.List.Keys) {
			n.shape = shapeList
		}
	}
}

// addKeys resolves the keys of an associative list and reports whether they are supported.
func (b *nodeBuilder) addKeys(n *node, keys []string) bool {
	if len(keys) == 0 {
		return n.elem.shape == shapeScalar && isKey(n.elem.typ)
	}
	if n.elem.shape != shapeStruct {
		return false
	}
	for _, name := range keys {
		f := n.elem.fields[name]
		if f == nil || f.undeclared || f.node.shape != shapeScalar || !isKey(f.node.typ) {
			return false
		}
		n.keys = append(n.keys, f)
	}
	return true
}

// addFields mirrors structured-merge-diff's buildStructCacheEntry: inlined structs are flattened, and the last field with a
// given name wins. It reports false for structs whose fields may be behind an embedded pointer or be dropped.
func (b *nodeBuilder) addFields(n *node, t reflect.Type, index []int, m *schema.Map) bool {
	for i := range t.NumField() {
		f := t.Field(i)
		tag := f.Tag.Get("json")
		name, options, _ := strings.Cut(tag, ",")
		at := append(index[:len(index):len(index)], i)
		if !f.IsExported() || tag == "-" || strings.Contains(options, "omitzero") && f.Type.Kind() != reflect.Struct {
			return false
		}
		if f.Anonymous && name == "" {
			if f.Type.Kind() != reflect.Struct || !b.addFields(n, f.Type, at, m) {
				return false
			}
			continue
		}
		if name == "" {
			return false
		}
		jsonField := &field{name: name, index: at, omitEmpty: strings.Contains(options, "omitempty")}
		declared, ok := m.FindField(name)
		ref := declared.Type
		if !ok {
			ref = m.ElementType
			jsonField.undeclared = ref == schema.TypeRef{}
		}
		jsonField.def, _ = normalizeKey(declared.Default)
		if jsonField.undeclared {
			jsonField.node = &node{typ: f.Type}
		} else {
			jsonField.node = b.build(f.Type, ref)
		}
		n.fields[name] = jsonField
	}
	return true
}
