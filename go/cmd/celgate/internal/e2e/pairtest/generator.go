package pairtest

import (
	"fmt"
	"math/rand/v2"
)

// Generator makes the choices for one pair. Its names collide with those of no other pair.
type Generator struct {
	*rand.Rand
	Number int
	names  int
}

// NewGenerator returns the generator for the pair with a number.
func NewGenerator(seed uint64, number int) *Generator {
	return &Generator{Rand: rand.New(rand.NewPCG(seed, uint64(number))), Number: number}
}

// Prefix begins all names of the pair with a number.
func Prefix(number int) string { return fmt.Sprint("p", number) }

// NewName returns an unused name.
func (g *Generator) NewName() string {
	g.names++
	return fmt.Sprint(Prefix(g.Number), "-", g.names)
}

// OneIn is true once in n times.
func (g *Generator) OneIn(n int) bool { return g.IntN(n) == 0 }
