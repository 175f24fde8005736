package display

import (
	"encoding/json"
	"errors"
	"testing"
)

const hostile = " ::error::a\x1b[2J\u202e ###[b] ##vso[c]\n::d"

func TestLinesAreHarmless(t *testing.T) {
	if got, want := Lines(hostile), " \\::error::a\ufffd[2J\ufffd ###\\[b] ##vso\\[c]\n\\::d"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestJSONIsHarmlessAndExact(t *testing.T) {
	var decoded string
	line, err := JSON(hostile)
	if err := errors.Join(err, json.Unmarshal(line, &decoded)); err != nil || decoded != hostile || Printable(string(line)) != string(line) {
		t.Errorf("got %s, %v", line, err)
	}
}
