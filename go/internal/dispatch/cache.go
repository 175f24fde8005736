package dispatch

import (
	"runtime"
	"sync"

	"github.com/celgate/celgate/go/internal/bounded"
)

// maxPlanBytes bounds a snapshot's cache of plans. An API server has a few keys for each resource that it serves, so it takes
// hundreds of policies that match every resource, or clients that keep inventing resources, to reach it.
const maxPlanBytes = 256 << 20

// keyBytes is the memory of an entry with an empty plan, without the key's texts.
const keyBytes = 1 << 10

// Sized is a plan that can estimate its memory.
type Sized interface{ Bytes() int }

// Cache has plans by key. The garbage collector frees evicted plans, as requests and later snapshots may still use them.
type Cache[P Sized] struct {
	entries bounded.Cache[Entry[P]]
	// lock keeps concurrent requests from making the same plan.
	lock sync.Mutex
	// uncollected estimates the bytes of the cached plans and of the evicted ones that may not be freed yet.
	uncollected int
}

// Entry is a plan with its key.
type Entry[P Sized] struct {
	Key  Key
	Plan P
}

// Find returns the plan of a key, if there is one.
func (c *Cache[P]) Find(key *Key) (plan P, found bool) {
	if entry := c.entries.Find(uint64(key.hash()), func(e *Entry[P]) bool { return e.Key == *key }); entry != nil {
		return entry.Plan, true
	}
	return plan, false
}

// Add makes the plan of a key, unless another request has done so.
func (c *Cache[P]) Add(key *Key, create func() (P, error)) (P, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if plan, found := c.Find(key); found {
		return plan, nil
	}
	plan, err := create()
	if err == nil {
		c.Set(key, plan)
	}
	return plan, err
}

// Set adds a plan. Calls must not be concurrent: Add holds the lock, and a new cache has no other users.
func (c *Cache[P]) Set(key *Key, plan P) {
	c.entries.Limit = maxPlanBytes
	// A plan that is not kept would be made again for each request.
	bytes := min(keyBytes+key.textBytes()+plan.Bytes(), maxPlanBytes/2)
	c.entries.Add(uint64(key.hash()), func(e *Entry[P]) bool { return e.Key == *key }, Entry[P]{*key, plan}, bytes)
	// The garbage collector does not see the core's memory, and might not run for minutes.
	c.uncollected += bytes
	if c.uncollected > 2*maxPlanBytes {
		c.uncollected = maxPlanBytes
		go runtime.GC()
	}
}

// Entries returns all plans.
func (c *Cache[P]) Entries() (all []Entry[P]) {
	for entry := range c.entries.All() {
		all = append(all, *entry)
	}
	return all
}
