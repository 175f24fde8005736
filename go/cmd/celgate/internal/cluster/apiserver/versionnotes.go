package apiserver

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/internal/trace"
)

// HasForeignMutation reports whether the engine of another version has evaluated a mutation.
func HasForeignMutation(e *trace.Evaluation) bool {
	return kubeversion.Current() != kubeversion.Built && slices.ContainsFunc(e.Mutations, func(m trace.Mutation) bool { return m.Fallback != "" && m.Fallback != trace.FallbackObject })
}

// fallbacks has the policies with a mutation that upstream's engine has evaluated, in any server of this process.
var fallbacks struct {
	sync.Mutex
	policies map[string]bool
}

func noteFallbacks(t *trace.Trace) {
	fallbacks.Lock()
	defer fallbacks.Unlock()
	for _, e := range t.Evaluations {
		if HasForeignMutation(e) {
			if fallbacks.policies == nil {
				fallbacks.policies = map[string]bool{}
			}
			fallbacks.policies[e.Policy] = true
		}
	}
}

// VersionInfo is the part of a summary that names the version.
type VersionInfo struct {
	Kubernetes kubeversion.Minor `json:"kubernetes,omitempty"`
	// VersionNotes say which parts of the answers are another version's.
	VersionNotes []string `json:"versionNotes,omitempty"`
}

// DescribeVersion describes the answers so far.
func DescribeVersion() VersionInfo {
	fallbacks.Lock()
	defer fallbacks.Unlock()
	info := VersionInfo{Kubernetes: kubeversion.Current()}
	if kubeversion.Current() == kubeversion.Built {
		return info
	}
	policies := fmt.Sprintf("policies are evaluated as in Kubernetes %s", kubeversion.Current())
	server := kubeversion.Built.String()
	if Engine() == "upstream" {
		policies = fmt.Sprintf("this build lacks the core, so policies are evaluated as in Kubernetes %s and not %s", kubeversion.Built, kubeversion.Current())
	}
	if kubeversion.Emulated() != kubeversion.Built {
		server += ", with the feature gates and APIs of " + kubeversion.Emulated().String()
	}
	info.VersionNotes = []string{policies + ". Built-in kinds are defaulted and validated by the code of " + server}
	if len(fallbacks.policies) > 0 {
		info.VersionNotes = append(info.VersionNotes, fmt.Sprintf("mutations of these policies fall back to the engine of %s: %s",
			kubeversion.Built, display.Names(slices.Sorted(maps.Keys(fallbacks.policies)))))
	}
	return info
}

// VersionText returns a line for each note.
func (v *VersionInfo) VersionText() string {
	var text strings.Builder
	for _, note := range v.VersionNotes {
		fmt.Fprintf(&text, "Note: %s.\n", display.Printable(note))
	}
	return text.String()
}
