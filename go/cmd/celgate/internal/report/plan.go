package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
)

// Change is what a deployment does to an object of the base.
type Change struct {
	Type   cluster.EffectType `json:"type"`
	Object string             `json:"object"`
	// Where is a cluster, an overlay, a chart or a file.
	Where string `json:"where"`
	// Note says if the workload restarts, or the request is denied. It may be empty.
	Note string `json:"note,omitempty"`
	// Lines have the reason and the fields. Each begins with "+", "-", "~" or a space.
	Lines []string `json:"lines,omitempty"`
	// Group is the same for equal changes in several places. A change without one is never combined or left out of text output.
	Group string `json:"-"`
}

// Effects are the types of changes in the order of a report, in which those that can lose data come first.
var Effects = []cluster.EffectType{cluster.Deleted, cluster.Recreated, cluster.Orphaned, cluster.Updated, cluster.Created}

// String returns the change without its object.
func (c *Change) String() string {
	outcome := strings.TrimSuffix(string(c.Type)+", "+c.Note, ", ")
	return strings.Join(append([]string{outcome}, printable(c.Lines)...), "\n")
}

func printable(lines []string) (safe []string) {
	for _, line := range lines {
		safe = append(safe, display.Printable(line))
	}
	return safe
}

// plan collects changes. The zero value is empty.
type plan struct {
	byType  map[cluster.EffectType][]*step
	byGroup map[string]*step
}

// step is a change, with all places in which it is made.
type step struct {
	*Change
	places []string
}

// add ignores nil.
func (p *plan) add(c *Change) {
	if c == nil {
		return
	}
	if p.byType == nil {
		*p = plan{map[cluster.EffectType][]*step{}, map[string]*step{}}
	}
	s := p.byGroup[c.Group]
	if s == nil || c.Group == "" {
		s = &step{Change: c}
		p.byGroup[c.Group] = s
		p.byType[c.Type] = append(p.byType[c.Type], s)
	}
	s.places = append(s.places, c.Where)
}

// maxHeading keeps an invalid name from filling a report.
const maxHeading = 600

func (s *step) heading() string {
	text := display.Shorten(s.Object+" in "+display.FirstNames(slices.Compact(slices.Clone(s.places)), examples), maxHeading)
	if s.Note != "" {
		text += " (" + s.Note + ")"
	}
	return display.Printable(text)
}

func countObjects(steps []*step) (n int) {
	for _, s := range steps {
		n += len(s.places)
	}
	return n
}

// maxSteps is the number of updates, and of creations, that text output lists.
const maxSteps = 50

var lineColours = map[byte]string{'+': "\x1b[32m", '-': colours[Error], '~': colours[Warning]}

// text is empty if there are no changes.
func (p *plan) text(colour bool) string {
	if p.byType == nil {
		return ""
	}
	var text strings.Builder
	for _, effect := range Effects {
		steps := p.byType[effect]
		for i, s := range steps {
			if i == maxSteps && s.Group != "" && (effect == cluster.Updated || effect == cluster.Created) {
				fmt.Fprintf(&text, "  %-9s  %d more, which --verbose lists\n", effect, countObjects(steps[i:]))
				break
			}
			fmt.Fprintf(&text, "  %-9s  %s\n", effect, s.heading())
			for _, line := range printable(s.Lines) {
				if start := lineColours[line[0]]; colour && start != "" {
					line = start + line + "\x1b[0m"
				}
				fmt.Fprintf(&text, "    %s\n", line)
			}
		}
	}
	return "Changes:\n" + text.String() + "\n"
}
