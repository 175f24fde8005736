package objectdiff

import (
	"encoding/json"

	"github.com/pmezard/go-difflib/difflib"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Pair has the indexes of an element in two lists. An index is -1 if that list lacks the element.
type Pair struct{ Before, After int }

// Align pairs the elements of two lists for a reader. Unlike in a patch, elements with different names are never paired.
func Align(before, after []any) (pairs []Pair) {
	for _, block := range difflib.NewMatcher(lists.Map(before, identity), lists.Map(after, identity)).GetOpCodes() {
		i := block.I1
		j := block.J1
		for i < block.I2 || j < block.J2 {
			switch {
			case i < block.I2 && j < block.J2 && Name(before[i]) == Name(after[j]):
				pairs = append(pairs, Pair{i, j})
				i++
				j++
			case i < block.I2:
				pairs = append(pairs, Pair{i, -1})
				i++
			default:
				pairs = append(pairs, Pair{-1, j})
				j++
			}
		}
	}
	return pairs
}

func identity(element any) string {
	if name := Name(element); name != "" {
		return name
	}
	encoded, _ := json.Marshal(element) // it was decoded from JSON
	return string(encoded)
}
