package lint

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// combinedEffects replace, in combined findings, the effects that name a kind or a single policy.
var combinedEffects = map[string]string{
	Finalizer: "objects that already violate these policies cannot be deleted if they have finalizers: the UPDATE that removes them is denied",
	NoBinding: "these policies have no binding: they have no effect",
}

// Combine merges identically worded findings of several policies or bindings. The merged finding takes the position of
// the first, and names the others.
func Combine(findings []Finding) (combined []Finding) {
	type key struct{ rule, kind, effect, advice string }
	keyOf := func(f Finding) key { return key{f.Rule, f.Kind, cmp.Or(combinedEffects[f.Rule], f.Effect), f.Advice} }
	groups := map[key][]Finding{}
	for _, f := range findings {
		groups[keyOf(f)] = append(groups[keyOf(f)], f)
	}
	for _, f := range findings {
		group := groups[keyOf(f)]
		var names, places []string
		for _, other := range group {
			names = lists.AppendNew(names, other.Name)
			places = append(places, fmt.Sprintf("%s (%s)", other.Name, other.Place))
		}
		switch {
		case len(names) == 1 || f.Rule == Invalid:
		case f != group[0]:
			continue
		default:
			label := "policies"
			plural := strings.TrimSuffix(f.Kind, "y") + "ies"
			if strings.HasSuffix(f.Kind, "Binding") {
				label = "bindings"
				plural = f.Kind + "s"
			}
			f.Kind = fmt.Sprint(len(names))
			f.Name = plural
			f.Effect = keyOf(f).effect
			if combinedEffects[f.Rule] == "" {
				names = places
			}
			f.Advice += "\n" + label + ": " + display.Names(names)
			if display.Names(names) != strings.Join(names, ", ") {
				f.Advice += ", listed by --output=json"
			}
		}
		combined = append(combined, f)
	}
	return combined
}
