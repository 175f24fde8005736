package provenance

import (
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// action is the text between {{ and }} in a template. Go's own parser is of no use here, as it rejects a whole file for
// one mistake.
type action struct {
	// start and end are offsets that include the braces.
	start, end int
	line       int
	body       string
}

// actionsIn returns the actions of a text, up to the first that is not closed.
func actionsIn(text string) iter.Seq[action] {
	return func(yield func(action) bool) {
		line := 1
		for rest := text; ; {
			before, inner, isOpened := strings.Cut(rest, "{{")
			isComment := strings.HasPrefix(strings.TrimLeft(inner, "- \t\n"), "/*")
			isClosed := true
			body := "/*"
			rest = inner
			if isComment {
				_, rest, isClosed = strings.Cut(rest, "*/")
			}
			code, after, hasBraces := strings.Cut(rest, "}}")
			if !isOpened || !isClosed || !hasBraces {
				return
			}
			if !isComment {
				body = strings.Trim(code, "- \t\r\n")
			}
			line += strings.Count(before, "\n")
			a := action{start: len(text) - len(inner) - len("{{"), end: len(text) - len(after), line: line, body: body}
			if !yield(a) {
				return
			}
			line += strings.Count(text[a.start:a.end], "\n")
			rest = after
		}
	}
}

// replaceActions replaces the actions for which replace returns true. All lines keep their numbers.
func replaceActions(text string, replace func(action) (string, bool)) string {
	var result strings.Builder
	copied := 0
	for a := range actionsIn(text) {
		if replacement, ok := replace(a); ok {
			result.WriteString(text[copied:a.start])
			result.WriteString(replacement)
			result.WriteString(strings.Repeat("\n", strings.Count(text[a.start:a.end], "\n")))
			copied = a.end
		}
	}
	return result.String() + text[copied:]
}

// withoutSilentActions removes the actions that have no output. Each named template begins a document.
func withoutSilentActions(text string) string {
	return replaceActions(text, func(a action) (string, bool) {
		if keyword.FindString(a.body) == "define" {
			return "---", true
		}
		return "", a.body == "/*" || keyword.MatchString(a.body) || assignment.MatchString(a.body)
	})
}

var (
	keyword = regexp.MustCompile(`^(?:else\s+with|else|if|with|range|end|define|block)\b`)
	// assignment captures a variable, the second one of a range, and the operator.
	assignment = regexp.MustCompile(`^\s*(\$\w+)(?:\s*,\s*(\$\w+))?\s*(:?=)`)
	// reference captures a variable or nothing, and the fields that follow. It also matches strings, to skip them.
	reference = regexp.MustCompile(`"[^"]*"|(\$\w*)([\w.]*)|\B(\.[\w.]*)`)
	// templateName captures the name of a template that is defined or included.
	templateName = regexp.MustCompile(`\b(?:define|include|template)\s+"([^"]*)"`)
)

// anyEntry is the step of a path for each element or entry that a range visits.
type anyEntry struct{}

// Limits for the paths that one action reads.
const (
	maxReads     = 6
	maxValuePath = 32
)

// template says what the lines of a file take from a chart's values.
type template struct {
	// reads has the paths within the values that the actions on a line print. uses also has those that they
	// only test, assign or iterate over.
	reads, uses map[int][]diagnosis.Path
	// includes has the named templates that a line inserts, and defines has the line of each name.
	includes map[int][]string
	defines  map[string]int
	// blocks are in the order of their first lines.
	blocks []*block
}

// block is the body of an if, a with, a range or a named template.
type block struct {
	first, last int
	// dot has the paths that the dot may stand for, and conditions those that decide whether the body is printed.
	dot, conditions []diagnosis.Path
}

// templateParser follows the dot and the variables through a file.
type templateParser struct {
	template
	// open begins with a block for the whole file.
	open      []*block
	variables map[string][]diagnosis.Path
}

func parseTemplate(text string) *template {
	p := &templateParser{open: []*block{{}}, variables: map[string][]diagnosis.Path{}}
	p.reads = map[int][]diagnosis.Path{}
	p.uses = map[int][]diagnosis.Path{}
	p.includes = map[int][]string{}
	p.defines = map[string]int{}
	for a := range actionsIn(text) {
		p.add(a)
	}
	return &p.template
}

func (p *templateParser) add(a action) {
	word := keyword.FindString(a.body)
	var ended block
	if closes := word == "end" || strings.HasPrefix(word, "else"); closes && len(p.open) > 1 {
		p.open[len(p.open)-1].last = a.line
		ended = *p.open[len(p.open)-1]
		p.open = p.open[:len(p.open)-1]
	}
	pipeline := a.body[len(word):]
	assigned := assignment.FindStringSubmatch(pipeline)
	if assigned != nil {
		pipeline = pipeline[len(assigned[0]):]
	}
	paths := p.resolve(pipeline)
	p.uses[a.line] = limited(append(p.uses[a.line], paths...))
	if word == "range" {
		paths = extended(paths, anyEntry{})
	}
	if assigned != nil {
		p.assign(assigned[1], assigned[3], paths)
		p.assign(assigned[2], assigned[3], paths)
	}
	name := templateName.FindStringSubmatch(a.body)
	switch {
	case word == "" && assigned == nil:
		p.reads[a.line] = limited(append(p.reads[a.line], paths...))
		if name != nil && len(p.includes[a.line]) < maxReads {
			p.includes[a.line] = append(p.includes[a.line], name[1])
		}
	case word == "define" && name != nil:
		p.defines[name[1]] = a.line
		p.begin(block{first: a.line})
	case word == "range", word == "block", strings.HasSuffix(word, "with"):
		p.begin(block{first: a.line, dot: paths})
	case word == "if", word == "else":
		p.begin(block{first: a.line, dot: p.dot(), conditions: limited(append(paths, ended.conditions...))})
	}
}

func (p *templateParser) begin(b block) {
	p.open = append(p.open, &b)
	p.blocks = append(p.blocks, &b)
}

func (p *templateParser) dot() []diagnosis.Path { return p.open[len(p.open)-1].dot }

func (p *templateParser) assign(variable, operator string, paths []diagnosis.Path) {
	if operator == "=" { // it is mostly conditional, so the old value may stay
		paths = slices.Concat(paths, p.variables[variable])
	}
	p.variables[variable] = limited(paths)
}

// resolve returns the paths within the values that a pipeline reads.
func (p *templateParser) resolve(pipeline string) (paths []diagnosis.Path) {
	for _, match := range reference.FindAllStringSubmatch(pipeline, maxFields) {
		variable := match[1]
		fields := pathOf(match[2] + match[3])
		switch root := slices.Index(fields, "Values"); {
		case root >= 0:
			paths = append(paths, fields[root+1:])
		case variable != "":
			paths = append(paths, extended(p.variables[variable], fields...)...)
		case match[3] != "":
			paths = append(paths, extended(p.dot(), fields...)...)
		}
	}
	return limited(paths)
}

func extended(paths []diagnosis.Path, steps ...any) []diagnosis.Path {
	return lists.Map(paths, func(path diagnosis.Path) diagnosis.Path { return slices.Concat(path, steps) })
}

// limited returns the first distinct paths that are within the limits.
func limited(paths []diagnosis.Path) (kept []diagnosis.Path) {
	for _, path := range paths {
		isKept := slices.ContainsFunc(kept, func(other diagnosis.Path) bool { return slices.Equal(other, path) })
		if !isKept && len(kept) < maxReads && len(path) <= maxValuePath {
			kept = append(kept, path)
		}
	}
	return kept
}

// blockAround returns the innermost block with a line, or an empty one.
func (t *template) blockAround(line int) *block {
	for _, b := range slices.Backward(t.blocks) {
		if b.first <= line && line <= b.last {
			return b
		}
	}
	return &block{}
}
