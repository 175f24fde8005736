package report

import (
	"fmt"
	"html"
	"io"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Overview is the beginning of a Markdown report. Only Base may have text from the user.
type Overview struct {
	// Level is Error if the check fails.
	Level   Level
	Verdict string
	// Base is empty if there is none. Counts consists of sentences.
	Base, Counts string
}

// Sizes are in bytes.
const (
	// maxReport leaves room for headings and notes about cuts. GitHub refuses a comment with more than 65,536 characters.
	maxReport  = 60_000
	maxSummary = 6_000
	maxMessage = 3_000
)

// visibleFindings is the number of findings whose titles are not folded.
const visibleFindings = 10

var icons = map[Level]string{OK: "✅", Notice: "ℹ️", Warning: "⚠️", Error: "❌"}

// markdown writes a report for a pull request.
type markdown struct {
	unflushed
	out      io.Writer
	findings groups
	plan     plan
}

// NewMarkdown returns a writer of GitHub's Markdown.
func NewMarkdown(out io.Writer) Writer { return &markdown{out: out} }

// MarkdownError returns the report of a run that has ended with an error.
func MarkdownError(err error) string {
	return heading(Error, "the check could not run") + fenced("text", wrapped(err.Error(), maxMessage)) + "\n"
}

func heading(level Level, verdict string) string {
	return "### " + icons[level] + " celgate: " + verdict + "\n\n"
}

// Add implements Writer.
func (m *markdown) Add(safe redact.Safe[Result]) error {
	r := safe.Value()
	m.plan.add(r.Change)
	if r.Level != OK {
		m.findings.add(r)
	}
	return nil
}

// Close implements Writer. Findings get the room that changes leave, but at least half of it.
func (m *markdown) Close(summary redact.Safe[Summary]) error {
	m.plan.combineUpdates()
	start := summary.Value().Overview.markdown()
	end := folded("What was checked", fenced("text", wrapped(summary.Value().Full, maxSummary)), false)
	room := maxReport - len(start) - len(end)
	findings := findingsSection(m.findings.take(), room-len(m.plan.markdown(room/2)))
	_, err := fmt.Fprintln(m.out, start+findings+m.plan.markdown(room-len(findings))+end)
	return err
}

func (o Overview) markdown() string {
	counts := o.Counts
	if o.Base != "" {
		counts = "Compared with " + code(o.Base) + ": " + counts
	}
	return heading(o.Level, o.Verdict) + "<p>" + counts + "</p>\n\n"
}

// findingsSection has the most severe findings that fit. Only the first error is unfolded.
func findingsSection(findings []*finding, room int) string {
	if len(findings) == 0 {
		return ""
	}
	slices.SortStableFunc(findings, func(a, b *finding) int { return int(b.Level - a.Level) })
	var visible, rest strings.Builder
	var inRest, cut int
	for i, f := range findings {
		title := icons[f.Level] + " " + code(f.Title)
		if f.count > 1 {
			title += fmt.Sprintf(" and %d more", f.count-1)
		}
		body := fenced("text", wrapped(f.Place.String()+"\n"+f.Text.String(), maxMessage))
		block := folded(title+" "+html.EscapeString(f.Outcome), body, i == 0 && f.Level == Error)
		room -= len(block)
		switch {
		case room < 0:
			cut += f.count
		case i < visibleFindings:
			visible.WriteString(block)
		default:
			rest.WriteString(block)
			inRest += f.count
		}
	}
	if inRest > 0 {
		visible.WriteString(folded(display.Count(inRest, "more finding", "more findings"), rest.String(), false))
	}
	return "#### Findings\n\n" + visible.String() + "\n" + cutNote("", cut, "finding", "findings")
}

func cutNote(prefix string, n int, one, many string) string {
	if n == 0 {
		return ""
	}
	return "_Cut to fit GitHub's size limit: " + prefix + display.Count(n, one, many) + ". Text output with `--verbose` has everything._\n\n"
}

// markdown has a block for each type of change. If room is short, it leaves out fields before it leaves out objects.
func (p *plan) markdown(room int) string {
	if p.byType == nil {
		return ""
	}
	named, room := p.fitHeadings(room)
	var text strings.Builder
	var cutObjects, cutFields int
	for _, effect := range Effects {
		steps := p.byType[effect]
		var lines []string
		for _, s := range steps {
			if !named[s] {
				cutObjects += s.count()
				continue
			}
			lines = append(lines, s.diffHeading())
			fields := s.diffLines()
			if size := len(fenced("", fields)); size <= room {
				room -= size
				lines = append(lines, fields...)
			} else if len(fields) > 0 {
				cutFields += s.count()
			}
		}
		if len(lines) > 0 {
			text.WriteString(folded(stepsTitle(steps), fenced("diff", lines), false))
		}
	}
	return "#### Changes\n\n" + text.String() + "\n" +
		cutNote("the details of ", cutFields, "change", "changes") + cutNote("", cutObjects, "change", "changes")
}

// fitHeadings returns the steps whose names fit, and the room that they leave.
func (p *plan) fitHeadings(room int) (named map[*step]bool, left int) {
	named = map[*step]bool{}
	for _, effect := range Effects {
		for i, s := range p.byType[effect] {
			if i == 0 {
				room -= len(stepsTitle(p.byType[effect]))
			}
			room -= len(s.diffHeading()) + 1
			named[s] = room >= 0
		}
	}
	return named, room
}

// stepsTitle counts steps of one type, and names the first.
func stepsTitle(steps []*step) string {
	names := lists.Map(steps[:min(len(steps), examples)], func(s *step) string { return code(s.Object) })
	if len(steps) > examples {
		names = append(names, "…")
	}
	return fmt.Sprintf("<b>%d %s</b>: %s", countObjects(steps), steps[0].Type, strings.Join(slices.Compact(names), ", "))
}

func (s *step) diffHeading() string { return "@@ " + s.heading() + " @@" }

// diffLines marks a changed line with "!", which GitHub highlights.
func (s *step) diffLines() (lines []string) {
	for _, line := range s.lines() {
		if rest, ok := strings.CutPrefix(line, "~"); ok {
			line = "!" + rest
		}
		lines = append(lines, line)
	}
	return lines
}

// Text from files reaches Markdown only through code and fenced. In code, GitHub makes no links, mentions or emoji.

// maxName is the number of characters of inline code.
const maxName = 160

// code returns inline code for a line of an HTML block, in which Markdown's own syntax has no meaning.
func code(text string) string {
	return "<code>" + html.EscapeString(display.Printable(display.Shorten(text, maxName))) + "</code>"
}

// fenced returns a code block that no line can end.
func fenced(language string, lines []string) string {
	safe := printable(lines)
	for i, line := range safe {
		if strings.HasPrefix(strings.TrimSpace(line), "```") && !strings.HasPrefix(line, "    ") { // a fence is indented by at most three spaces
			safe[i] = "    " + line
		}
	}
	return "```" + language + "\n" + strings.Join(safe, "\n") + "\n```\n"
}

// folded hides Markdown below a line of HTML.
func folded(summary, body string, isOpen bool) string {
	tag := "<details>"
	if isOpen {
		tag = "<details open>"
	}
	return tag + "<summary>" + summary + "</summary>\n\n" + body + "\n</details>\n"
}

// columns is about the width of a code block in a comment. GitHub does not wrap longer lines.
const columns = 104

// wrapped breaks lines between words. It stops after limit bytes, and says so.
func wrapped(text string, limit int) (lines []string) {
	text = display.Lines(text)
	if len(text) > limit {
		text = strings.ToValidUTF8(text[:limit], "") + "…\n(cut for size: text output has the rest)"
	}
	for line := range strings.SplitSeq(text, "\n") {
		current := ""
		for word := range strings.SplitAfterSeq(line, " ") {
			if strings.HasPrefix(strings.TrimPrefix(word, "["), `{"`) { // the server quotes whole structs, and gives its reason after them
				word = display.Shorten(word, columns/2)
			}
			if len(current)+len(word) > columns && strings.TrimSpace(current) != "" {
				lines = append(lines, strings.TrimRight(current, " "))
				current = "  "
			}
			current += word
		}
		lines = append(lines, current)
	}
	return lines
}
