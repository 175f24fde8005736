//go:build cgo && linux && mutants

package cabi

/*
#cgo LDFLAGS: ${SRCDIR}/../../../target/mutants/differential/libcelgate.a -lm
#cgo linux LDFLAGS: -ldl -lpthread
#include <stdint.h>
void celgate_mutant_plant(uint32_t number);
const char *celgate_mutant_name(uint32_t number);
uint32_t celgate_mutant_found_by(uint32_t number);
*/
import "C"

// PlantMutant switches on the bug with the given number and switches off all others. Numbers start at 1, and 0 only
// switches off. `make lib-mutants` builds the library with the bugs.
func PlantMutant(number uint32) { C.celgate_mutant_plant(C.uint32_t(number)) }

// Mutant returns the name of a bug, and the bit set of the comparisons that must find it: 1 for expressions, 2 for
// policies, 4 for webhooks. The name is empty if there is no bug with that number.
func Mutant(number uint32) (name string, foundBy uint32) {
	return C.GoString(C.celgate_mutant_name(C.uint32_t(number))), uint32(C.celgate_mutant_found_by(C.uint32_t(number)))
}
