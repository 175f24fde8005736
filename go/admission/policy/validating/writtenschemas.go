package validating

import (
	"bytes"
	"encoding/json"
	"hash/maphash"
	"sync"

	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/celgate/celgate/go/internal/bounded"
)

// writtenSchemas caches the JSON of schemas. Encoding a Pod's schema takes longer than checking its policies, and
// policies that change together often match the same kinds. The zero value is empty.
type writtenSchemas struct {
	// lock keeps concurrent checks from encoding the same schema.
	lock  sync.Mutex
	cache bounded.Cache[writtenSchema]
}

const (
	// maxSchemaBytes has room for the kinds of a few policies.
	maxSchemaBytes = 32 << 20
	// propertyBytes is the memory of a spec.Schema. An entry keeps one alive for about each object in its JSON.
	propertyBytes = 600
)

var schemaSeed = maphash.MakeSeed()

type writtenSchema struct {
	schema *spec.Schema
	json   json.RawMessage
}

// json returns the JSON of a schema, which must not change.
func (w *writtenSchemas) json(schema *spec.Schema) (json.RawMessage, error) {
	w.lock.Lock()
	defer w.lock.Unlock()
	hash := maphash.Comparable(schemaSeed, schema)
	hasKey := func(known *writtenSchema) bool { return known.schema == schema }
	if known := w.cache.Find(hash, hasKey); known != nil {
		return known.json, nil
	}
	text, err := json.Marshal(schema)
	if err != nil {
		return nil, err
	}
	w.cache.Limit = maxSchemaBytes
	w.cache.Add(hash, hasKey, writtenSchema{schema, text}, len(text)+propertyBytes*bytes.Count(text, []byte("{")))
	return text, nil
}
