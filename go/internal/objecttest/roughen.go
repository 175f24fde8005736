package objecttest

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

// quantities are mostly not canonical. The text of the last one changes in two round trips.
var quantities = []string{"1000m", "0.5", "1.5Gi", "1024Mi", "1e3", "1.500", "0.0001", "0Ki", "123456789012345678901234567890", "1", "1.953125Ki"}

// Roughen gives an object what a client can send and a round trip changes: empty lists and maps, times with fractions of
// seconds or another location, quantities that are not canonical, and rarely invalid UTF-8. intn returns a number below n.
func Roughen(intn func(n int) int, object runtime.Object) {
	if _, custom := object.(runtime.Unstructured); !custom {
		roughener(intn).value(reflect.ValueOf(object).Elem())
	}
}

type roughener func(n int) int

func (intn roughener) oneIn(n int) bool { return intn(n) == 0 }

func (intn roughener) value(v reflect.Value) {
	switch value := v.Addr().Interface().(type) {
	case *metav1.TypeMeta:
		return
	case *metav1.Time:
		intn.time(&value.Time)
	case *metav1.MicroTime:
		intn.time(&value.Time)
	case *resource.Quantity:
		if intn.oneIn(3) {
			*value = resource.MustParse(quantities[intn(len(quantities))])
		}
	}
	if v.Kind() != reflect.Pointer && roundtrip.HasOwnJSON(v.Type()) {
		return
	}
	switch v.Kind() {
	case reflect.String:
		if intn.oneIn(3000) {
			v.SetString(v.String() + "\xff")
		}
	case reflect.Pointer:
		if !v.IsNil() {
			intn.value(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			intn.value(v.Field(i))
		}
	case reflect.Slice:
		if v.IsNil() && intn.oneIn(4) {
			v.Set(reflect.MakeSlice(v.Type(), 0, 0))
		}
		for i := range v.Len() {
			intn.value(v.Index(i))
		}
	case reflect.Map:
		if v.IsNil() && intn.oneIn(4) {
			v.Set(reflect.MakeMap(v.Type()))
		}
		for _, key := range sortedKeys(v) {
			entry := reflect.New(v.Type().Elem()).Elem()
			entry.Set(v.MapIndex(key))
			intn.value(entry)
			v.SetMapIndex(key, entry)
		}
	}
}

func (intn roughener) time(t *time.Time) {
	switch {
	case t.IsZero():
	case intn.oneIn(3):
		*t = t.Add(time.Duration(intn(1e9)))
	case intn.oneIn(3):
		*t = t.UTC()
	}
}

func sortedKeys(m reflect.Value) []reflect.Value {
	return slices.SortedFunc(slices.Values(m.MapKeys()), func(a, b reflect.Value) int { return cmp.Compare(a.String(), b.String()) })
}
