package applyconfiguration

import (
	"reflect"
	"time"
	"unicode/utf8"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// check finds the values that upstream's round trip does not leave as they are. Most types have none, and no check
// either: a nil check always holds.
type check struct {
	shape shape
	// value looks at the value itself.
	value  func(reflect.Value) bool
	fields []fieldCheck
	elem   *check
}

type fieldCheck struct {
	index []int
	check *check
}

func (c *check) holds(v reflect.Value) bool {
	if c.value != nil && !c.value(v) {
		return false
	}
	switch c.shape {
	case shapePointer:
		return v.IsNil() || c.elem.holds(v.Elem())
	case shapeStruct:
		for i := range c.fields {
			if !c.fields[i].check.holds(v.FieldByIndex(c.fields[i].index)) {
				return false
			}
		}
	case shapeList:
		for i := range v.Len() {
			if c.elem != nil && !c.elem.holds(v.Index(i)) {
				return false
			}
		}
	case shapeMap:
		for entries := v.MapRange(); entries.Next(); {
			if !c.elem.holds(entries.Value()) {
				return false
			}
		}
	}
	return true
}

func never(reflect.Value) bool { return false }

func isZero(v reflect.Value) bool { return v.IsZero() }

// isNotEmpty is for what JSON omits if it is empty, and what then becomes nil: bytes, where protobuf tells the two apart,
// and fields in defaultedIfNil.
func isNotEmpty(v reflect.Value) bool { return v.IsNil() || v.Len() > 0 }

// isStable reports whether a scalar of a configuration is as a later round trip leaves it, so that a changed object is
// still normalized.
func isStable(v reflect.Value, omitted bool) bool {
	if t := v.Type(); t == timeType || t == microTimeType {
		return !isNull(v) && scalarChecks[t](v)
	}
	return !omitted || v.Kind() != reflect.Slice || isNotEmpty(v)
}

// checkBuilder has the checks of all structs so far.
type checkBuilder map[*node]*check

// checkOfObject leaves out the managedFields, which Normalize puts right.
func checkOfObject(root *node) *check {
	b := checkBuilder{}
	c := &check{shape: shapeStruct}
	for name, f := range root.fields {
		part := b.ofField(f)
		if name == "metadata" && f.node.shape == shapeStruct {
			part = b.ofFields(f.node, "managedFields")
		}
		if part != nil {
			c.fields = append(c.fields, fieldCheck{f.index, part})
		}
	}
	return c
}

func (b checkBuilder) of(n *node) *check {
	switch n.shape {
	case shapeScalar:
		if value := scalarChecks[n.typ]; value != nil {
			return &check{value: value}
		}
		return nil
	case shapePointer:
		return b.ofPointer(n)
	case shapeStruct:
		return b.ofStruct(n)
	case shapeMap:
		if elem := b.of(n.elem); elem != nil {
			return &check{shape: shapeMap, elem: elem}
		}
		return nil
	case shapeList:
		c := &check{shape: shapeList, elem: b.of(n.elem)}
		if mayOmitKeys(n.keys) {
			c.value = func(v reflect.Value) bool { return haveKeys(n.keys, v) }
		}
		if c.elem == nil && c.value == nil {
			return nil
		}
		return c
	}
	if value := opaqueChecks[n.typ]; value != nil {
		return &check{value: value}
	}
	return &check{value: never}
}

func (b checkBuilder) ofStruct(n *node) *check {
	if known, ok := b[n]; ok {
		return known
	}
	// A type that contains itself finds this one.
	b[n] = &check{value: isZero}
	b[n] = b.ofFields(n, "")
	return b[n]
}

func (b checkBuilder) ofFields(n *node, except string) *check {
	c := &check{shape: shapeStruct}
	for name, f := range n.fields {
		if name == except {
			continue
		}
		if part := b.ofField(f); part != nil {
			c.fields = append(c.fields, fieldCheck{f.index, part})
		}
	}
	if len(c.fields) == 0 {
		return nil
	}
	return c
}

func (b checkBuilder) ofField(f *field) *check {
	if f.nilMatters {
		c := check{}
		if part := b.of(f.node); part != nil {
			c = *part
		}
		c.value = isNotEmpty
		return &c
	}
	if f.omitEmpty && f.node.shape == shapeScalar && f.node.typ.Kind() == reflect.Slice {
		return &check{value: isNotEmpty}
	}
	if f.node.shape != shapeOpaque {
		return b.of(f.node)
	}
	if value := opaqueChecks[f.node.typ]; value != nil && !f.undeclared {
		return &check{value: value}
	}
	if f.omits() {
		return &check{value: isZero}
	}
	return &check{value: never}
}

// ofPointer also finds pointers to what becomes null in JSON: the pointer itself is nil then.
func (b checkBuilder) ofPointer(n *node) *check {
	elem := b.of(n.elem)
	if elem == nil {
		return nil
	}
	switch n.elem.typ {
	case timeType, microTimeType, fieldsType, rawExtensionType:
		return &check{value: func(v reflect.Value) bool { return v.IsNil() || !isNull(v.Elem()) && elem.holds(v.Elem()) }}
	}
	return &check{shape: shapePointer, elem: elem}
}

// isNull reports whether a value is null in JSON.
func isNull(v reflect.Value) bool {
	switch v.Type() {
	case timeType:
		return as[metav1.Time](v).Time.IsZero()
	case microTimeType:
		return as[metav1.MicroTime](v).Time.IsZero()
	case fieldsType:
		fields := as[metav1.FieldsV1](v)
		return len(fields.GetRawBytes()) == 0
	}
	return v.IsZero()
}

// mayOmitKeys reports whether an element of the list can lack all keys, which is an error upstream.
func mayOmitKeys(keys []*field) bool {
	for _, key := range keys {
		if !key.omitEmpty || key.def != nil {
			return false
		}
	}
	return len(keys) > 0
}

func haveKeys(keys []*field, v reflect.Value) bool {
	for i := range v.Len() {
		if !hasKey(keys, v.Index(i)) {
			return false
		}
	}
	return true
}

func hasKey(keys []*field, element reflect.Value) bool {
	for _, key := range keys {
		if !element.FieldByIndex(key.index).IsZero() {
			return true
		}
	}
	return false
}

var rawExtensionType = reflect.TypeFor[runtime.RawExtension]()

// scalarChecks are for types whose JSON form does not have all that the Go value has.
var scalarChecks = map[reflect.Type]func(reflect.Value) bool{
	timeType: func(v reflect.Value) bool {
		t := as[metav1.Time](v)
		return t.Nanosecond() == 0 && hasJSONYear(t.Time)
	},
	microTimeType: func(v reflect.Value) bool {
		t := as[metav1.MicroTime](v)
		return t.Nanosecond()%int(time.Microsecond) == 0 && hasJSONYear(t.Time)
	},
	intOrStringType: func(v reflect.Value) bool {
		i := as[intstr.IntOrString](v)
		if i.Type == intstr.Int {
			return i.StrVal == ""
		}
		return i.Type == intstr.String && i.IntVal == 0 && utf8.ValidString(i.StrVal)
	},
}

// opaqueChecks are for types that upstream merges as plain JSON.
var opaqueChecks = map[reflect.Type]func(reflect.Value) bool{
	// Where null is written, null is read.
	rawExtensionType: isZero,
	fieldsType: func(v reflect.Value) bool {
		fields := as[metav1.FieldsV1](v)
		raw := fields.GetRawBytes()
		return raw == nil || isNormalized(raw)
	},
}

// hasJSONYear reports whether the time can be read back from JSON.
func hasJSONYear(t time.Time) bool {
	const first, last = -62135596800, 253402300799
	return first <= t.Unix() && t.Unix() <= last
}
