package suite

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// secretsOf returns the values of the Secrets that a test sends or expects, and of those that policies could read.
func (t *Test) secretsOf(r Requests, verdicts []*cluster.Response) *secrets.Values {
	values := &secrets.Values{}
	for _, v := range verdicts {
		values.AddAll(v.Secrets)
	}
	// The server may reject a manifest before admission, and quote it.
	for _, document := range slices.Concat(r.Objects, r.Old) {
		values.AddObject(document.Object)
		if secrets.IsSecret(document.Object.Object) {
			expected := &unstructured.Unstructured{Object: maps.Clone(t.result)}
			expected.SetKind("Secret")
			values.AddObject(expected)
		}
	}
	return values
}

// publicPart returns the longest part of a message that has no secret value. Unlike a message with placeholders, that
// part still matches as a test's `message`.
func publicPart(message string, values *secrets.Values) string {
	hidden := values.Hide(message)
	if hidden == message {
		return message
	}
	parts := strings.Split(hidden, secrets.Hidden)
	return strings.TrimSpace(slices.MaxFunc(parts, func(a, b string) int { return len(a) - len(b) }))
}
