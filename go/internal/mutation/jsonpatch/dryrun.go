package jsonpatch

import (
	"encoding/json"
	"reflect"

	kjson "sigs.k8s.io/json"
)

// dryRun returns the operation's outcome without applying it. parent is the struct, map or slice that holds its target.
func (o *operation) dryRun(parent reflect.Value) Outcome {
	s := o.last()
	var old reflect.Value
	var present bool
	switch s.kind {
	case inStruct:
		old, present = s.field.of(parent)
	case inMap:
		if labels, ok := parent.Interface().(map[string]string); ok && o.action != test {
			return o.dryRunLabel(labels)
		}
		old = parent.MapIndex(s.key)
		present = old.IsValid()
	case inList:
		n := parent.Len()
		switch {
		case o.action == add && s.index <= n:
			return Changed
		case s.index >= n:
			return Fallback
		case o.action == remove:
			return Changed
		}
		old, present = parent.Index(s.index), true
	}
	switch o.action {
	case remove:
		switch {
		case !present:
			return Fallback
		case s.kind == inStruct && old.IsZero():
			return Unchanged
		}
		return Changed
	case test:
		return o.test(old, present)
	}
	if old.IsValid() && same(old, o.template) {
		return Unchanged
	}
	return Changed
}

func (o *operation) dryRunLabel(labels map[string]string) Outcome {
	old, present := labels[o.last().name]
	switch {
	case o.action == remove && !present:
		return Fallback
	case o.action != remove && present && old == o.template.String():
		return Unchanged
	}
	return Changed
}

func same(a, b reflect.Value) bool {
	switch a.Kind() {
	case reflect.String:
		return a.String() == b.String()
	case reflect.Bool:
		return a.Bool() == b.Bool()
	case reflect.Int, reflect.Int32, reflect.Int64:
		return a.Int() == b.Int()
	}
	return reflect.DeepEqual(a.Interface(), b.Interface())
}

// test compares the value at the operation's target with the operation's value.
func (o *operation) test(v reflect.Value, present bool) Outcome {
	if !present {
		return o.testJSON(nil)
	}
	content, ok := o.last().toJSON(v)
	if !ok {
		return Fallback
	}
	return o.testJSON(content)
}

// toJSON returns the member's value as it is read back from JSON.
func (s *step) toJSON(v reflect.Value) (any, bool) {
	if !s.hasCustomJSON {
		switch v.Kind() {
		case reflect.String:
			return v.String(), true
		case reflect.Bool:
			return v.Bool(), true
		case reflect.Int, reflect.Int32, reflect.Int64:
			return v.Int(), true
		}
	}
	// Upstream would sort the keys of any raw JSON in the value, even if the test passes.
	c := reflect.New(v.Type())
	c.Elem().Set(v)
	if !unshare(c.Elem()) {
		return nil, false
	}
	data, err := json.Marshal(c.Interface())
	if err != nil {
		return nil, false
	}
	var content any
	err = kjson.UnmarshalCaseSensitivePreserveInts(data, &content)
	return content, err == nil
}

// testJSON compares a value with the operation's by json-patch's rules. A missing value and null are nil.
func (o *operation) testJSON(v any) Outcome {
	passed, certain := false, true
	switch {
	case v == nil:
		passed = !o.hasValue
	case o.hasValue:
		passed, certain = equal(v, o.value)
	}
	switch {
	case !certain:
		return Fallback
	case passed:
		return Unchanged
	}
	return TestFailed
}

// equal mirrors json-patch's lazyNode.equal. certain is false where that panics or depends on a number's formatting.
func equal(v, wanted any) (result, certain bool) {
	switch v := v.(type) {
	case map[string]any:
		// Upstream reads null as an object or array without members.
		if wanted == nil {
			return len(v) == 0, true
		}
		other, ok := wanted.(map[string]any)
		if !ok || len(v) != len(other) {
			return false, true
		}
		return equalMembers(v, other)
	case []any:
		if wanted == nil {
			return len(v) == 0, true
		}
		other, ok := wanted.([]any)
		if !ok || len(v) != len(other) {
			return false, true
		}
		for i := range v {
			if v[i] == nil || other[i] == nil {
				return false, false
			}
			if result, certain := equal(v[i], other[i]); !result || !certain {
				return result, certain
			}
		}
		return true, true
	case string, bool, int64:
		return v == wanted, true
	case float64:
		number, ok := normalize(v)
		return number == wanted, ok
	}
	return false, false
}

func equalMembers(v, wanted map[string]any) (result, certain bool) {
	for k, member := range v {
		other, ok := wanted[k]
		if ok && member == nil {
			// Upstream distinguishes null in a document from null that an earlier operation has written.
			return false, false
		}
		if other == nil {
			return false, true
		}
		if result, certain := equal(member, other); !result || !certain {
			return result, certain
		}
	}
	return true, true
}
