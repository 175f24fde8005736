package pairtest

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"strconv"
	"testing"
)

// Need skips a test unless some variables are set. The make target builds the programs that they name.
func Need(t *testing.T, target string, variables ...string) {
	for _, variable := range variables {
		if os.Getenv(variable) == "" {
			t.Skipf("skipped: %s is not set. `make %s` builds the programs and sets it", variable, target)
		}
	}
}

// Number returns the value of a variable, or a fallback.
func Number(t *testing.T, variable string, fallback int) int {
	n, err := strconv.Atoi(cmp.Or(os.Getenv(variable), strconv.Itoa(fallback)))
	if err != nil {
		t.Fatalf("%s: %s", variable, err)
	}
	return n
}

// Seed returns the value of CELGATE_SEED.
func Seed(t *testing.T) uint64 { return uint64(Number(t, "CELGATE_SEED", 1)) }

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
