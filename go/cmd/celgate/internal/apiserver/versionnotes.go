package apiserver

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
	"github.com/celgate/celgate/go/internal/trace"
)

// HasForeignMutation reports whether the engine of another version has evaluated a mutation.
func HasForeignMutation(e *trace.Evaluation) bool {
	return Version() != Built && slices.ContainsFunc(e.Mutations, func(m trace.Mutation) bool { return m.Fallback != "" && m.Fallback != trace.FallbackObject })
}

func noteFallbacks(t *trace.Trace) {
	selection.Lock()
	defer selection.Unlock()
	for _, e := range t.Evaluations {
		if HasForeignMutation(e) {
			if selection.fallbacks == nil {
				selection.fallbacks = map[string]bool{}
			}
			selection.fallbacks[e.Policy] = true
		}
	}
}

// VersionInfo is the part of a summary that names the version.
type VersionInfo struct {
	Kubernetes Minor `json:"kubernetes,omitempty"`
	// VersionNotes say which parts of the answers are another version's.
	VersionNotes []string `json:"versionNotes,omitempty"`
}

// DescribeVersion describes the answers so far.
func DescribeVersion() VersionInfo {
	selection.Lock()
	defer selection.Unlock()
	info := VersionInfo{Kubernetes: Version()}
	if Version() == Built {
		return info
	}
	policies, server := fmt.Sprintf("policies are evaluated as in Kubernetes %s", Version()), Built.String()
	if Engine() == "upstream" {
		policies = fmt.Sprintf("this build lacks the core, so policies are evaluated as in Kubernetes %s and not %s", Built, Version())
	}
	if emulated() != Built {
		server += ", with the feature gates and APIs of " + emulated().String()
	}
	info.VersionNotes = []string{policies + ". Built-in kinds are defaulted and validated by the code of " + server}
	if len(selection.fallbacks) > 0 {
		info.VersionNotes = append(info.VersionNotes, fmt.Sprintf("mutations of these policies fall back to the engine of %s: %s",
			Built, report.Names(slices.Sorted(maps.Keys(selection.fallbacks)))))
	}
	return info
}

// VersionText returns a line for each note.
func (v *VersionInfo) VersionText() string {
	var text strings.Builder
	for _, note := range v.VersionNotes {
		fmt.Fprintf(&text, "Note: %s.\n", report.Printable(note))
	}
	return text.String()
}
