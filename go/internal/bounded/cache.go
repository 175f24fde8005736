// Package bounded has the cache that the plugins use wherever requests or the cluster decide how many keys there are.
package bounded

import (
	"iter"
	"math/rand/v2"
	"sync"
	"sync/atomic"
)

// Cache holds immutable values up to a limit of bytes. Readers take no lock, write no memory and allocate nothing. So the cache
// does not know which values are in use, and evicts random ones. Unlike evicting the oldest, that keeps a fifth of the hits when
// a loop goes through twice as many values as fit.
//
// Callers hash their keys and keep them in the values, so that looking one up needs no copy of it.
type Cache[V any] struct {
	// Limit is in bytes. It must be set before the first Add.
	Limit int

	// buckets has a power of two of lists.
	buckets atomic.Pointer[[]atomic.Pointer[link[V]]]

	// lock guards the fields below, and changes of the buckets.
	lock    sync.Mutex
	entries []*entry[V]
	bytes   int
}

type entry[V any] struct {
	value V
	hash  uint64
	bytes int
	// position is the index in Cache.entries.
	position int
}

// link is a node of a bucket's list. Lists are immutable.
type link[V any] struct {
	*entry[V]
	next *link[V]
}

// overhead is the most that the cache itself needs for an entry, in bytes.
const overhead = 96

// Find returns a value with this hash for which hasKey is true, or nil.
func (c *Cache[V]) Find(hash uint64, hasKey func(*V) bool) *V {
	if found := c.find(hash, hasKey); found != nil {
		return &found.value
	}
	return nil
}

func (c *Cache[V]) find(hash uint64, hasKey func(*V) bool) *entry[V] {
	buckets := c.buckets.Load()
	if buckets == nil {
		return nil
	}
	for l := bucketOf(*buckets, hash).Load(); l != nil; l = l.next {
		if l.hash == hash && hasKey(&l.value) {
			return l.entry
		}
	}
	return nil
}

// Add adds a value that keeps about this many bytes alive. It replaces the value that Find returns for hash and hasKey, and
// evicts as few others as it must. It returns the cached value, or nil if that alone exceeds the limit.
func (c *Cache[V]) Add(hash uint64, hasKey func(*V) bool, value V, bytes int) *V {
	c.lock.Lock()
	defer c.lock.Unlock()
	if replaced := c.find(hash, hasKey); replaced != nil {
		c.remove(replaced)
	}
	bytes += overhead
	if bytes > c.Limit {
		return nil
	}
	for c.bytes+bytes > c.Limit {
		c.remove(c.entries[rand.N(len(c.entries))])
	}
	added := &entry[V]{value: value, hash: hash, bytes: bytes, position: len(c.entries)}
	c.entries = append(c.entries, added)
	c.bytes += bytes
	if buckets := c.buckets.Load(); buckets != nil && len(*buckets) >= 2*len(c.entries) {
		prepend(*buckets, added)
	} else {
		c.grow()
	}
	return &added.value
}

// DeleteFunc removes the values for which isStale is true.
func (c *Cache[V]) DeleteFunc(isStale func(*V) bool) {
	c.lock.Lock()
	defer c.lock.Unlock()
	for i := len(c.entries) - 1; i >= 0; i-- {
		if isStale(&c.entries[i].value) {
			c.remove(c.entries[i])
		}
	}
}

// All yields the values. It may leave out those that are added or removed meanwhile.
func (c *Cache[V]) All() iter.Seq[*V] {
	return func(yield func(*V) bool) {
		buckets := c.buckets.Load()
		if buckets == nil {
			return
		}
		for i := range *buckets {
			for l := (*buckets)[i].Load(); l != nil; l = l.next {
				if !yield(&l.value) {
					return
				}
			}
		}
	}
}

// grow replaces the buckets by enough for all entries.
func (c *Cache[V]) grow() {
	count := 2
	for count < 2*len(c.entries) {
		count *= 2
	}
	buckets := make([]atomic.Pointer[link[V]], count)
	for _, e := range c.entries {
		prepend(buckets, e)
	}
	c.buckets.Store(&buckets)
}

func (c *Cache[V]) remove(removed *entry[V]) {
	bucket := bucketOf(*c.buckets.Load(), removed.hash)
	var rest *link[V]
	for l := bucket.Load(); l != nil; l = l.next {
		if l.entry != removed {
			rest = &link[V]{l.entry, rest}
		}
	}
	bucket.Store(rest)

	last := len(c.entries) - 1
	c.entries[last].position = removed.position
	c.entries[removed.position] = c.entries[last]
	c.entries[last] = nil
	c.entries = c.entries[:last]
	c.bytes -= removed.bytes
}

func prepend[V any](buckets []atomic.Pointer[link[V]], e *entry[V]) {
	bucket := bucketOf(buckets, e.hash)
	bucket.Store(&link[V]{e, bucket.Load()})
}

func bucketOf[V any](buckets []atomic.Pointer[link[V]], hash uint64) *atomic.Pointer[link[V]] {
	return &buckets[hash&uint64(len(buckets)-1)]
}
