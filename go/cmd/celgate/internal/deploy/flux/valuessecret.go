package flux

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// traceSecrets renders with other secret values, and adds the words that change to the secrets. A template can disguise a
// value, as with upper or trunc, or with b64enc of a longer text.
func (r *releaseRendering) traceSecrets(built *builtChart, rendered *helmclient.Rendered, v *releaseValues) {
	if len(v.Secrets) == 0 {
		return
	}
	other := r.renderWith(mapLeaves(v.Tree, nil, v.disturb).(map[string]any))
	known := secrets.Of(v.Secrets)
	public := sync.OnceValue(func() sets.Set[string] { return r.publicWords(built, known.Hide(asJSON(v.Tree))) })
	// If the other rendering has failed or lacks a template, each word that is not public counts as changed.
	addChanged := func(text, otherText string) {
		if text != otherText {
			changed := wordsOf(known.Hide(text)).Difference(wordsOf(otherText))
			v.Secrets = append(v.Secrets, sets.List(changed.Difference(public()))...)
		}
	}
	addChanged(errorPosition.ReplaceAllString(rendered.Error, ""), other.Error)
	others := textsByTemplate(other)
	for template, text := range textsByTemplate(rendered) {
		addChanged(strings.ReplaceAll(text, template, ""), strings.ReplaceAll(others[template], template, ""))
	}
}

// errorPosition matches Helm's own words before the message of a template.
var errorPosition = regexp.MustCompile(`^helm: (execution error at \(\S+\): )?`)

// disturb returns another value of the same type for a leaf that is secret.
func (v *releaseValues) disturb(_ []string, leaf any) any {
	if !slices.Contains(v.Secrets, fmt.Sprint(leaf)) {
		return leaf
	}
	switch leaf := leaf.(type) {
	case string:
		return strings.Map(nextCharacter, leaf)
	case int64:
		other, _ := strconv.ParseInt(strings.Map(nextCharacter, fmt.Sprint(leaf)), 10, 64) // the limit serves as well
		return other
	case float64:
		other, _ := strconv.ParseFloat(strings.Map(nextCharacter, strconv.FormatFloat(leaf, 'f', -1, 64)), 64)
		return other
	}
	return leaf
}

// publicWords returns those of the chart, of the HelmRelease, and of values without their secrets.
func (r *releaseRendering) publicWords(built *builtChart, values string) sets.Set[string] {
	words := wordsOf(secrets.Hidden + values + asJSON([]any{r.Flux, helmclient.OriginLabels(r.Flux), built.Chart.Metadata, built.Chart.Values}))
	helmclient.AnyFile(built.Chart, func(text []byte) bool {
		words.Insert(word.FindAllString(string(text), -1)...)
		return false
	})
	return words
}

// nextCharacter keeps the class of a character, so that most values stay valid.
func nextCharacter(r rune) rune {
	for first, last := range map[rune]rune{'a': 'z', 'A': 'Z', '0': '9'} {
		if first <= r && r <= last {
			return first + (r-first+1)%(last-first+1)
		}
	}
	if unicode.IsLetter(r) {
		return 'x'
	}
	return r
}

var word = regexp.MustCompile(`[\pL\d+/]+`)

func wordsOf(text string) sets.Set[string] { return sets.New(word.FindAllString(text, -1)...) }
