package bounded

import (
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/celgate/celgate/go/internal/bounded/boundedtest"
)

type item struct{ key, version, bytes int }

// hashOf gives three keys the same hash.
func hashOf(key int) uint64 { return uint64(key / 3) }

func hasKey(key int) func(*item) bool { return func(i *item) bool { return i.key == key } }

func find(c *Cache[item], key int) *item { return c.Find(hashOf(key), hasKey(key)) }

func add(c *Cache[item], i item) bool { return c.Add(hashOf(i.key), hasKey(i.key), i, i.bytes) != nil }

func TestCacheHasNoCliff(t *testing.T) {
	const capacity, bytes = 500, 100
	c := &Cache[item]{Limit: capacity * (bytes + overhead)}
	boundedtest.CheckNoCliff(t, capacity, func(key int) bool {
		return find(c, key) != nil || !add(c, item{key: key, bytes: bytes})
	})
}

func TestCacheKeepsTheNewestValuesWithinItsLimit(t *testing.T) {
	const largest = 1000
	c := &Cache[item]{Limit: 20 * largest}
	random := rand.New(rand.NewPCG(1, 2))
	versions := map[int]int{}
	before := 0
	for version := range 5000 {
		added := item{key: random.IntN(100), version: version, bytes: random.IntN(largest - overhead)}
		versions[added.key] = version
		if !add(c, added) || *find(c, added.key) != added {
			t.Fatalf("%v is not cached", added)
		}
		total := 0
		for cached := range c.All() {
			total += cached.bytes + overhead
			if cached.version != versions[cached.key] || find(c, cached.key) != cached {
				t.Fatalf("%v is cached, the newest version is %d", *cached, versions[cached.key])
			}
		}
		if total > c.Limit || total != c.bytes || total < before-largest {
			t.Fatalf("%d bytes after %d, counted as %d", total, before, c.bytes)
		}
		before = total
	}
}

func TestValueAboveTheLimitEvictsNothing(t *testing.T) {
	c := &Cache[item]{Limit: 1000}
	add(c, item{key: 1})
	if add(c, item{key: 2, bytes: c.Limit}) || find(c, 2) != nil || find(c, 1) == nil {
		t.Error("the large value has changed the cache")
	}
}

func TestDeleteFunc(t *testing.T) {
	c := &Cache[item]{Limit: 1 << 20}
	for key := range 100 {
		add(c, item{key: key})
	}
	c.DeleteFunc(func(i *item) bool { return i.key%4 != 0 })
	for key := range 100 {
		if isCached := find(c, key) != nil; isCached != (key%4 == 0) {
			t.Errorf("key %d is cached: %t", key, isCached)
		}
	}
}

func TestFindAllocatesNothing(t *testing.T) {
	c := &Cache[item]{Limit: 1000}
	add(c, item{key: 1})
	key := 1
	if allocations := testing.AllocsPerRun(10, func() { c.Find(hashOf(key), func(i *item) bool { return i.key == key }) }); allocations > 0 {
		t.Errorf("%v allocations", allocations)
	}
}

// A value stays visible while the buckets grow, and while its neighbours come and go.
func TestReadersSeeValuesThatStay(t *testing.T) {
	c := &Cache[item]{Limit: 1 << 30}
	add(c, item{key: 0})
	var group sync.WaitGroup
	for range 2 {
		group.Go(func() {
			for key := 1; key < 5000; key++ {
				add(c, item{key: key})
				add(c, item{key: 1 + key%2})
				if find(c, 0) == nil {
					t.Error("the first value is missing")
					return
				}
			}
		})
	}
	group.Wait()
}
