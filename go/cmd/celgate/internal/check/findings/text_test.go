package findings

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

func TestBriefSummaryFitsAndCountsTheRest(t *testing.T) {
	numbered := func(n int) (texts []string) {
		for i := range n {
			texts = append(texts, fmt.Sprint("text ", i))
		}
		return texts
	}
	for _, test := range []struct {
		unchecked, warnings, assumptions int
		want                             []string
	}{
		{0, 0, 9, []string{"Assumed: text 8."}},
		{0, 0, 10, []string{"Assumed: text 7.\nAssumed: 2 more facts"}},
		{0, 9, 1, []string{"Warning: text 6.\nWarning: 2 more doubts", "Assumed: text 0."}},
		{3, 20, 20, []string{"Warning: 16 more doubts", "Assumed: 20 facts"}},
		{9, 20, 20, []string{"Not checked: 3 more things", "Warning: 20 doubts"}},
	} {
		s := NewSummary(&settings.Settings{})
		s.Warnings = numbered(test.warnings)
		s.Assumptions = numbered(test.assumptions)
		for _, d := range cause.All[:test.unchecked] {
			s.Unchecked = append(s.Unchecked, &Unchecked{Cause: d.Cause, What: "path"})
		}
		brief := s.Brief()
		if strings.Count(brief, "\n")+1 != briefLines || slices.ContainsFunc(test.want, func(part string) bool { return !strings.Contains(brief, part) }) {
			t.Errorf("want %d lines with %q, got:\n%s", briefLines, test.want, brief)
		}
		s.settings.Verbose = true
		if s.Brief() != s.String() {
			t.Errorf("--verbose leaves something out:\n%s", s.Brief())
		}
	}
}
