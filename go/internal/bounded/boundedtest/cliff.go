// Package boundedtest checks that a cache degrades gradually.
package boundedtest

import "testing"

// CheckNoCliff loops over keys of an empty cache that has room for about capacity of them. use looks a key up, adds it if it is
// missing, and reports whether it was a hit.
//
// Half of the capacity must always hit. Twice the capacity must hit for at least a tenth, where random eviction gives a fifth,
// and for at most 60 %, which shows that the cache is bounded.
func CheckNoCliff(t *testing.T, capacity int, use func(key int) (hit bool)) {
	t.Helper()
	hits := func(keys, rounds int) (count int) {
		for i := range keys * rounds {
			if use(i % keys) {
				count++
			}
		}
		return count
	}
	few := capacity / 2
	hits(few, 1)
	if got := hits(few, 1); got != few {
		t.Errorf("%d hits for %d keys that fit", got, few)
	}
	many := 2 * capacity
	hits(many, 2)
	// With 2,000 uses, chance changes the rate by about one percentage point.
	rounds := 1 + 2000/many
	if got, uses := hits(many, rounds), many*rounds; got < uses/10 || got > uses*6/10 {
		t.Errorf("%d hits in %d uses of %d keys, with room for %d", got, uses, many, capacity)
	}
}
