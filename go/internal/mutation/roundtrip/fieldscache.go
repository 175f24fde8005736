package roundtrip

import (
	"hash/maphash"
	"sync/atomic"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// fieldsCache has the results of normalizeFields by the hash of the text. Texts repeat: they have no values, so the Pods of a
// workload have the same, an update keeps those of other managers, and the second pass sees those of the first.
var fieldsCache [Count][256]atomic.Pointer[normalizedFields]

var fieldsSeed = maphash.MakeSeed()

// maxCachedFields bounds the bytes of an entry's two texts, and so the cache to 8 MiB. A Pod's fields have a few KiB.
const maxCachedFields = 16 << 10

type normalizedFields struct {
	original, replacement string
}

// cachedNormalizeFields is normalizeFields with a cache.
func (t Trip) cachedNormalizeFields(fields *metav1.FieldsV1) (replacement string, supported bool) {
	raw := fields.GetRawBytes()
	place := &fieldsCache[t][maphash.Bytes(fieldsSeed, raw)%uint64(len(fieldsCache[t]))]
	if known := place.Load(); known != nil && known.original == string(raw) {
		return known.replacement, true
	}
	replacement, supported = t.normalizeFields(fields)
	if supported && len(raw)+len(replacement) <= maxCachedFields {
		place.Store(&normalizedFields{string(raw), replacement})
	}
	return replacement, supported
}
