// Package lrucache keeps the latest results of pure functions in a bounded amount of memory.
package lrucache

import (
	"crypto/sha256"
	"sync"

	"k8s.io/utils/lru"
)

// Cache has results by the digests of their inputs. It is safe for concurrent use.
type Cache[Result any] struct {
	lock    sync.Mutex
	entries *lru.Cache
	// limit and used are in bytes.
	limit, used int
}

type entry[Result any] struct {
	result Result
	size   int
}

// overhead is roughly the memory of an empty entry.
const overhead = 256

// New returns a cache for up to limit bytes.
func New[Result any](limit int) *Cache[Result] {
	c := &Cache[Result]{limit: limit}
	c.entries = lru.NewWithEvictionFunc(0, func(_ lru.Key, removed any) { c.used -= removed.(entry[Result]).size })
	return c
}

// Get returns the result for an input. The caller must not change it.
func (c *Cache[Result]) Get(input []byte) (Result, bool) {
	found, _ := c.entries.Get(sha256.Sum256(input))
	e, ok := found.(entry[Result])
	return e.result, ok
}

// Add keeps a result that takes about size bytes, unless it would displace most others.
func (c *Cache[Result]) Add(input []byte, result Result, size int) {
	size += overhead
	if size > c.limit/2 {
		return
	}
	key := sha256.Sum256(input)
	c.lock.Lock()
	defer c.lock.Unlock()
	c.entries.Remove(key)
	c.entries.Add(key, entry[Result]{result, size})
	c.used += size
	for c.used > c.limit {
		c.entries.RemoveOldest()
	}
}
