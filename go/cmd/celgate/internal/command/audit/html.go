package audit

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

//go:embed page.html
var pageText string

var pageTemplate = template.Must(template.New("page").Funcs(template.FuncMap{
	"join":    strings.Join,
	"objects": objects,
	"number":  number,
}).Parse(pageText))

// maxRows and maxNames limit each policy's section, so that browsers and printers can handle the page.
const (
	maxRows  = 2000
	maxNames = 20
)

// htmlPage is the template's data.
type htmlPage struct {
	*Result
	Violated          []htmlPolicy
	Clean             []string
	Idle              []string
	Namespaces, Kinds []string
	// Passed is the number of objects that violate no policy.
	Passed int
}

// htmlPolicy is a policy with its bar widths, in percent of the longest bar.
type htmlPolicy struct {
	*Policy
	DeniedWidth, OthersWidth, ChangedWidth float64
	Rows                                   []*htmlRow
	// Hidden is the number of findings in omitted rows.
	Hidden int
}

// htmlRow groups the objects that have the same finding for a policy.
type htmlRow struct {
	row
	Names []string
	// Count is the number of findings, and More that of omitted names.
	Count, More int
}

func rowsOf(findings []row) (rows []*htmlRow, hidden int) {
	type key struct{ namespace, kind, text, effect string }
	for _, group := range lists.GroupBy(findings, func(f row) key { return key{f.Namespace, f.Kind, f.Text, f.Effect} }) {
		if len(rows) == maxRows {
			hidden += len(group)
			continue
		}
		names := lists.Map(group[:min(len(group), maxNames)], func(f row) string { return f.Name })
		rows = append(rows, &htmlRow{row: group[0], Names: names, Count: len(group), More: len(group) - len(names)})
	}
	return rows, hidden
}

func (r *Result) writeHTML(out io.Writer) error {
	page := htmlPage{Result: r, Clean: r.names(clean), Idle: r.names(idle), Passed: r.Checked - r.Denied - r.Others}
	most := 1
	for _, p := range r.All() {
		most = max(most, p.Objects()+p.Changed)
	}
	namespaces := sets.New[string]()
	kinds := sets.New[string]()
	for _, p := range lists.Filter(r.All(), eventful) {
		rows, hidden := rowsOf(p.rows())
		page.Violated = append(page.Violated, htmlPolicy{p, percent(p.Denied, most), percent(p.Others, most), percent(p.Changed, most), rows, hidden})
		for _, f := range rows {
			namespaces.Insert(f.Namespace)
			kinds.Insert(f.Kind)
		}
	}
	page.Namespaces = sets.List(namespaces.Delete(""))
	page.Kinds = sets.List(kinds)
	var text strings.Builder
	if err := pageTemplate.Execute(&text, page); err != nil {
		return fmt.Errorf("rendering HTML: %w", err)
	}
	// HTML escaping leaves workflow commands and control characters, and the page may be printed to a CI log.
	_, err := fmt.Fprintln(out, display.Lines(text.String()))
	return err
}

func percent(part, whole int) float64 { return 100 * float64(part) / float64(whole) }
