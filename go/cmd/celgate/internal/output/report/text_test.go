package report

import (
	"errors"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
)

func TestOnlyLargeGroupsAreCombined(t *testing.T) {
	var output strings.Builder
	var err error
	out := New("text", &output, false)
	for i, group := range strings.Fields("few many many few many many") {
		err = errors.Join(err, out.Add(redact.Hide(Result{Place: manifests.Place{File: "f", Line: i + 1}, Level: Error, Title: group, Outcome: "denied", Text: Say("why"), Group: group}, nil)))
	}
	const want = `f:1  few  denied
  why
f:2  many  denied
  why
  4 findings have this cause. --verbose lists all. Among them:
    f:3  many
    f:5  many
f:4  few  denied
  why
`
	if err := errors.Join(err, out.Flush()); err != nil || output.String() != want {
		t.Errorf("got %v and\n%s", err, &output)
	}
}

func TestLongLinesAreFitted(t *testing.T) {
	for line, want := range map[string]string{
		"  a short line\n":                       "  a short line\n",
		"  a line that has too many words\n":     "  a line that has \n      too many \n      words\n",
		"    --> a/path/that/is/too/long.yaml\n": "    --> a/path/that/is/too/long.yaml\n",
		"     |  key: a value with words\n":      "     |  key: a value with words\n",
	} {
		if got := fitted(line, 20); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
