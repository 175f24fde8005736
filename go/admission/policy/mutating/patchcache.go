package mutating

import (
	"hash/maphash"
	"strings"
	"sync/atomic"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/internal/bounded"
)

// patchCache holds patches that a mutation has evaluated to. Most expressions produce few different ones: they differ in the
// number of containers, for instance.
type patchCache struct {
	patchType v1.PatchType
	patches   bounded.Cache[preparedPatch]
	// latest is the last patch that was prepared. It may exceed the limit by itself, and be the only one that the mutation produces.
	latest atomic.Pointer[preparedPatch]
}

// maxPatchBytes bounds the cache of one mutation.
const maxPatchBytes = 2 << 20

var patchSeed = maphash.MakeSeed()

// prepare is preparePatch with a cache.
func (c *patchCache) prepare(text string, o *object) *preparedPatch {
	if text != "[]" {
		return c.findOrAdd(text, o)
	}
	// Policies often have a mutation for each kind, and all but one are empty. Their caches are seldom in the CPU cache.
	if o.emptyPatch == nil {
		o.emptyPatch = c.findOrAdd(text, o)
	}
	return o.emptyPatch
}

func (c *patchCache) findOrAdd(text string, o *object) *preparedPatch {
	hash := maphash.String(patchSeed, text)
	hasKey := func(known *preparedPatch) bool { return known.isFor(text, o) }
	if known := c.patches.Find(hash, hasKey); known != nil {
		return known
	}
	latest := c.latest.Load()
	if latest != nil && latest.isFor(text, o) {
		return latest
	}
	// Such patches would keep a replaced schema alive, which their size does not include.
	if latest != nil && (latest.converter != o.converter || latest.kind != o.VersionedKind) {
		c.patches.DeleteFunc(func(known *preparedPatch) bool {
			return known.converter != o.converter && known.kind == o.VersionedKind
		})
	}
	prepared := preparePatch(c.patchType, text, o)
	if cached := c.patches.Add(hash, hasKey, *prepared, preparedBytes(text)); cached != nil {
		prepared = cached
	}
	c.latest.Store(prepared)
	return prepared
}

func (p *preparedPatch) isFor(text string, o *object) bool {
	return p.text == text && p.converter == o.converter && p.kind == o.VersionedKind
}

// preparedBytes estimates the memory of a prepared patch. An object in the text becomes two maps and a Go value, a token of a
// path becomes a step, and any other value two interfaces.
func preparedBytes(text string) int {
	return 512 + 5*len(text) + 1024*strings.Count(text, "{") + 128*strings.Count(text, "/") + 96*strings.Count(text, ",")
}
