package apiserver

import (
	"sync"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/structured-merge-diff/v6/typed"
)

func TestConcurrentServersGetOneSchemaForAKind(t *testing.T) {
	lease := &coordinationv1.Lease{}
	lease.SetGroupVersionKind(coordinationv1.SchemeGroupVersion.WithKind("Lease"))
	for range 20 {
		converters.Delete(lease.GroupVersionKind())
		values := make([]*typed.TypedValue, 8)
		var group sync.WaitGroup
		for i := range values {
			group.Go(func() { values[i], _ = typeConverter{}.ObjectToTyped(lease) })
		}
		group.Wait()
		for _, value := range values {
			if _, err := values[0].Compare(value); err != nil {
				t.Fatal(err)
			}
		}
	}
}
