package dispatch

import (
	"slices"
	"sync"
	"sync/atomic"
)

// maxPlans bounds a snapshot's cache of plans. An API server has a few keys for each resource that it serves, so only
// clients that keep inventing resources reach it. The cache then starts again.
const maxPlans = 8192

// Cache has plans by key. Readers take no lock; a writer replaces the table. It is not a Go map: hashing all texts of a
// key would be most of the time of a request that nothing matches.
type Cache[P any] struct {
	table atomic.Pointer[planTable[P]]
	lock  sync.Mutex
}

// planTable is immutable.
type planTable[P any] struct {
	// buckets are a power of two.
	buckets [][]Entry[P]
	size    int
}

// Entry is a plan with its key.
type Entry[P any] struct {
	hash uint32
	Key  Key
	Plan *P
}

// Find returns the plan of a key, nil if there is none yet.
func (c *Cache[P]) Find(key *Key) *P {
	table := c.table.Load()
	if table == nil {
		return nil
	}
	hash := key.hash()
	bucket := table.buckets[hash&uint32(len(table.buckets)-1)]
	for i := range bucket {
		if entry := &bucket[i]; entry.hash == hash && entry.Key == *key {
			return entry.Plan
		}
	}
	return nil
}

// Add makes the plan of a key, unless another request has done so.
func (c *Cache[P]) Add(key *Key, create func() (*P, error)) (*P, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if found := c.Find(key); found != nil {
		return found, nil
	}
	plan, err := create()
	if err != nil {
		return nil, err
	}
	c.table.Store(c.table.Load().with(Entry[P]{hash: key.hash(), Key: *key, Plan: plan}))
	return plan, nil
}

// Entries are all plans.
func (c *Cache[P]) Entries() []Entry[P] {
	if table := c.table.Load(); table != nil {
		return slices.Concat(table.buckets...)
	}
	return nil
}

// Set replaces all entries by those of another cache.
func (c *Cache[P]) Set(entries []Entry[P]) { c.table.Store(newPlanTable(entries)) }

// with returns a table with one more entry.
func (t *planTable[P]) with(added Entry[P]) *planTable[P] {
	if t == nil || t.size >= maxPlans {
		return newPlanTable([]Entry[P]{added})
	}
	if len(t.buckets) < 2*(t.size+1) {
		return newPlanTable(append(slices.Concat(t.buckets...), added))
	}
	next := &planTable[P]{buckets: slices.Clone(t.buckets), size: t.size + 1}
	at := added.hash & uint32(len(t.buckets)-1)
	next.buckets[at] = append(slices.Clip(t.buckets[at]), added)
	return next
}

func newPlanTable[P any](entries []Entry[P]) *planTable[P] {
	buckets := 16
	for buckets < 2*len(entries) {
		buckets *= 2
	}
	next := &planTable[P]{buckets: make([][]Entry[P], buckets), size: len(entries)}
	for _, entry := range entries {
		at := entry.hash & uint32(buckets-1)
		next.buckets[at] = append(next.buckets[at], entry)
	}
	return next
}
