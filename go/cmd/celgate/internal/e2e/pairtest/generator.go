// Package pairtest has what the tests on generated pairs of commits share. Only tests import it.
package pairtest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Text is a pattern with a choice for each place. A place is written «a|b|!c», and a choice with ! is invalid. A choice that
// is listed twice is twice as likely.
type Text struct {
	pattern string
	chosen  []string
}

var place = regexp.MustCompile(`«(.*?)»`)

// OneOf returns a random element.
func OneOf[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

// NewText makes a valid choice for each place.
func NewText(random *rand.Rand, pattern string) *Text {
	t := &Text{pattern: pattern}
	for _, match := range place.FindAllStringSubmatch(pattern, -1) {
		valid, _, _ := strings.Cut(match[1], "|!")
		t.chosen = append(t.chosen, OneOf(random, strings.Split(valid, "|")...))
	}
	return t
}

func (t *Text) String() string {
	i := -1
	return place.ReplaceAllStringFunc(t.pattern, func(string) string {
		i++
		return strings.TrimPrefix(t.chosen[i], "!")
	})
}

func (t *Text) places() [][]string {
	return lists.Map(place.FindAllStringSubmatch(t.pattern, -1), func(match []string) []string { return strings.Split(match[1], "|") })
}

// Choose selects each choice in the first place that has it.
func (t *Text) Choose(choices ...string) {
	for _, choice := range choices {
		t.chosen[slices.IndexFunc(t.places(), func(all []string) bool { return slices.Contains(all, choice) })] = choice
	}
}

// ChooseAgain changes one choice, possibly to an invalid one.
func (t *Text) ChooseAgain(random *rand.Rand) {
	if len(t.chosen) > 0 {
		i := random.IntN(len(t.chosen))
		t.chosen[i] = OneOf(random, slices.DeleteFunc(t.places()[i], func(choice string) bool { return choice == t.chosen[i] })...)
	}
}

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
