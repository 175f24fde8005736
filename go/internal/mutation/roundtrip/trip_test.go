package roundtrip_test

import (
	"encoding/json"
	"math"
	"reflect"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	kjson "sigs.k8s.io/json"

	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
	"github.com/celgate/celgate/go/internal/objecttest"
)

// gadget is a type of an aggregated server, with tags that built-in kinds do not have.
type gadget struct {
	metav1.TypeMeta `json:",inline"`
	Metadata        metav1.ObjectMeta            `json:"metadata"`
	Kept            []string                     `json:"kept"`
	Omitted         []string                     `json:"omitted,omitempty"`
	Bytes           []byte                       `json:"bytes,omitempty"`
	Pointer         *[]string                    `json:"pointer,omitempty"`
	Parts           map[string]part              `json:"parts,omitempty"`
	Zero            part                         `json:"zero,omitzero"`
	Sizes           map[string]resource.Quantity `json:"sizes,omitempty"`
	Limits          corev1.ResourceList          `json:"limits,omitempty"`
	Time            *metav1.Time                 `json:"time,omitempty"`
	Micro           metav1.MicroTime             `json:"micro"`
	Ratio           float64                      `json:"ratio,omitempty"`
	Raw             runtime.RawExtension         `json:"raw"`
	Cache           string                       `json:"-"`
}

type part struct {
	Names []string `json:"names,omitempty"`
	Next  *part    `json:"next,omitempty"`
}

func (*gadget) DeepCopyObject() runtime.Object { panic("round trips do not copy") }

// actually takes an object on a trip with upstream's libraries.
func actually(t *testing.T, trip roundtrip.Trip, object runtime.Object) runtime.Object {
	t.Helper()
	result := reflect.New(reflect.TypeOf(object).Elem()).Interface().(runtime.Object)
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	if trip == roundtrip.JSON {
		text, err := json.Marshal(object)
		must(err)
		must(kjson.UnmarshalCaseSensitivePreserveInts(text, result))
		return result
	}
	converter := managedfields.NewDeducedTypeConverter()
	typed, err := converter.ObjectToTyped(object)
	must(err)
	content, err := converter.TypedToObject(typed)
	must(err)
	must(runtime.DefaultUnstructuredConverter.FromUnstructured(content.(*unstructured.Unstructured).Object, result))
	return result
}

func withFields(text string) gadget {
	return gadget{Metadata: metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{{FieldsV1: metav1.NewFieldsV1(text)}}}}
}

// cases returns new objects each time.
func cases() map[string]gadget {
	return map[string]gadget{
		"empty lists":    {Kept: []string{}, Omitted: []string{}, Bytes: []byte{}, Pointer: &[]string{}},
		"empty maps":     {Metadata: metav1.ObjectMeta{Labels: map[string]string{}}, Parts: map[string]part{}},
		"values of maps": {Parts: map[string]part{"a": {Next: &part{Next: &part{Names: []string{}}}}}},
		"quantities": {
			Sizes:  map[string]resource.Quantity{"a": resource.MustParse("1000m")},
			Limits: corev1.ResourceList{"a": resource.MustParse("1.5Gi")},
		},
		"large quantities":           {Limits: corev1.ResourceList{"a": resource.MustParse("123456789012345678901234567890")}, Omitted: []string{}},
		"times":                      {Time: new(metav1.Unix(1e9, 5e8)), Micro: metav1.NewMicroTime(time.Unix(1e9, 1001).UTC())},
		"the zero time in some zone": {Metadata: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(time.Time{}.Local())}},
		"a field without a name":     {Cache: "a"},
		"managed fields":             withFields(`{"f:b": {}, "f:a<": {}}`),
	}
}

func TestApplyGivesTheValueOfTheRealTrip(t *testing.T) {
	for trip := range roundtrip.Count {
		for name, object := range cases() {
			want := actually(t, trip, new(cases()[name]))
			if trip.IsNoOp(&object) {
				t.Errorf("trip %d keeps %s", trip, name)
			}
			if d := objecttest.Diff(object, cases()[name]); d != "" {
				t.Errorf("trip %d, %s: IsNoOp has changed %s", trip, name, d)
			}
			if !trip.Apply(&object) {
				t.Errorf("trip %d does not support %s", trip, name)
			} else if d := objecttest.Diff(&object, want); d != "" {
				t.Errorf("trip %d, %s: %s", trip, name, d)
			} else if !trip.IsNoOp(&object) {
				t.Errorf("trip %d would change %s again", trip, name)
			}
		}
	}
}

func TestUnsupportedObjects(t *testing.T) {
	custom := func(value any) runtime.Object {
		return &unstructured.Unstructured{Object: map[string]any{"spec": []any{value}}}
	}
	for _, test := range []struct {
		name     string
		object   func() runtime.Object
		onlyJSON bool
	}{
		{"a pointer to a nil list", func() runtime.Object { return &gadget{Pointer: new([]string)} }, false},
		{"a pointer to the zero time", func() runtime.Object { return &gadget{Time: &metav1.Time{}} }, false},
		{"a time beyond RFC 3339", func() runtime.Object { return &gadget{Time: new(metav1.Unix(1e15, 0))} }, false},
		{"a struct that becomes zero", func() runtime.Object { return &gadget{Zero: part{Names: []string{}}} }, false},
		{"a quantity that changes twice", func() runtime.Object {
			return &gadget{Limits: corev1.ResourceList{"a": resource.MustParse("1.953125Ki")}}
		}, false},
		{"NaN", func() runtime.Object { return &gadget{Ratio: math.NaN()} }, false},
		{"raw JSON", func() runtime.Object { return &gadget{Raw: runtime.RawExtension{Raw: []byte(`{}`)}} }, false},
		{"managed fields that are null", func() runtime.Object { return new(withFields(`null`)) }, false},
		{"invalid UTF-8", func() runtime.Object { return &gadget{Kept: []string{"\xff"}} }, true},
		{"invalid UTF-8 in a key", func() runtime.Object { return &gadget{Parts: map[string]part{"\xff": {}}} }, true},
		{"a whole float in a custom resource", func() runtime.Object { return custom(2.0) }, true},
		{"a nil map in a custom resource", func() runtime.Object { return custom(map[string]any(nil)) }, true},
	} {
		for trip := range roundtrip.Count {
			if got, want := trip.Apply(test.object()), test.onlyJSON && trip != roundtrip.JSON; got != want {
				t.Errorf("trip %d supports %s: %t", trip, test.name, got)
			}
		}
	}
}

type box[T any] struct {
	metav1.TypeMeta `json:",inline"`
	Value           T `json:"value"`
}

func (*box[T]) DeepCopyObject() runtime.Object { panic("round trips do not copy") }

func boxed[T any](value T) runtime.Object { return &box[T]{Value: value} }

// Aggregated servers can have any Go type. Where the real trip fails or panics for one, Apply must not support it.
func TestUnusualTypesAreUnsupportedOrExact(t *testing.T) {
	type tree map[string]tree
	type embedding struct{ corev1.LocalObjectReference }
	type inlining struct {
		Named part `json:",inline"`
	}
	type hiding struct{ hidden int }
	for _, object := range []runtime.Object{
		boxed(json.Number("")), boxed(json.Number("x")), boxed(map[bool]string(nil)), boxed(uint64(1)), boxed(uint32(1)), boxed(new(new(1))),
		boxed(tree{"a": {"b": {}}}), boxed(embedding{corev1.LocalObjectReference{Name: "a"}}), boxed(inlining{part{Names: []string{"a"}}}),
		boxed(hiding{hidden: 0}), boxed(float32(0.1)), boxed([]struct{}{{}}),
	} {
		for trip := range roundtrip.Count {
			if !trip.Apply(object) {
				continue
			}
			if d := objecttest.Diff(object, actually(t, trip, object)); d != "" {
				t.Errorf("trip %d, %T: %s", trip, object, d)
			}
		}
	}
}

// The defaults of a Job without labels give it the map of its template.
func TestTripsDoNotKeepSharedMaps(t *testing.T) {
	shared := map[string]string{"a": "b"}
	for trip := range roundtrip.Count {
		if trip.IsNoOp(&gadget{Metadata: metav1.ObjectMeta{Labels: shared, Annotations: shared}}) {
			t.Errorf("trip %d keeps them", trip)
		}
	}
}
