package findings

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// Comparison is the part of a summary that is about the base.
type Comparison struct {
	Base string `json:"base"`
	// Effects counts the changed objects, including those whose request is denied.
	Effects  map[deployment.EffectType]int `json:"effects"`
	Restarts int                           `json:"restarts"`
	// ExistingFindings counts the objects and Pods whose findings the base has, too.
	ExistingFindings int `json:"existingFindings"`
	// Unaffected counts the objects and releases that are not checked again.
	Unaffected int `json:"unaffected"`
	// Unread has the changed files that no checked deployment reads.
	Unread   []string  `json:"unread,omitempty"`
	Mistakes []Mistake `json:"mistakes,omitempty"`

	// blocked counts the changes that an existing finding keeps from being deployed.
	blocked int
	// hasUnknown is true if the effect on something is unknown.
	hasUnknown    bool
	skippedInBase map[string]bool
}

// IsZero reports whether there is no base.
func (c Comparison) IsZero() bool { return c.Base == "" }

// CompareWith names the base. It must precede Finish. skippedInBase has the names of the files that the base skips, too.
func (s *Summary) CompareWith(name string, unaffected int, skippedInBase map[string]bool, unread []string) {
	s.Comparison.Base = name
	s.Comparison.Unaffected = unaffected
	s.Comparison.skippedInBase = skippedInBase
	s.Comparison.Unread = unread
}

func (c *Comparison) add(v *assessment.Verdict) {
	if isChanged(v) {
		c.Effects[v.Effect.Type]++
		count(&c.Restarts, v.Effect.Restarts)
		count(&c.blocked, v.Decision == cluster.Denied && v.Existing && !v.Excepted)
	}
	c.hasUnknown = c.hasUnknown || v.HasEffect(deployment.UnknownEffect) || v.Entry.Failure != nil && !isUntouched(v, v)
	count(&c.ExistingFindings, v.HasFinding() && v.Existing && !v.Excepted)
	count(&c.ExistingFindings, showsPod(v) && v.Pod.Existing && !v.Pod.Excepted)
}

// hasObjects reports whether either version has objects, even if no request is sent.
func (c *Comparison) hasObjects() bool { return c.Unaffected+len(c.Effects) > 0 }

// namesUnread reports whether "no changes" alone would mislead.
func (c *Comparison) namesUnread() bool { return len(c.Effects) == 0 && len(c.Unread) > 0 }

// sentences continues "Compared with main: ". Markdown does not escape them, so they have no text of the user.
func (c *Comparison) sentences() string {
	var effects []string
	for _, effect := range report.Effects {
		if n := c.Effects[effect]; n > 0 {
			effects = append(effects, fmt.Sprintf("%d %s", n, effect))
		}
	}
	none := "no changes"
	if c.hasUnknown {
		none = "no changes among the objects that could be compared"
	}
	text := cmp.Or(strings.Join(effects, ", "), none) + "."
	if c.namesUnread() {
		text += " No checked deployment reads " + display.Count(len(c.Unread), "changed file.", "changed files.")
	}
	if c.Restarts > 0 {
		text += " " + display.Count(c.Restarts, "workload restarts.", "workloads restart.")
	}
	if n := c.warnings(); n > 0 {
		text += " " + display.Count(n, "probable mistake.", "probable mistakes.")
	}
	if c.ExistingFindings > 0 {
		text += " " + display.Count(c.ExistingFindings, "existing finding does not count.", "existing findings do not count.")
	}
	return text
}

// line is empty if there is no base.
func (c *Comparison) line() string {
	if c.IsZero() {
		return ""
	}
	line := "Compared with " + display.Printable(c.Base) + ": " + c.sentences()
	if c.namesUnread() {
		line += " Unread: " + display.Printable(display.FirstNames(c.Unread, maxFiles)) + "."
	}
	if c.Unaffected > 0 {
		line += " --full also checks " + display.Count(c.Unaffected, "unaffected object or release.", "unaffected objects and releases.")
	}
	return line + "\n"
}
