package mutating

import (
	"fmt"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
)

func TestPatchCacheKeepsWhatFitsItsBound(t *testing.T) {
	o, _ := newModeComparison(t, smallPod(t)).apply(nil, nil)
	cache := &patchCache{patchType: v1.PatchTypeApplyConfiguration}
	prepare := func(size, number int) *preparedPatch {
		return cache.prepare(fmt.Sprintf(`{"spec":{"hostname":"%0*d"}}`, size, number), o)
	}
	first := prepare(2000, 0)
	prepare(2000, 1)
	if prepare(2000, 0) != first {
		t.Error("the second patch has replaced the first")
	}
	for number := range 200 {
		size := 10 << (number % 14)
		newest := prepare(size, number)
		if prepare(size, number) != newest {
			t.Fatalf("the newest patch, of %d bytes, is not cached", size)
		}
		total := 0
		for i := range cache.places {
			if known := cache.places[i].Load(); known != nil && known != newest {
				total += len(known.text)
			}
		}
		if total > maxCachedBytes {
			t.Fatalf("the cache has %d bytes of older patches", total)
		}
	}
}
