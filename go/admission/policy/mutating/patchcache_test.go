package mutating

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/internal/bounded/boundedtest"
)

func newPatchCache(patchType v1.PatchType) *patchCache {
	policy := &Policy{Spec: v1.MutatingAdmissionPolicySpec{Mutations: []v1.Mutation{{PatchType: patchType}}}}
	return &newEvaluator(policy).(*evaluator).patches[0]
}

func hostnamePatch(length, number int) string {
	return fmt.Sprintf(`{"spec":{"hostname":"%0*d"}}`, length, number)
}

func TestPatchCacheHasNoCliff(t *testing.T) {
	o, _ := newModeComparison(t, smallPod(t)).apply(nil, nil)
	cache := newPatchCache(v1.PatchTypeApplyConfiguration)
	last := map[int]*preparedPatch{}
	boundedtest.CheckNoCliff(t, maxPatchBytes/preparedBytes(hostnamePatch(1000, 0)), func(key int) bool {
		before := last[key]
		last[key] = cache.prepare(hostnamePatch(1000, key), o)
		return last[key] == before
	})
}

func TestOversizedPatchIsCachedBesideTheOthers(t *testing.T) {
	o, _ := newModeComparison(t, smallPod(t)).apply(nil, nil)
	cache := newPatchCache(v1.PatchTypeApplyConfiguration)
	small, large := hostnamePatch(1, 0), hostnamePatch(maxPatchBytes/4, 0)
	first, second := cache.prepare(small, o), cache.prepare(large, o)
	if cache.prepare(small, o) != first || cache.prepare(large, o) != second {
		t.Error("a patch is prepared again")
	}
}

func TestPatchCacheDropsReplacedSchemas(t *testing.T) {
	cache := newPatchCache(v1.PatchTypeApplyConfiguration)
	for number := range 2 {
		o, _ := newModeComparison(t, smallCustomResource(t)).apply(nil, nil)
		cache.prepare(hostnamePatch(1, number), o)
	}
	if cached := slices.Collect(cache.patches.All()); len(cached) != 1 {
		t.Errorf("%d patches are cached", len(cached))
	}
}

func TestPreparedBytesCoverTheMemoryOfPatches(t *testing.T) {
	o, _ := newModeComparison(t, smallPod(t)).apply(nil, nil)
	list := func(element string) string { return "[" + strings.Repeat(element+",", 19) + element + "]" }
	heap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.GC() // empties the pools
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	for _, text := range []string{
		hostnamePatch(5000, 0),
		`{"spec":{"containers":[{"name":"a","securityContext":{"seccompProfile":{"type":"A"}}}]}}`,
		`{"spec":{"containers":[{"name":"a","env":[{"name":"a"},{"name":"b"},{"name":"c"}]},{"name":"b"},{"name":"c"}]}}`,
		list(`{"op":"add","path":"/spec/containers/0/env/-","value":{"name":"a","value":"b"}}`),
		`[{"op":"add","path":"/spec/containers","value":` + list(`{"name":"a"}`) + `}]`,
		`[{"op":"add","path":"/spec/containers/0/args","value":` + list(`"a"`) + `}]`,
	} {
		patchType := v1.PatchTypeApplyConfiguration
		if text[0] == '[' {
			patchType = v1.PatchTypeJSONPatch
		}
		preparePatch(patchType, text, o) // caches the kind
		patches := make([]*preparedPatch, 500)
		before := heap()
		for i := range patches {
			patches[i] = preparePatch(patchType, text, o)
		}
		// The tolerance is for the goroutines that other tests have left.
		if bytes, estimate := (heap()-before)/len(patches), preparedBytes(text); bytes > estimate*3/2 {
			t.Errorf("%.60s takes %d bytes, estimated as %d", text, bytes, estimate)
		}
		if patches[0].change == nil {
			t.Errorf("%.60s is not compiled", text)
		}
	}
}
