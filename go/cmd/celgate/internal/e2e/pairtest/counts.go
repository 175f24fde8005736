package pairtest

import (
	"maps"
	"slices"
	"testing"
)

// LogSums adds up and logs what the cases of a test have counted.
func LogSums(t *testing.T, all []map[string]int) map[string]int {
	sums := map[string]int{}
	for _, counts := range all {
		for what, count := range counts {
			sums[what] += count
		}
	}
	for _, what := range slices.Sorted(maps.Keys(sums)) {
		t.Logf("%8d %s", sums[what], what)
	}
	return sums
}
