//go:build cgo && (linux || celgate_pkgconfig)

package cabi

import "testing"

// What the core holds counts as in use, and no longer once it is freed. Memory of earlier tests may be freed meanwhile, so
// only the end is compared.
func TestInUse(t *testing.T) {
	if InUse() == 0 {
		t.Skip("this C library does not say what is in use")
	}
	var plans []*Plan
	for range 100 {
		plans = append(plans, newPlan(t))
	}
	held := InUse()
	for _, plan := range plans {
		Retire(plan)
	}
	if after := InUse(); after+100_000 > held {
		t.Errorf("%d bytes are in use with 100 plans, %d without them", held, after)
	}
}
