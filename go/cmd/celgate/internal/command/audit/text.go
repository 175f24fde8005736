package audit

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Formats are the values of --output.
var Formats = []string{"text", "json", "html"}

// Write writes the result in a format.
func (r *Result) Write(out io.Writer, format string, colour bool) error {
	switch format {
	case "json":
		return r.writeJSON(out)
	case "html":
		return r.writeHTML(out)
	default:
		return r.writeText(out, colour)
	}
}

func (r *Result) writeJSON(out io.Writer) error {
	line, err := display.JSON(r)
	if err != nil {
		return err
	}
	var indented bytes.Buffer
	if err := json.Indent(&indented, append(line, '\n'), "", "  "); err != nil {
		return fmt.Errorf("indenting JSON: %w", err)
	}
	_, err = indented.WriteTo(out)
	return err
}

const (
	red    = "\x1b[31m"
	yellow = "\x1b[33m"
	plain  = "\x1b[0m"
)

func (r *Result) writeText(out io.Writer, colour bool) error {
	text := bufio.NewWriter(out)
	paint := func(colourCode, words string) string {
		if colour {
			return colourCode + words + plain
		}
		return words
	}
	for _, p := range lists.Filter(r.All(), eventful) {
		var counts []string
		if p.Denied > 0 {
			counts = append(counts, paint(red, objects(p.Denied)+" denied"))
		}
		if p.Others > 0 {
			counts = append(counts, paint(yellow, objects(p.Others)+" would be denied if enforced"))
		}
		if p.Changed > 0 {
			counts = append(counts, objects(p.Changed)+" would be changed")
		}
		fmt.Fprintf(text, "%s: %s\n", display.Printable(p.Name), strings.Join(counts, ", "))
		writeTable(text, p.rows())
		fmt.Fprintln(text)
	}
	if idle := r.names(idle); len(idle) > 0 {
		fmt.Fprintf(text, "Policies that match no object: %s\n", display.Printable(strings.Join(idle, ", ")))
	}
	for _, warning := range r.Warnings {
		fmt.Fprintf(text, "Warning: %s.\n", display.Printable(warning))
	}
	fmt.Fprintln(text, r.VersionText()+display.Printable(r.Summary()))
	return text.Flush()
}

// row is a finding or a mutation.
type row struct {
	*Subject
	Text string
	// Effect is denied, others or changed, as the counters are named.
	Effect string
}

func (p *Policy) rows() (rows []row) {
	for _, f := range p.Findings {
		rows = append(rows, row{&f.Subject, f.Text(), map[bool]string{true: "denied", false: "others"}[f.Denied]})
	}
	for _, m := range p.Mutations {
		rows = append(rows, row{&m.Subject, m.Text(), "changed"})
	}
	return rows
}

// writeTable aligns findings in columns. Column widths are capped, so that one long name does not shift all messages.
func writeTable(text io.Writer, findings []row) {
	const longest = 48
	namespaces := 0
	names := 0
	for _, f := range findings {
		namespaces = max(namespaces, min(utf8.RuneCountInString(f.Namespace), longest))
		names = max(names, min(utf8.RuneCountInString(f.Object()), longest))
	}
	if namespaces > 0 {
		namespaces += 2
	}
	for _, f := range findings {
		fmt.Fprintln(text, display.Printable(fmt.Sprintf("  %-*s%-*s  %s", namespaces, f.Namespace, names, f.Object(), oneLine(f.Text))))
	}
}

// oneLine collapses a user-written, possibly multi-line message into one line.
func oneLine(text string) string {
	return strings.Join(strings.Fields(text), " ")
}

// These classify policies.
func eventful(p *Policy) bool { return len(p.Findings)+len(p.Mutations) > 0 }
func unbound(p *Policy) bool  { return !p.bound }
func idle(p *Policy) bool     { return p.bound && !p.Matched }
func clean(p *Policy) bool    { return p.Matched && !eventful(p) }

// names returns the sorted names of the policies that satisfy a predicate.
func (r *Result) names(of func(*Policy) bool) []string {
	names := lists.Map(lists.Filter(r.All(), of), func(p *Policy) string { return p.Name })
	slices.Sort(names)
	return names
}

// Summary returns the summary line with the object counts.
func (r *Result) Summary() string {
	where := "cluster " + r.Cluster
	if r.Namespace != "" {
		where = "namespace " + r.Namespace + " of " + where
	}
	if len(r.All()) == 0 && len(r.Problems) > 0 {
		return fmt.Sprintf("No policies of %s could be read.", where)
	}
	if len(r.All()) == 0 {
		return fmt.Sprintf("There are no policies for %s.", where)
	}
	inForce := len(r.All()) - len(r.names(unbound))
	text := fmt.Sprintf("%s of %s checked against %s: %s denied, %s would be denied if enforced",
		objects(r.Checked), where, display.Count(inForce, "policy", "policies"), number(r.Denied), number(r.Others))
	if len(r.Mutating) > 0 {
		text += fmt.Sprintf(", %s would be changed", number(r.Changed))
	}
	return text + "."
}

func objects(count int) string {
	if count == 1 {
		return "1 object"
	}
	return number(count) + " objects"
}

// number formats a count with thousands separators.
func number(count int) string { return message.NewPrinter(language.English).Sprint(count) }
