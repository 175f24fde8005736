package dispatch

import (
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/bounded/boundedtest"
)

func cacheKey(i int) *Key {
	return &Key{Resource: schema.GroupVersionResource{Version: "v1", Resource: fmt.Sprintf("r%ds", i)}, Operation: admission.Create}
}

func TestPlanCache(t *testing.T) {
	var cache Cache[*Plan]
	find := func(key *Key) *Plan {
		plan, _ := cache.Find(key)
		return plan
	}
	if find(cacheKey(0)) != nil {
		t.Error("an empty cache has a plan")
	}
	if _, err := cache.Add(cacheKey(0), func() (*Plan, error) { return nil, errors.New("x") }); err == nil || find(cacheKey(0)) != nil {
		t.Error("a plan that could not be made is there")
	}
	const keys = 1000
	plans := make([]*Plan, keys)
	for i := range plans {
		plans[i] = &Plan{}
		for range 2 { // the second is a request that was late
			if got, err := cache.Add(cacheKey(i), func() (*Plan, error) { return plans[i], nil }); err != nil || got != plans[i] {
				t.Fatalf("%d: %v", i, err)
			}
		}
	}
	for i := range plans {
		if find(cacheKey(i)) != plans[i] {
			t.Fatalf("%d is lost", i)
		}
	}
	other := *cacheKey(3)
	other.Kind.Version = "v2" // no part of the hash
	if find(&other) != nil {
		t.Error("keys that differ are taken for one another")
	}
}

func TestPlanCacheHasNoCliff(t *testing.T) {
	const capacity = 500
	var cache Cache[*Plan]
	boundedtest.CheckNoCliff(t, capacity, func(key int) bool {
		hit := true
		if _, err := cache.Add(cacheKey(key), func() (*Plan, error) {
			hit = false
			return &Plan{bytes: maxPlanBytes / capacity}, nil
		}); err != nil {
			t.Fatal(err)
		}
		return hit
	})
}

func TestEvictedPlansAreCollected(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	var cache Cache[*Plan]
	collected := make(chan int, 10)
	for i := range cap(collected) {
		plan := &Plan{bytes: maxPlanBytes / 4}
		runtime.AddCleanup(plan, func(i int) { collected <- i }, i)
		cache.Set(cacheKey(i), plan)
	}
	select {
	case <-collected:
	case <-time.After(2 * time.Minute):
		t.Error("no evicted plan was collected")
	}
	runtime.KeepAlive(&cache)
}

func TestAPlanAboveTheLimitIsKept(t *testing.T) {
	var cache Cache[*Plan]
	cache.Set(cacheKey(0), &Plan{bytes: 2 * maxPlanBytes})
	if _, found := cache.Find(cacheKey(0)); !found {
		t.Error("the plan is not in the cache")
	}
}
