package jsonpatch

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
	"github.com/celgate/celgate/go/internal/objecttest"
)

// compare applies a patch in both ways, fails if they differ, and returns the outcome here.
func compare(t testing.TB, object runtime.Object, operations []Operation) Outcome {
	t.Helper()
	given := object
	object = object.DeepCopyObject()
	p := Compile(object, operations)
	if p == nil || !roundtrip.JSON.Apply(object) {
		return Fallback
	}
	before := object.DeepCopyObject()
	got, outcome := p.Apply(object)
	fail := func(format string, args ...any) {
		t.Helper()
		content, _ := objecttest.Marshal(given)
		t.Errorf("%s\n patch: %s\n object: %.3000s", fmt.Sprintf(format, args...), describe(operations), content)
	}
	if !reflect.DeepEqual(before, object) {
		fail("the given object is modified")
	}
	if outcome != Changed && got != object {
		fail("outcome %d with another object", outcome)
	}
	if outcome == Fallback {
		return Fallback
	}
	want, err := upstream(given, operations)
	if err != nil {
		fail("outcome %d, upstream's is an error: %v", outcome, err)
		return outcome
	}
	if (want == given) != (outcome == TestFailed) {
		fail("outcome %d, but upstream's test operations say otherwise", outcome)
	}
	kind := object.GetObjectKind().GroupVersionKind()
	got, want = finish(t, got, kind), finish(t, want, kind)
	if d := objecttest.Diff(got, want); d != "" && outcome != TestFailed {
		fail("outcome %d: %s", outcome, d)
	}
	if !reflect.DeepEqual(before, object) {
		fail("the given object is modified by defaults")
	}
	return outcome
}

func describe(operations []Operation) string {
	text := ""
	for _, o := range operations {
		value, _ := json.Marshal(o.Value)
		text += fmt.Sprintf("\n  %s %q from %q value %v %.500s", o.Op, o.Path, o.From, o.HasValue, value)
	}
	return text
}
