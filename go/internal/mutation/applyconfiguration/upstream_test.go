package applyconfiguration

import (
	"encoding/json"
	"fmt"
	"reflect"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"
	"k8s.io/client-go/applyconfigurations"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/openapi/openapitest"
	"k8s.io/kube-openapi/pkg/spec3"

	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
	"github.com/celgate/celgate/go/internal/objecttest"
)

// published returns the converters that upstream makes from what a server publishes, by API group and version.
var published = sync.OnceValue(func() map[string]managedfields.TypeConverter {
	paths, err := openapitest.NewEmbeddedFileClient().Paths()
	if err != nil {
		panic(err)
	}
	result := map[string]managedfields.TypeConverter{}
	for path, entry := range paths {
		text, err := entry.Schema(runtime.ContentTypeJSON)
		if err != nil {
			panic(err)
		}
		var all spec3.OpenAPI
		if err := json.Unmarshal(text, &all); err != nil {
			panic(err)
		}
		if result[path], err = managedfields.NewTypeConverter(all.Components.Schemas, false); err != nil {
			panic(err)
		}
	}
	return result
})

// builtin knows all kinds, those without a published schema included.
var builtin = sync.OnceValue(func() managedfields.TypeConverter { return applyconfigurations.NewTypeConverter(scheme.Scheme) })

func converterFor(object runtime.Object) managedfields.TypeConverter {
	version := object.GetObjectKind().GroupVersionKind().GroupVersion().String()
	for _, path := range []string{"api/", "apis/"} {
		if converter := published()[path+version]; converter != nil {
			return converter
		}
	}
	return builtin()
}

// upstream applies a configuration as dispatchOne does.
func upstream(converter managedfields.TypeConverter, object runtime.Object, configuration map[string]any) (result runtime.Object, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	gvk := object.GetObjectKind().GroupVersionKind()
	p := &unstructured.Unstructured{Object: runtime.DeepCopyJSON(configuration)}
	p.SetGroupVersionKind(gvk)
	result, err = patch.ApplyStructuredMergeDiff(converter, object, p)
	if err != nil {
		return nil, err
	}
	if _, ok := object.(*unstructured.Unstructured); !ok {
		if result, err = scheme.Scheme.ConvertToVersion(result, gvk.GroupVersion()); err != nil {
			return nil, err
		}
	}
	scheme.Scheme.Default(result)
	return result, nil
}

// comparison is the result of comparing one configuration with upstream.
type comparison struct {
	// refused says that upstream returns an error.
	refused bool
	// supported is true if this package applies the configuration.
	supported bool
	// next is the object after the configuration.
	next runtime.Object
}

// compare applies a configuration both ways.
func compare(t testing.TB, object runtime.Object, configuration map[string]any) comparison {
	t.Helper()
	return compareWith(t, converterFor(object), object, configuration)
}

func compareWith(t testing.TB, converter managedfields.TypeConverter, object runtime.Object, configuration map[string]any) comparison {
	t.Helper()
	before := object.DeepCopyObject()
	describe := func() string {
		given, _ := objecttest.Marshal(before)
		text, _ := json.Marshal(configuration)
		return fmt.Sprintf("%T\nobject %s\nconfiguration %s", object, given, text)
	}
	unchanged, err := upstream(converter, object.DeepCopyObject(), nil)
	normalized := object.DeepCopyObject()
	supported := roundtrip.Structured.Apply(normalized) && Accepts(converter, normalized)
	if supported {
		if err != nil {
			t.Fatalf("upstream refuses a normalized object: %v\n%s", err, describe())
		}
		if d := objecttest.Diff(normalized, unchanged); d != "" {
			t.Fatalf("normalized\n%s\n%s", d, describe())
		}
	}
	want, err := upstream(converter, object.DeepCopyObject(), configuration)
	result := comparison{refused: err != nil, next: want}
	if !supported {
		return result
	}
	frozen := normalized.DeepCopyObject()
	compiled := Compile(converter, normalized, configuration)
	if compiled == nil {
		return result
	}
	got, changed, supported := compiled.Apply(normalized)
	if !supported {
		return result
	}
	if err != nil {
		t.Fatalf("upstream refuses: %v\n%s", err, describe())
	}
	if d := objecttest.Diff(got, want); d != "" {
		t.Fatalf("%s\n%s", d, describe())
	}
	if changed == (objecttest.Diff(normalized, unchanged) == "" && objecttest.Diff(got, unchanged) == "") || changed == (got == normalized) {
		t.Fatalf("changed is %t\n%s", changed, describe())
	}
	if !reflect.DeepEqual(frozen, normalized) {
		t.Fatalf("the object has changed\n%s", describe())
	}
	own := frozen
	if alsoChanged, alsoFits := compiled.ApplyTo(own); alsoChanged != changed || !alsoFits {
		t.Fatalf("in place: changed is %t, fits is %t\n%s", alsoChanged, alsoFits, describe())
	}
	if d := objecttest.Diff(own, got); d != "" {
		t.Fatalf("in place\n%s\n%s", d, describe())
	}
	return comparison{supported: true, next: got}
}

// parse reads a JSON object as Kubernetes does.
func parse(t testing.TB, text string) map[string]any {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := u.UnmarshalJSON([]byte(`{"apiVersion":"v1","kind":"Any","configuration":` + text + `}`)); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return u.Object["configuration"].(map[string]any)
}
