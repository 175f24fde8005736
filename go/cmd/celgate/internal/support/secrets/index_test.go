package secrets

import (
	"math/rand/v2"
	"testing"
)

func TestTheIndexHidesWhatASearchDoes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	word := func(limit int) string {
		text := make([]byte, 1+random.IntN(limit))
		for i := range text {
			text[i] = "abcdefgh -"[random.IntN(10)]
		}
		return string(text)
	}
	var words []string
	for range fewForms {
		words = append(words, word(30))
	}
	indexed := Of(words)
	if indexed.byPrefix == nil {
		t.Fatal("there is no index")
	}
	searched := &Values{forms: indexed.forms}
	for _, value := range words {
		text := word(20) + value[:len(value)-random.IntN(2)] + word(20)
		if got, want := indexed.Hide(text), searched.Hide(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
