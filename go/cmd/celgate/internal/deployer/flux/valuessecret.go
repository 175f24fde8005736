package flux

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/secrets"
)

// traceSecrets renders with other secret values, and adds the words that change to the secrets. A template can disguise a
// value, as with upper or trunc, or with b64enc of a longer text.
func (r *releaseRendering) traceSecrets(built *builtChart, rendered *helmclient.Rendered, v *releaseValues) {
	if len(v.Secrets) == 0 {
		return
	}
	other := r.renderWith(mapLeaves(v.Tree, nil, func(_ []string, leaf any) any {
		if text, ok := leaf.(string); ok && slices.Contains(v.Secrets, text) {
			return strings.Map(nextCharacter, text)
		}
		return leaf
	}).(map[string]any))
	known := secrets.Of(v.Secrets)
	addChanged := func(text, otherText string) {
		if otherText == "" || otherText == text { // a value that switches a template on is not in its words
			return
		}
		for _, word := range sets.List(wordsOf(known.Hide(text)).Difference(wordsOf(otherText + secrets.Hidden))) {
			if !anyFile(built.Chart, func(file []byte) bool { return bytes.Contains(file, []byte(word)) }) {
				v.Secrets = append(v.Secrets, word)
			}
		}
	}
	addChanged(rendered.Error, other.Error)
	others := textsByTemplate(other)
	for template, text := range textsByTemplate(rendered) {
		addChanged(text, others[template])
	}
}

// nextCharacter keeps the class of a character, so that most values stay valid.
func nextCharacter(r rune) rune {
	for first, last := range map[rune]rune{'a': 'z', 'A': 'Z', '0': '9'} {
		if first <= r && r <= last {
			return first + (r-first+1)%(last-first+1)
		}
	}
	return r
}

var longWord = regexp.MustCompile(`[\pL\d+/]{4,}`)

func wordsOf(text string) sets.Set[string] { return sets.New(longWord.FindAllString(text, -1)...) }
