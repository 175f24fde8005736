package harness

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// errorOrders is how often upstream gets a request that both deny in other words.
const errorOrders = 200

// errorWords are the messages of an error. Upstream makes some of them in the random order of Go maps: it lists fields in any
// order, or names only the first one.
type errorWords struct {
	// rest is everything but the messages.
	rest     string
	messages []string
}

func wordsOf(status string) errorWords {
	var parsed metav1.Status
	if err := json.Unmarshal([]byte(status), &parsed); err != nil {
		return errorWords{rest: status}
	}
	words := errorWords{messages: []string{sortedWords(parsed.Message)}}
	parsed.Message = ""
	if parsed.Details != nil {
		for i := range parsed.Details.Causes {
			words.messages = append(words.messages, sortedWords(parsed.Details.Causes[i].Message))
			parsed.Details.Causes[i].Message = ""
		}
	}
	rest, err := json.Marshal(parsed)
	if err != nil {
		return errorWords{rest: status}
	}
	words.rest = string(rest)
	return words
}

// addresses are in errors that print a Go struct of the object.
var addresses = regexp.MustCompile(`0x[0-9a-f]{8,}`)

func sortedWords(text string) string {
	words := strings.FieldsFunc(addresses.ReplaceAllString(text, "0x"), func(r rune) bool { return r == ' ' || r == ',' })
	slices.Sort(words)
	return strings.Join(words, " ")
}

// canDeny reports whether upstream can deny a request with an error. It asks again until each message has occurred.
func canDeny(status string, again func() string) bool {
	wanted := wordsOf(status)
	seen := make([]bool, len(wanted.messages))
	for range errorOrders {
		got := wordsOf(again())
		if got.rest != wanted.rest || len(got.messages) != len(wanted.messages) {
			return false
		}
		for i, message := range got.messages {
			seen[i] = seen[i] || message == wanted.messages[i]
		}
		if !slices.Contains(seen, false) {
			return true
		}
	}
	return false
}
