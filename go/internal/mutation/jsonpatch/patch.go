package jsonpatch

import (
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// Operation is one operation of a patch, as an expression returns it.
type Operation struct {
	Op, Path, From string
	// Value is made of nil, bool, int64, float64, string, []any and map[string]any.
	Value any
	// HasValue distinguishes null from a missing value.
	HasValue bool
}

// Tokens returns the names and indexes of the operation's path. It may be nil if Compile does not support the path.
func (o *Operation) Tokens() []string {
	tokens, _ := split(o.Path)
	return tokens
}

// Outcome is what a patch does to an object.
type Outcome uint8

const (
	// Fallback means that the caller must use json-patch for this object, which includes patches that fail there.
	Fallback Outcome = iota
	// TestFailed means that a test operation failed. Upstream returns the given object, without a round trip through
	// JSON.
	TestFailed
	// Unchanged means that the patch applies, and leaves the object as it is.
	Unchanged
	// Changed means that the patch applies, and the result differs from the object.
	Changed
)

// Patch is a patch prepared for the objects of one Go type. It is immutable and safe for concurrent use.
type Patch struct {
	typ        reflect.Type
	operations []operation
}

var unstructuredType = reflect.TypeFor[*unstructured.Unstructured]()

// maxOperations bounds Compile, which compares each operation with the earlier ones.
const maxOperations = 256

// Compile prepares a patch for objects of the given object's Go type. It returns nil if the caller must use json-patch.
func Compile(object runtime.Object, operations []Operation) *Patch {
	t := reflect.TypeOf(object)
	if t == nil || t.Kind() != reflect.Pointer || t.Elem().Kind() != reflect.Struct || len(operations) > maxOperations {
		return nil
	}
	p := &Patch{typ: t, operations: make([]operation, 0, len(operations))}
	for i := range operations {
		o, ok := parse(&operations[i])
		if !ok {
			return nil
		}
		if t != unstructuredType {
			if !o.resolve(t.Elem()) {
				return nil
			}
			merged, ok := p.resolveOverlaps(&o)
			if !ok {
				return nil
			}
			if merged {
				continue
			}
		}
		p.operations = append(p.operations, o)
	}
	if t != unstructuredType {
		for i := range p.operations {
			if !p.operations[i].decode() {
				return nil
			}
		}
	}
	return p
}

// Apply returns the patched object, or the given object unless the outcome is Changed.
//
// Neither the given object nor memory reachable from it is modified. The result shares all unchanged memory with it. Defaulting
// writes into an object, so a caller that defaults the result must either know that the given object is already defaulted, or
// copy the result first.
func (p *Patch) Apply(object runtime.Object) (runtime.Object, Outcome) {
	if custom, ok := object.(*unstructured.Unstructured); ok && p.typ == unstructuredType {
		return p.applyUnstructured(custom)
	}
	root := reflect.ValueOf(object)
	if !root.IsValid() || root.Type() != p.typ || root.IsNil() {
		return object, Fallback
	}
	e := editor{root: root.Elem()}
	for i := range p.operations {
		o := &p.operations[i]
		parent, ok := o.find(e.root)
		if !ok {
			return object, Fallback
		}
		switch outcome := o.dryRun(parent); outcome {
		case Fallback, TestFailed:
			return object, outcome
		case Changed:
			e.write(o)
		}
	}
	if !e.copied {
		return object, Unchanged
	}
	return e.root.Addr().Interface().(runtime.Object), Changed
}

func (p *Patch) applyUnstructured(object *unstructured.Unstructured) (runtime.Object, Outcome) {
	// Upstream cannot decode an object without a kind.
	if object == nil || object.GetKind() == "" {
		return object, Fallback
	}
	result := Unchanged
	var content any = object.Object
	for i := range p.operations {
		o := &p.operations[i]
		edited, outcome := o.edit(content, o.tokens)
		switch outcome {
		case Fallback, TestFailed:
			return object, outcome
		case Changed:
			content, result = edited, Changed
		}
	}
	if result == Unchanged {
		return object, Unchanged
	}
	return &unstructured.Unstructured{Object: content.(map[string]any)}, Changed
}
