package applyconfiguration

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/celgate/celgate/go/internal/bounded/boundedtest"
)

func TestCacheOfKindsHasNoCliff(t *testing.T) {
	const capacity = 100
	var names []any
	for key := range 2 * capacity {
		names = append(names, map[string]any{"group": "example.com", "version": "v1", "kind": fmt.Sprint("Kind", key)})
	}
	large := (&spec.Schema{}).Typed("object", "")
	large.AddExtension("x-kubernetes-group-version-kind", names)
	large.SetProperty("apiVersion", *spec.StringProperty()).SetProperty("kind", *spec.StringProperty())
	for i := range kinds.Limit / capacity / fieldBytes {
		large.SetProperty(fmt.Sprint("field", i), *spec.StringProperty())
	}
	converter, err := managedfields.NewTypeConverter(map[string]*spec.Schema{"Large": large}, false)
	if err != nil {
		t.Fatal(err)
	}
	kinds.DeleteFunc(func(*cachedKind) bool { return true })
	last := map[int]*kind{}
	boundedtest.CheckNoCliff(t, capacity, func(key int) bool {
		before := last[key]
		last[key] = kindOf(converter, &unstructured.Unstructured{Object: map[string]any{"apiVersion": "example.com/v1", "kind": fmt.Sprint("Kind", key)}})
		return last[key] == before
	})
}
