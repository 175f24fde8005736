package taint

import "testing"

func TestOnlyLiteralsOfAMessageAreKept(t *testing.T) {
	r := &Redactor{public: map[string]bool{"token ": true, " is weak": true, "h": true, "token": true}}
	for message, want := range map[string]string{"token hunter is weak": "hunter", "hunter": "hunter", "tokenab": "tokenab", "token is weak": ""} {
		if got := r.withoutPublicEnds(message); got != want {
			t.Errorf("%q: %q is hidden, want %q", message, got, want)
		}
	}
}
