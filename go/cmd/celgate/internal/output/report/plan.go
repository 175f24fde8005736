package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Change is what a deployment does to an object of the base.
type Change struct {
	Type deployment.EffectType
	// Where is a cluster, an overlay, a chart or a file. Note, which may be empty, says if Pods restart or the request
	// is denied.
	Object, Where, Note string `redact:"public"`
	Reason              string
	// Fields has lines that begin with "+", "-", "~" or a space. The comparison has hidden their secrets.
	Fields []string `redact:"public"`
	// Group is the same for equal changes, whatever their objects. A change without one is never combined or left out of text output.
	Group string `redact:"public"`
}

func (c *Change) lines() (lines []string) {
	for line := range strings.Lines(c.Reason) {
		lines = append(lines, "  "+strings.TrimSuffix(line, "\n"))
	}
	return append(lines, c.Fields...)
}

// Effects are the types of changes in the order of a report, in which those that can lose data come first.
var Effects = []deployment.EffectType{deployment.Deleted, deployment.Recreated, deployment.Orphaned, deployment.Updated, deployment.Created}

// String returns the change without its object.
func (c *Change) String() string {
	outcome := strings.TrimSuffix(string(c.Type)+", "+c.Note, ", ")
	return strings.Join(append([]string{outcome}, printable(c.lines())...), "\n")
}

func printable(lines []string) []string { return lists.Map(lines, display.Printable) }

// plan collects changes. The zero value is empty.
type plan struct {
	byType  map[deployment.EffectType][]*step
	byGroup map[string]*step
}

// step is a change, with all places in which it is made.
type step struct {
	*Change
	places []string
	// others are further objects with the same change in the same places.
	others []string
}

// add ignores nil.
func (p *plan) add(c *Change) {
	if c == nil {
		return
	}
	if p.byType == nil {
		*p = plan{map[deployment.EffectType][]*step{}, map[string]*step{}}
	}
	s := p.byGroup[c.Group+c.Object]
	if s == nil || c.Group == "" {
		s = &step{Change: c}
		p.byGroup[c.Group+c.Object] = s
		p.byType[c.Type] = append(p.byType[c.Type], s)
	}
	s.places = append(s.places, c.Where)
}

// combineUpdates makes one step of many equal updates. A new version of a chart changes a label of each of its objects.
func (p *plan) combineUpdates() {
	key := func(s *step) string { return fmt.Sprint(s.Group, s.places) }
	equal := lists.Index(p.byType[deployment.Updated], key)
	var kept []*step
	for _, s := range p.byType[deployment.Updated] {
		if all := equal[key(s)]; s.Group == "" || s.Note != "" || len(all) <= examples || s == all[0] {
			kept = append(kept, s)
		} else {
			all[0].others = append(all[0].others, s.Object)
		}
	}
	if len(kept) > 0 {
		p.byType[deployment.Updated] = kept
	}
}

func (s *step) count() int { return len(s.places) * (1 + len(s.others)) }

func (s *step) lines() []string {
	if len(s.others) == 0 {
		return s.Change.lines()
	}
	return append(s.Change.lines(), "  the same for "+display.FirstNames(s.others, examples))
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
		n += s.count()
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
			if i == maxSteps && s.Group != "" && (effect == deployment.Updated || effect == deployment.Created) {
				fmt.Fprintf(&text, "  %-9s  %d more, which --verbose lists\n", effect, countObjects(steps[i:]))
				break
			}
			fmt.Fprintf(&text, "  %-9s  %s\n", effect, s.heading())
			for _, line := range printable(s.lines()) {
				if start := lineColours[line[0]]; colour && start != "" {
					line = start + line + "\x1b[0m"
				}
				fmt.Fprintf(&text, "    %s\n", line)
			}
		}
	}
	return "Changes:\n" + text.String() + "\n"
}
