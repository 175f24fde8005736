package upgrade

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Kind is what changes.
type Kind string

// The kinds.
const (
	// Decision is for a request that one version admits and the other denies.
	Decision    Kind = "decision"
	Compilation Kind = "compilation"
	Unserved    Kind = "unserved"
	// Rejected is for a policy that works if it is stored, but cannot be created.
	Rejected Kind = "rejected"
	Unknown  Kind = "unknown"
	// Violation is for an expression whose result changes without changing the decision, such as under the action Warn.
	Violation Kind = "violation"
	Mutation  Kind = "mutation"
	Cost      Kind = "cost"
	// Risk is for something that may change requests that were not sent.
	Risk    Kind = "risk"
	Message Kind = "message"
)

type kindInfo struct {
	Kind
	level   report.Level
	outcome string
}

// kinds are in the order of the report.
var kinds = []kindInfo{
	{Decision, report.Error, "decision changes"},
	{Compilation, report.Error, "no longer compiles"},
	{Unserved, report.Error, "no longer served"},
	{Rejected, report.Error, "can no longer be created"},
	{Unknown, report.Error, "cannot be compared"},
	{Violation, report.Warning, "result changes, but not the decision"},
	{Mutation, report.Warning, "mutation changes"},
	{Cost, report.Warning, "cost comes close to a limit"},
	{Risk, report.Warning, "may change other requests"},
	{Message, report.Notice, "message changes"},
}

// Change is a difference between the versions.
type Change struct {
	manifests.Place
	Change Kind `json:"change"`
	// Object is the kind and name of the policy or other object that the change is about.
	Object string `json:"object"`
	Policy string `json:"policy,omitempty"`
	Field  string `json:"field,omitempty"`
	Text   string `json:"text,omitempty"`
	Explanation
	// Count is the number of evaluations that show the change, and Examples are the first of them.
	Count    int       `json:"count,omitempty"`
	Examples []Example `json:"examples,omitempty"`
	// Deployments are the affected overlays and releases, if the policy, its bindings or its params differ between them.
	Deployments []string `json:"deployments,omitempty"`
	// Copies are the other places that define an equal policy.
	Copies []string `json:"copies,omitempty"`

	subjects []*subject
	// lineInField is a line of the field's text, or 0 for the field itself.
	lineInField int
}

// Example is a request that shows a change.
type Example struct {
	manifests.Place `json:"-"`
	// Source is the position of the object in a file, "cluster", or "" for a typical object.
	Source  string `json:"source,omitempty"`
	Object  string `json:"object"`
	Binding string `json:"binding,omitempty"`
	Param   string `json:"param,omitempty"`
	Before  string `json:"before"`
	After   string `json:"after"`
}

// maxExamples bounds the memory for a large cluster.
const maxExamples = 1000

type changeKey struct {
	manifests.Place
	change              Kind
	object, field, text string
	Explanation
}

// add adds a change, or the examples of one that is known.
func (c *comparison) add(change *Change, examples ...Example) {
	key := changeKey{change.Place, change.Change, change.Object, change.Field, change.Text, change.Explanation}
	if c.byKey[key] == nil {
		c.byKey[key] = change
		c.changes = append(c.changes, change)
	}
	known := c.byKey[key]
	known.subjects = lists.AppendNew(known.subjects, change.subjects...)
	for _, example := range examples {
		if example.File == "" && slices.Contains(known.Examples, example) {
			continue // the same typical object in another deployment
		}
		known.Count++
		if len(known.Examples) < maxExamples {
			example.Source = example.Place.String()
			known.Examples = append(known.Examples, example)
		}
	}
}

// addAbout adds a change of a policy, at its field.
func (c *comparison) addAbout(s *subject, change *Change, examples ...Example) {
	change.Place = s.lines.Place(s.place, change.Field, change.lineInField)
	change.Object = s.Kind() + " " + s.Name
	change.Policy = s.Name
	change.subjects = []*subject{s}
	c.add(change, examples...)
}

func (c *Change) rank() int {
	return slices.IndexFunc(kinds, func(kind kindInfo) bool { return kind.Kind == c.Change })
}

func (c *Change) level() report.Level { return kinds[c.rank()].level }

func compareChanges(a, b *Change) int {
	return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Object, b.Object))
}

// maxOutcome is the length at which the text output truncates an outcome. Errors quote whole expressions.
const maxOutcome = 300

// Result returns the change's entry in a report. Package sides has hidden the values of Secrets.
func (c *Change) Result(from, to kubeversion.Minor) redact.Safe[report.Result] {
	var lines []string
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, label+text)
		}
	}
	var objects []string
	for _, example := range c.Examples {
		name := example.Object
		if example.Line > 0 {
			name += fmt.Sprintf(" (%s)", example.Place)
		}
		objects = lists.AppendNew(objects, name)
	}
	switch {
	case len(objects) > 0:
		add("", strings.TrimPrefix(c.Field+", for "+objects[0], ", "))
		for i, text := range []string{c.Examples[0].Before, c.Examples[0].After} {
			add([]kubeversion.Minor{from, to}[i].String()+": ", display.Shorten(strings.Join(strings.Fields(text), " "), maxOutcome))
		}
		add("Note: ", c.Text)
		if c.Count > len(c.Examples) {
			add("Also: ", fmt.Sprintf("%d other evaluations", c.Count-1))
		} else {
			add("Also: ", display.Names(objects[1:]))
		}
	case c.Field != "" && c.Text != "":
		add(c.Field+": ", c.Text)
	default:
		add("", display.Shorten(c.Text, 2*maxOutcome))
	}
	add("In: ", display.Names(c.Deployments))
	add("Copies: ", display.Names(c.Copies))
	add("Cause: ", c.Reason)
	add("Fix: ", c.Fix)
	kind := kinds[c.rank()]
	return redact.Hide(report.Result{
		Place: c.Place, Level: kind.level, Title: c.Object, Outcome: kind.outcome, Rule: cmp.Or(c.Cause, string(c.Change)), RuleDescription: c.Reason,
		Text: report.Say(lines...), Details: c,
	}, nil)
}
