package verdict

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
)

// Summary counts verdicts, and collects their warnings and assumptions.
type Summary struct {
	Admitted  int `json:"admitted"`
	Warned    int `json:"warned"`
	Audited   int `json:"audited"`
	Denied    int `json:"denied"`
	Undecided int `json:"undecided"`
	// Unchanged objects are among the admitted ones.
	Unchanged int `json:"unchanged,omitempty"`
	// Changed objects are admitted after MutatingAdmissionPolicies have changed them.
	Changed int `json:"-"`
	// Webhooks are the webhooks that would be called.
	Webhooks []string `json:"webhooks,omitempty"`
	// Policies is the number of policies that have a binding.
	Policies int `json:"policies"`
	// SkippedFiles have no objects.
	SkippedFiles []string `json:"skippedFiles,omitempty"`
	// Warnings are about the inputs, and not about an object.
	Warnings    []string `json:"warnings,omitempty"`
	Assumptions []string `json:"assumptions,omitempty"`
	apiserver.VersionInfo

	facts []string
	// places holds the position of each object, and repeated the objects that occur more than once.
	places   map[string]manifests.Place
	repeated []string
}

// Add counts a verdict.
func (s *Summary) Add(v *Verdict) {
	count := func(counter *int, holds bool) {
		if holds {
			*counter++
		}
	}
	admitted := v.Decision == Admitted
	count(&s.Admitted, admitted)
	count(&s.Warned, admitted && v.IsWarned())
	count(&s.Audited, admitted && v.IsAudited())
	count(&s.Changed, admitted && len(v.Changes) > 0)
	count(&s.Unchanged, v.Unchanged)
	count(&s.Denied, v.Decision == Denied)
	count(&s.Undecided, v.Decision == Undecided)
	for _, webhook := range v.Webhooks {
		if !slices.Contains(s.Webhooks, webhook) {
			s.Webhooks = append(s.Webhooks, webhook)
		}
	}
	for _, assumption := range v.Assumptions {
		if !slices.Contains(s.facts, assumption.Fact) {
			s.facts, s.Assumptions = append(s.facts, assumption.Fact), append(s.Assumptions, textOf(assumption))
		}
	}
}

// NoteObject records the position of a named object, to warn about objects that kubectl would apply twice.
func (s *Summary) NoteObject(v *Verdict) {
	if s.places == nil {
		s.places = map[string]manifests.Place{}
	}
	group, _ := path.Split(v.APIVersion)
	if first, ok := s.places[group+v.Object()]; ok {
		s.repeated = append(s.repeated, fmt.Sprintf("%s (%s and %s)", v.Object(), first, v.Place))
	} else {
		s.places[group+v.Object()] = v.Place
	}
}

func textOf(a apiserver.Assumption) string {
	if a.Reader == "" {
		return fmt.Sprintf("%s. %s", a.Fact, a.Advice)
	}
	return fmt.Sprintf("%s, and %s depends on that. %s", a.Fact, a.Reader, a.Advice)
}

// Finish adds what the checker knows once all objects are checked. skipped are the checked files that contain no objects.
func (s *Summary) Finish(c *Checker, skipped []string) {
	s.Policies, s.Warnings, s.VersionInfo = len(c.server.Policies().InForce()), c.Warnings(), apiserver.DescribeVersion()
	if len(s.repeated) > 0 {
		s.Warnings = append(s.Warnings,
			"objects that occur twice are checked independently, but kubectl would apply the second as an update: "+report.Names(s.repeated))
	}
	s.SkippedFiles = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.SkippedFiles(), skipped))))
}

// Total is the number of verdicts.
func (s *Summary) Total() int { return s.Admitted + s.Denied + s.Undecided }

// InputWarnings lets reports show the warnings prominently.
func (s *Summary) InputWarnings() []string { return s.Warnings }

// Notes returns a line for each warning, assumption and note about the version.
func (s *Summary) Notes() string {
	var notes strings.Builder
	for _, warning := range s.Warnings {
		fmt.Fprintf(&notes, "Warning: %s.\n", report.Printable(warning))
	}
	for _, assumption := range s.Assumptions {
		fmt.Fprintf(&notes, "Assumed: %s.\n", report.Printable(assumption))
	}
	return notes.String() + s.VersionText()
}

func (s *Summary) String() string {
	var text strings.Builder
	optional := func(format string, n int) {
		if n > 0 {
			fmt.Fprintf(&text, format, n)
		}
	}
	fmt.Fprintf(&text, "%s%s: %d admitted", s.Notes(), report.Count(s.Total(), "object", "objects"), s.Admitted)
	optional(" (%d with warnings)", s.Warned)
	optional(" (%d audited)", s.Audited)
	optional(" (%d unchanged, so that kubectl sends no request)", s.Unchanged)
	optional(", %d denied", s.Denied)
	optional(", %d cannot be decided", s.Undecided)
	fmt.Fprintf(&text, ". %s in force", report.Count(s.Policies, "policy", "policies"))
	if n := len(s.SkippedFiles); n > 0 {
		fmt.Fprintf(&text, ", %s without objects skipped", report.Count(n, "file", "files"))
	}
	if len(s.Webhooks) > 0 {
		return text.String() + ". Not simulated: the answers of the webhooks " + report.Printable(strings.Join(s.Webhooks, ", ")) + "."
	}
	return text.String() + ". Not simulated: webhooks that are not in the files, and resource quotas."
}
