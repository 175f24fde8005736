package findings

import (
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

var verdicts = map[Status]string{Passed: "passed", Failed: "failed", Incomplete: "incomplete"}

// Overview returns the verdict of the whole check, for the beginning of a report.
func (s *Summary) Overview() report.Overview {
	var parts []string
	add := func(n int, one, many string) {
		if n > 0 {
			parts = append(parts, display.Count(n, one, many))
		}
	}
	add(s.Denied, "object denied", "objects denied")
	add(s.Pods.Denied, "Pod denied", "Pods denied")
	add(s.Warned+s.stillWarned+s.Pods.Warned, "warning", "warnings")
	add(s.Comparison.blocked, "changed object still denied", "changed objects still denied")
	unchecked := 0
	for _, u := range s.Unchecked {
		count(&unchecked, u.failsAnyway || !u.isWaived())
	}
	add(unchecked, "not checked", "not checked")

	o := report.Overview{Verdict: verdicts[s.Status()], Base: s.Comparison.Base, Counts: s.objectCounts() + "."}
	if s.Comparison.hasBase {
		o.Counts = s.Comparison.sentences()
	}
	if len(s.Warnings) > 0 {
		o.Counts += " “What was checked” has " + display.Count(len(s.Warnings), "warning", "warnings") + " about the inputs."
	}
	if len(parts) > 0 {
		o.Level = report.Warning
		o.Verdict += " (" + strings.Join(parts, ", ") + ")"
	}
	if s.Status() != Passed {
		o.Level = report.Error
	}
	return o
}
