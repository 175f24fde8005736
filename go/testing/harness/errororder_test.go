package harness

import (
	"fmt"
	"testing"
)

// An error is possible if each of its messages occurs upstream, in any order of words, and nothing else differs.
func TestCanDeny(t *testing.T) {
	status := func(reason string, messages ...string) string {
		causes := ""
		for i, message := range messages {
			if i > 0 {
				causes += ","
			}
			causes += fmt.Sprintf(`{"message":%q}`, message)
		}
		return fmt.Sprintf(`{"message":%q,"reason":%q,"details":{"causes":[%s]}}`, messages[0], reason, causes)
	}
	for _, c := range []struct {
		ours string
		want bool
	}{
		{status("Invalid", "atomic: .a, .b", "no field .x"), true},
		{status("Invalid", "atomic: .b, .a", "no field .y"), true},
		{status("Invalid", "atomic: .b", "no field .y"), false},
		{status("Invalid", "atomic: .b, .a", "no field .z"), false},
		{status("Forbidden", "atomic: .b, .a", "no field .y"), false},
		{status("Invalid", "atomic: .b, .a"), false},
	} {
		asked := 0
		again := func() string {
			asked++
			return status("Invalid", "atomic: .a, .b", []string{"no field .x", "no field .y"}[asked%2])
		}
		if got := canDeny(c.ours, again); got != c.want {
			t.Errorf("%s: %t", c.ours, got)
		}
	}
}
