package mutating

import (
	"hash/maphash"
	"math/rand/v2"
	"sync/atomic"

	v1 "k8s.io/api/admissionregistration/v1"
)

// patchCache holds patches that a mutation has evaluated to, by their hashes. Most expressions produce few different ones: they
// differ in the number of containers, for instance.
type patchCache struct {
	// places are divided into sets, which the hash selects. In a full set, a new patch replaces a random one.
	places    [cacheSets * setSize]atomic.Pointer[preparedPatch]
	patchType v1.PatchType
}

const (
	cacheSets = 8
	setSize   = 4
	// maxCachedBytes bounds the texts of a cache's patches, not counting the newest.
	maxCachedBytes = 31 << 10
)

var patchSeed = maphash.MakeSeed()

// prepare is preparePatch with a cache.
func (c *patchCache) prepare(text string, o *object) *preparedPatch {
	set := c.places[maphash.String(patchSeed, text)%cacheSets*setSize:][:setSize]
	var place *atomic.Pointer[preparedPatch]
	for i := range set {
		known := set[i].Load()
		if known == nil {
			place = &set[i]
		} else if known.text == text && known.kind == o.VersionedKind && known.converter == o.converter {
			return known
		}
	}
	if place == nil {
		place = &set[rand.N(setSize)]
	}
	prepared := preparePatch(c.patchType, text, o)
	place.Store(prepared)
	c.evict(prepared)
	return prepared
}

// evict removes random patches that exceed maxCachedBytes.
func (c *patchCache) evict(newest *preparedPatch) {
	room := maxCachedBytes
	start := rand.N(len(c.places))
	for i := range len(c.places) {
		place := &c.places[(start+i)%len(c.places)]
		switch known := place.Load(); {
		case known == nil || known == newest:
		case len(known.text) > room:
			place.CompareAndSwap(known, nil)
		default:
			room -= len(known.text)
		}
	}
}
