package explain

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// A policy is shown in full if it fits these limits. Otherwise only the deciding subexpressions are shown, in shorter lines.
const (
	wholeLines = 25
	wholeWidth = 300
	// shortWidth limits the width of an expression, and shortLines the number of its subexpressions.
	shortWidth = 100
	shortLines = 12
	// maxLine limits the width of every line, unless full output is requested.
	maxLine = 200
	// maxSameReason is the maximum number of policies with the same mismatch reason that are listed individually.
	maxSameReason = 3
)

// Text returns the human-readable explanation. Violated policies come first. Long ones are shortened unless full is set.
func (e *Explanation) Text(full bool) string {
	all := slices.Concat(e.Mutating, e.Policies)
	policies := lists.Filter(all, func(p *Policy) bool { return p.violated })
	policies = append(policies, lists.Filter(all, func(p *Policy) bool { return !p.violated })...)
	var paragraphs, closing []string
	groups := lists.Index(policies, (*Policy).summary)
	shortened := false
	for _, p := range policies {
		summary := p.summary()
		if group := groups[summary]; summary != "" && !full && (p.uneventful || len(group) > maxSameReason) {
			if group[0] == p {
				names := lists.Map(group, func(p *Policy) string { return p.Name })
				closing = append(closing,
					display.Shorten(fmt.Sprintf("%s: %s", display.Count(len(names), "policy", "policies"), summary), maxLine),
					"  "+display.Shorten(display.Names(names), maxLine))
			}
			shortened = true
			continue
		}
		lines := p.lines(false)
		if !full && (len(lines) > wholeLines || slices.ContainsFunc(lines, func(line string) bool { return utf8.RuneCountInString(line) > wholeWidth })) {
			lines = p.lines(true)
			shortened = true
		}
		paragraphs = append(paragraphs, strings.Join(lines, "\n"))
	}
	if shortened {
		paragraphs = append(paragraphs,
			strings.Join(append(closing, "Use --full to show all policies and subexpressions, or --policy NAME to show one policy."), "\n"))
	}
	var text strings.Builder
	for _, paragraph := range paragraphs {
		text.WriteString(display.Lines(paragraph) + "\n\n")
	}
	return text.String()
}

// summary returns a line under which the policy can be grouped with others, or "" if it needs more detail.
func (p *Policy) summary() string {
	switch {
	case p.Unmatched != "":
		return "no match: " + p.Unmatched
	case p.NotReached:
		return "not evaluated, because the request is rejected earlier"
	case !p.uneventful:
		return ""
	case slices.ContainsFunc(p.Bindings, func(b *Binding) bool {
		return slices.ContainsFunc(b.Params, func(e *Evaluation) bool { return !e.Excluded })
	}):
		return "all validations are true"
	}
	return "no match: excluded by a binding or a match condition"
}

// printer collects the lines of a policy.
type printer struct {
	lines []string
	short bool
}

func (p *printer) add(depth int, format string, args ...any) {
	indent := strings.Repeat("  ", depth)
	for i, line := range strings.Split(fmt.Sprintf(format, args...), "\n") {
		line = indent + strings.Repeat("  ", min(i, 1)) + line
		if p.short {
			line = display.Shorten(line, maxLine)
		}
		p.lines = append(p.lines, line)
	}
}

func (p *Policy) lines(short bool) []string {
	out := &printer{short: short}
	switch {
	case p.Unmatched != "":
		out.add(0, "%s does not match: %s", p.Name, p.Unmatched)
	case p.NotReached:
		out.add(0, "%s is not evaluated: the request is rejected earlier", p.Name)
	case p.Error != "":
		out.add(0, "%s matches\nerror: %s", p.Name, p.Error)
	default:
		out.add(0, "%s matches", p.Name)
	}
	for _, binding := range p.Bindings {
		switch {
		case binding.Unmatched != "":
			out.add(1, "binding %s does not match: %s", binding.Name, binding.Unmatched)
		case len(binding.Actions) > 0:
			out.add(1, "binding %s (%s)", binding.Name, strings.Join(binding.Actions, ", "))
		default:
			out.add(1, "binding %s", binding.Name)
		}
		if binding.Error != "" {
			out.add(2, "error: %s", binding.Error)
		}
		for _, e := range binding.Params {
			depth := 2
			if e.Param != "" {
				out.add(2, "param %s", e.Param)
				depth++
			}
			out.evaluation(e, depth)
		}
	}
	return out.lines
}

func (p *printer) evaluation(e *Evaluation, depth int) {
	switch {
	case e.Excluded:
		excluding := e.Conditions[len(e.Conditions)-1]
		p.add(depth, "excluded by its match condition %s", excluding.Name)
		p.tree(excluding, depth)
		return
	case e.conditionsFailed:
		suffix := ""
		if len(e.Errors) == 0 {
			suffix = ignored
		}
		p.add(depth, "its match conditions fail%s", suffix)
		failing := lists.Filter(e.Conditions, func(v *Value) bool { return v.Error != "" })
		for _, condition := range failing {
			p.tree(condition, depth)
		}
		if len(failing) > 0 {
			return
		}
	}
	for _, text := range e.Errors {
		p.add(depth, "error: %s", text)
	}
	passed := lists.Filter(e.Validations, func(v *Value) bool { return !v.failed })
	for _, value := range e.Validations {
		if value.failed {
			p.tree(value, depth)
		}
	}
	if p.short && len(passed) > 0 && len(passed) < len(e.Validations) {
		p.add(depth, "%s true", display.Count(len(passed), "other validation is", "other validations are"))
		passed = nil
	}
	for _, value := range slices.Concat(passed, e.Mutations) {
		p.tree(value, depth)
	}
	for _, change := range e.Changes {
		for _, line := range change.Lines() {
			p.add(depth, "%s", line)
		}
	}
	for _, change := range e.Pruned {
		p.add(depth, "the server drops %s: the CRD has no such field", objectdiff.PathText(change.Path))
	}
	if len(e.Mutations) > 0 && len(e.Changes) == 0 {
		p.add(depth, "no changes")
	}
	for _, note := range e.Notes {
		p.add(depth, "note: %s", note)
	}
}

// tree prints a top-level expression and its subexpressions.
func (p *printer) tree(v *Value, depth int) {
	p.value(v, depth)
	defaultMessage := "failed expression: " + strings.TrimSpace(v.Expression)
	if p.short && v.Message != "" && v.Message != defaultMessage {
		p.add(depth+1, "message: %s", v.Message)
	}
	first := len(p.lines)
	p.parts(v, depth+1)
	if more := len(p.lines) - first - shortLines; p.short && more > 1 {
		p.lines = p.lines[:first+shortLines]
		p.add(depth+1, "and %d more subexpressions", more)
	}
}

// parts prints the subexpressions of a value. In short mode it omits those that do not affect the result, and replaces
// a long one by its own subexpressions.
func (p *printer) parts(v *Value, depth int) {
	for _, part := range v.Parts {
		switch {
		case !p.short:
		case part.incidental:
			continue
		case len(part.Parts) > 0 && part.element == "" && (part.Name != "" || utf8.RuneCountInString(oneLine(part.Expression)) > shortWidth):
			p.parts(part, depth)
			continue
		}
		p.value(part, depth)
		p.parts(part, depth+1)
	}
}

func (p *printer) value(v *Value, depth int) {
	expression := oneLine(v.Expression)
	if p.short && v.element != "" && len(v.Parts) > 0 {
		expression = "with " + v.element
	}
	if p.short {
		expression = display.Shorten(expression, shortWidth)
	}
	if v.Name != "" {
		expression = v.Name + ": " + expression
	}
	result := v.Text
	if v.Error != "" {
		result = "error: " + v.Error
	}
	p.add(depth, "%s  →  %s", expression, result)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// ShortenMessage truncates a verdict's message to the size of an explanation.
func ShortenMessage(message string) string {
	lines := strings.Split(message, "\n")
	if len(lines) > shortLines {
		lines = append(lines[:shortLines], fmt.Sprintf("and %d more lines", len(lines)-shortLines))
	}
	for i, line := range lines {
		lines[i] = display.Shorten(line, wholeWidth)
	}
	return strings.Join(lines, "\n")
}
