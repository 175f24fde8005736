package taint

import (
	"reflect"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
	"github.com/celgate/celgate/go/internal/trace"
)

func TestOnlyLiteralsOfAMessageAreKept(t *testing.T) {
	r := &Redactor{public: map[string]bool{"token ": true, " is weak": true, "h": true, "token": true}}
	for message, want := range map[string]string{"token hunter is weak": "hunter", "hunter": "hunter", "tokenab": "tokenab", "token is weak": ""} {
		if got := r.withoutPublicEnds(message); got != want {
			t.Errorf("%q: %q is hidden, want %q", message, got, want)
		}
	}
}

func TestTaintedValuesShowOnlyWhatIsPublic(t *testing.T) {
	const hidden = secrets.Hidden
	r := &Redactor{values: secrets.Of([]string{"hunter22"}), public: map[string]bool{"web": true}}
	for name, c := range map[string]struct {
		value     any
		isTainted bool
		want      any
	}{
		"a part of a secret":              {"hunt", true, hidden},
		"a literal of the policy":         {"web", true, "web"},
		"an empty text":                   {"", true, ""},
		"a boolean":                       {true, true, true},
		"a number":                        {int64(8), true, hidden},
		"a computed key hides its value":  {map[string]any{"hunt": true, "web": true}, true, map[string]any{hidden: hidden, "web": true}},
		"a list":                          {[]any{"web", "hunt"}, true, []any{"web", hidden}},
		"an untainted text":               {"hunt", false, "hunt"},
		"an untainted text with a secret": {"a hunter22", false, "a " + hidden},
	} {
		if got := r.Tree(c.value, c.isTainted); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestWhichExpressionAMessageComesFrom(t *testing.T) {
	validation := policyset.Expression{Role: policyset.Validation, Index: 1}
	message := policyset.Expression{Role: policyset.Message, Index: 1}
	for name, c := range map[string]struct {
		expression policyset.Expression
		failure    trace.Failure
		want       bool
	}{
		"a false validation quotes nothing":   {validation, trace.Failure{Index: 1}, false},
		"its message may":                     {message, trace.Failure{Index: 1}, true},
		"but not that of another":             {message, trace.Failure{Index: 0}, false},
		"an error may quote the operands":     {validation, trace.Failure{Index: 1, IsError: true}, true},
		"an error of the whole may quote any": {validation, trace.Failure{Index: trace.Whole, IsError: true}, true},
	} {
		if got := mayCause(c.expression, &c.failure); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
