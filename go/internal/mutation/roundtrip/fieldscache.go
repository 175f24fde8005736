package roundtrip

import (
	"hash/maphash"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/internal/bounded"
)

// fieldsCache has the results of normalizeFields. Texts repeat: they have no values, so the Pods of a workload have the same, an
// update keeps those of other managers, and the second pass sees those of the first.
var fieldsCache = bounded.Cache[normalizedFields]{Limit: 8 << 20}

var fieldsSeed = maphash.MakeSeed()

// maxCachedFields bounds the bytes of an entry's two texts, so that one object cannot evict all others. A Pod's fields have a
// few KiB.
const maxCachedFields = 256 << 10

type normalizedFields struct {
	trip                  Trip
	original, replacement string
}

// cachedNormalizeFields is normalizeFields with a cache.
func (t Trip) cachedNormalizeFields(fields *metav1.FieldsV1) (replacement string, supported bool) {
	raw := fields.GetRawBytes()
	hash := maphash.Bytes(fieldsSeed, raw) + uint64(t)
	hasKey := func(known *normalizedFields) bool { return known.trip == t && known.original == string(raw) }
	if known := fieldsCache.Find(hash, hasKey); known != nil {
		return known.replacement, true
	}
	replacement, supported = t.normalizeFields(fields)
	if bytes := len(raw) + len(replacement); supported && bytes <= maxCachedFields {
		fieldsCache.Add(hash, hasKey, normalizedFields{t, string(raw), replacement}, bytes)
	}
	return replacement, supported
}
