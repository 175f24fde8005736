package findings

import (
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Status is an exit status. A higher one takes precedence.
type Status int

// The exit statuses.
const (
	Passed Status = 0
	Failed Status = 1
	// Incomplete is also the status of errors, such as a wrong flag.
	Incomplete Status = 2
)

// Status returns the exit status of `celgate check`. Existing findings and those with an exception do not count,
// except that --strict fails a change that an existing denial keeps from being deployed.
func (s *Summary) Status() Status {
	var pods PodCounts
	if s.settings.Pods {
		pods = s.Pods
	}
	switch {
	case s.Undecided+pods.Undecided > 0, len(s.failingStrictly()) > 0:
		return Incomplete
	case s.Denied+pods.Denied+s.awaitedPods > 0, s.settings.Strict && s.Comparison.blocked > 0:
		return Failed
	case s.Warned+s.stillWarned+pods.Warned+s.Comparison.warnings() > 0 && s.settings.FailOn == settings.FailOnWarn:
		return Failed
	}
	return Passed
}

// failingStrictly returns what is not checked and fails only because of --strict.
func (s *Summary) failingStrictly() []*Unchecked {
	return lists.Filter(s.Unchecked, func(u *Unchecked) bool { return s.settings.Strict && !u.isWaived() && !u.failsAnyway })
}

var verdicts = map[Status]string{Passed: "passed", Failed: "failed", Incomplete: "incomplete"}

// ForReport returns the summary in all its forms.
func (s *Summary) ForReport() redact.Safe[report.Summary] {
	forms := report.Summary{Brief: s.Brief(), Full: s.String(), Overview: s.overview(), Annotations: s.annotations(), Details: s}
	return redact.Hide(forms, nil)
}

// overview returns the verdict of the whole check, for the beginning of a report.
func (s *Summary) overview() report.Overview {
	var parts []string
	add := func(n int, one, many string) {
		if n > 0 {
			parts = append(parts, display.Count(n, one, many))
		}
	}
	add(s.Denied, "object denied", "objects denied")
	add(s.Pods.Denied, "Pod denied", "Pods denied")
	add(s.Warned+s.stillWarned+s.Pods.Warned+s.Comparison.warnings(), "warning", "warnings")
	add(s.Comparison.blocked, "changed object still denied", "changed objects still denied")
	unchecked := lists.Filter(s.Unchecked, func(u *Unchecked) bool { return u.failsAnyway || !u.isWaived() })
	add(len(unchecked), "not checked", "not checked")

	o := report.Overview{Verdict: verdicts[s.Status()], Base: s.Comparison.Base, Counts: s.objectCounts() + "."}
	if !s.Comparison.IsZero() {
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
