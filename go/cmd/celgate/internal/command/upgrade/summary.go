package upgrade

import (
	"fmt"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// Summary counts what was compared and what changes.
type Summary struct {
	From kubeversion.Minor `json:"from"`
	To   kubeversion.Minor `json:"to"`
	// Typical counts those Policies that were tried on typical objects.
	Policies int `json:"policies"`
	Typical  int `json:"policiesWithTypicalObjects"`
	// Uncompared counts the policies that no request could exercise, and that are only named in a warning.
	Uncompared int `json:"policiesNotCompared,omitempty"`
	// Requests are those for the user's objects.
	Requests int `json:"requests"`
	// Skipped counts the objects that the user has excluded, or whose kind is skipped.
	Skipped int `json:"skippedObjects,omitempty"`
	// Decisions counts the changes that alter a decision, Unknown what cannot be compared, Risks the other changes that need
	// attention, and Messages the rest.
	Decisions int `json:"decisionChanges"`
	Unknown   int `json:"unknown"`
	Risks     int `json:"otherChanges"`
	Messages  int `json:"messageChanges"`
	// Warnings are about the inputs.
	Warnings []string `json:"warnings,omitempty"`
	General  []string `json:"notes,omitempty"`
}

func (s *Summary) count(c *Change) {
	switch {
	case c.Change == Unknown:
		s.Unknown++
	case c.level() == report.Error:
		s.Decisions++
	case c.level() == report.Warning:
		s.Risks++
	default:
		s.Messages++
	}
}

// ForReport returns the summary in all its forms. Its texts have no values of Secrets.
func (s *Summary) ForReport() redact.Safe[report.Summary] {
	return redact.Hide(report.Summary{Brief: s.String(), Details: s, Annotations: s.Warnings}, nil)
}

// Notes returns a line for each warning and note.
func (s *Summary) Notes() string {
	var notes strings.Builder
	for _, warning := range s.Warnings {
		fmt.Fprintf(&notes, "Warning: %s.\n", display.Printable(warning))
	}
	for _, note := range s.General {
		fmt.Fprintf(&notes, "Note: %s.\n", note)
	}
	return notes.String()
}

func (s *Summary) String() string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s%s to %s, %s", s.Notes(), s.From, s.To, display.Count(s.Policies, "policy", "policies"))
	if s.Typical > 0 {
		fmt.Fprintf(&text, " (%d with typical objects)", s.Typical)
	}
	if s.Requests > 0 {
		fmt.Fprintf(&text, ", %s", display.Count(s.Requests, "request", "requests"))
	}
	if s.Skipped > 0 {
		fmt.Fprintf(&text, ", %s skipped", display.Count(s.Skipped, "object", "objects"))
	}
	switch {
	case s.Decisions > 0:
		fmt.Fprintf(&text, ": %s decisions", display.Count(s.Decisions, "change alters", "changes alter"))
	case s.Unknown+s.Uncompared > 0:
		text.WriteString(": no changed decision was found")
	default:
		text.WriteString(": no decision changes")
	}
	if n := s.Risks + s.Messages; n > 0 {
		fmt.Fprintf(&text, ", %s", display.Count(n, "other change", "other changes"))
	}
	if s.Unknown > 0 {
		fmt.Fprintf(&text, ", %d cannot be compared", s.Unknown)
	}
	if s.Uncompared > 0 {
		fmt.Fprintf(&text, ", %s not compared", display.Count(s.Uncompared, "policy", "policies"))
	}
	return text.String() + "."
}
