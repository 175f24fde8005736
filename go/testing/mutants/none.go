//go:build !mutants

package mutants

func plant(uint32) {}

func all() []Mutant { return nil }
