//go:build mutants

package mutants

import "github.com/celgate/celgate/go/internal/cabi"

func plant(number uint32) { cabi.PlantMutant(number) }

func all() []Mutant {
	var known []Mutant
	for number := uint32(1); ; number++ {
		name, foundBy := cabi.Mutant(number)
		if name == "" {
			return known
		}
		known = append(known, Mutant{Name: name, number: number, foundBy: Comparison(foundBy)})
	}
}
