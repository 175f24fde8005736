// Package mutants plants bugs in the core, to test that comparisons with upstream find them. The bugs are those of
// tests/mutants. Only programs that are built with the tag mutants have them.
package mutants

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Comparison is a test that must find a bug.
type Comparison uint32

// The comparisons, as tests/mutants numbers them.
const (
	Expressions Comparison = 1 << iota
	Policies
	Webhooks
)

// Mutant is a bug that can be planted.
type Mutant struct {
	Name    string
	number  uint32
	foundBy Comparison
}

// Plant plants the bug, and removes the one planted before.
func (m Mutant) Plant() { plant(m.number) }

// Remove removes the planted bug.
func Remove() { plant(0) }

// Select returns the bugs with the given names, separated by commas. "all" selects those that the comparison must find.
func Select(names string, comparison Comparison) ([]Mutant, error) {
	known := all()
	if len(known) == 0 {
		return nil, errors.New("this build has no mutants: build it with the tag mutants")
	}
	if names == "all" {
		return slices.DeleteFunc(known, func(m Mutant) bool { return m.foundBy&comparison == 0 }), nil
	}
	var selected []Mutant
	for name := range strings.SplitSeq(names, ",") {
		at := slices.IndexFunc(known, func(m Mutant) bool { return m.Name == name })
		if at < 0 {
			return nil, fmt.Errorf("no mutant is named %q: see `cargo run -p celgate-mutants -- --list`", name)
		}
		selected = append(selected, known[at])
	}
	return selected, nil
}
