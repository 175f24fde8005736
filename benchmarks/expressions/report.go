package main

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/testing/measurement"
)

// report is the content of expressions.json.
type report struct {
	measurement.Origin
	CppVersion string  `json:"cel_expr_python,omitempty"`
	Lines      []*line `json:"lines"`
}

func newReport() *report {
	r := &report{Origin: measurement.NewOrigin()}
	r.Versions["cel crate"] = crateVersion("Cargo.lock", "cel")
	return r
}

func crateVersion(lock, name string) string {
	content, err := os.ReadFile(lock)
	if err != nil {
		return "unknown"
	}
	_, after, _ := strings.Cut(string(content), "\nname = \""+name+"\"\nversion = \"")
	version, _, _ := strings.Cut(after, "\"")
	return version
}

// comparison is an engine that celgate is compared with, as a column of the tables. If it has several configurations,
// the fastest one counts.
type comparison struct {
	title   string
	engines []string
}

var comparisons = []comparison{
	{"cel-go with cost", []string{"cel-go with cost", "cel-go with cost, maps"}},
	{"cel-go without cost", []string{"cel-go", "cel-go, maps"}},
	{celCrate, []string{celCrate}},
	{cpp, []string{cpp}},
}

// time returns the median time of an engine in nanoseconds, or 0 if it was not measured.
func (l *line) time(engine string) float64 {
	for _, result := range l.Results {
		if result.Engine == engine {
			return result.NsPerOp.Median
		}
	}
	return 0
}

// fastest returns the shortest time of a comparison's engines in nanoseconds, or 0 if none was measured.
func (l *line) fastest(r comparison) float64 {
	best := 0.0
	for _, engine := range r.engines {
		if t := l.time(engine); t > 0 && (best == 0 || t < best) {
			best = t
		}
	}
	return best
}

func (l *line) brief() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%10s", measurement.FormatTime(l.time(celgate)))
	for _, r := range comparisons {
		if t := l.fastest(r); t > 0 {
			fmt.Fprintf(&b, " %7.1f", t/l.time(celgate))
		} else {
			fmt.Fprintf(&b, " %7s", "-")
		}
	}
	return b.String()
}

// ratios returns how many times faster celgate is for each expression of the groups, in ascending order. slower is the
// number of expressions for which celgate is slower.
func (r *report) ratios(comparison comparison, groups ...string) (ratios []float64, slower int) {
	for _, l := range r.Lines {
		t := l.fastest(comparison)
		if t <= 0 || !slices.Contains(groups, l.Group) {
			continue
		}
		ratios = append(ratios, t/l.time(celgate))
		if t < l.time(celgate) {
			slower++
		}
	}
	slices.Sort(ratios)
	return ratios, slower
}

func geometricMean(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += math.Log(v)
	}
	return math.Exp(sum / float64(len(values)))
}

// groups returns the rows of the summary: each group, and then all groups of the corpus together.
func (r *report) groups() [][]string {
	var each []string
	for _, l := range r.Lines {
		if !slices.Contains(each, l.Group) {
			each = append(each, l.Group)
		}
	}
	var all [][]string
	var policies []string
	for _, group := range each {
		all = append(all, []string{group})
		if group != "synthetic" {
			policies = append(policies, group)
		}
	}
	if len(policies) > 1 {
		all = append(all, policies)
	}
	return all
}

func (r *report) summary() string {
	var b strings.Builder
	b.WriteString("| expressions | compared with | times faster (geometric mean) | smallest | largest | expressions compared | where celgate is slower |\n" +
		"| --- | --- | ---: | ---: | ---: | ---: | ---: |\n")
	for _, groups := range r.groups() {
		for _, comparison := range comparisons {
			ratios, slower := r.ratios(comparison, groups...)
			if len(ratios) == 0 {
				continue
			}
			fmt.Fprintf(&b, "| %s | %s | %.1f | %.1f | %.1f | %d | %d |\n",
				strings.Join(groups, " + "), comparison.title, geometricMean(ratios), ratios[0], ratios[len(ratios)-1], len(ratios), slower)
		}
	}
	return b.String() + "\n" + r.timePerElement()
}

// timePerElement returns a table of the time that one more element of a list takes. It is the difference between lists
// of two lengths, divided by the difference of the lengths.
func (r *report) timePerElement() string {
	engines := []string{"cel-go with cost", "cel-go", celgate, celCrate, cpp}
	var b strings.Builder
	for _, short := range r.Lines {
		name, found := strings.CutSuffix(short.Name, fmt.Sprintf("/%d", lengths[0]))
		if !found {
			continue
		}
		for _, long := range r.Lines {
			if long.Name != fmt.Sprintf("%s/%d", name, lengths[1]) {
				continue
			}
			fmt.Fprintf(&b, "| `%s` |", strings.ReplaceAll(short.Expression, "|", "\\|"))
			for _, e := range engines {
				if short.time(e) <= 0 || long.time(e) <= 0 {
					b.WriteString(" - |")
					continue
				}
				fmt.Fprintf(&b, " %.1f |", (long.time(e)-short.time(e))/float64(lengths[1]-lengths[0]))
			}
			b.WriteString("\n")
		}
	}
	if b.Len() == 0 {
		return ""
	}
	return fmt.Sprintf("| ns for one more element, in lists of %d to %d | %s |\n| --- |%s\n%s", lengths[0], lengths[1],
		strings.Join(engines, " | "), strings.Repeat(" ---: |", len(engines)), b.String())
}

// write writes expressions.json and expressions.md into dir.
func (r *report) write(dir string) error {
	return measurement.Write(dir, "expressions", r, r.markdown())
}

// redrawReport writes expressions.md again from the expressions.json in dir.
func redrawReport(dir string) error {
	r := &report{}
	if err := measurement.Read(dir, "expressions", r); err != nil {
		return err
	}
	return r.write(dir)
}

func (r *report) markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# CEL expressions in celgate and other engines\n\nMeasured by `make bench-expressions` at commit %s on %s, %s.\n",
		r.Commit, r.Date, r.Machine)
	fmt.Fprintf(&b, "Versions: cel-go %s in the environment of k8s.io/apiserver %s, the cel crate %s",
		r.Versions["github.com/google/cel-go"], r.Versions["k8s.io/apiserver"], r.Versions["cel crate"])
	if r.CppVersion != "" {
		fmt.Fprintf(&b, ", the C++ runtime of cel-expr-python %s", r.CppVersion)
	}
	b.WriteString(".\n\nA time is the CPU time of the engine's process for one evaluation, as the median of interleaved rounds. " +
		"The expressions read a Pod of 4 KiB that is already in the engine's own format. " +
		"celgate and \"cel-go with cost\" count costs, and their values and costs were compared. The others do not count costs. " +
		"cel-go ran with typed objects, as in the apiserver, and with maps. The table has the shorter time. " +
		"The C++ runtime is called from Python. The time of such a call was measured in the same rounds with the expression `true`, and subtracted.\n\n")
	b.WriteString(r.summary())
	b.WriteString("\n| synthetic expression | celgate | cel-go with cost | without cost | cel crate | C++ |\n| --- | ---: | ---: | ---: | ---: | ---: |\n")
	for _, l := range r.Lines {
		if l.Group == "synthetic" {
			b.WriteString(l.row("`" + strings.ReplaceAll(l.Expression, "|", "\\|") + "`"))
		}
	}
	b.WriteString("\nexpressions.json has all expressions of the corpus. These are the ten that take longest in celgate.\n\n" +
		"| expression | celgate | cel-go with cost | without cost | cel crate | C++ |\n| --- | ---: | ---: | ---: | ---: | ---: |\n")
	longest := slices.DeleteFunc(slices.Clone(r.Lines), func(l *line) bool { return l.Group == "synthetic" })
	slices.SortFunc(longest, func(a, b *line) int { return int(b.time(celgate) - a.time(celgate)) })
	for _, l := range longest[:min(10, len(longest))] {
		b.WriteString(l.row(l.Group + " " + l.Name))
	}
	return b.String() + "\n" + r.skipped()
}

func (l *line) row(title string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "| %s | %s |", title, measurement.FormatTime(l.time(celgate)))
	for _, comparison := range comparisons {
		if t := l.fastest(comparison); t > 0 {
			fmt.Fprintf(&b, " %s |", measurement.FormatTime(t))
		} else {
			b.WriteString(" - |")
		}
	}
	return b.String() + "\n"
}

// skipped returns a sentence with the number of expressions that were not measured, by engine and reason.
func (r *report) skipped() string {
	counts := map[string]int{}
	for _, l := range r.Lines {
		for _, result := range l.Results {
			if result.Skipped != "" {
				reason, _, _ := strings.Cut(result.Skipped, ":")
				counts[result.Engine+" "+reason]++
			}
		}
	}
	var parts []string
	for what, count := range counts {
		parts = append(parts, fmt.Sprintf("%s: %d", what, count))
	}
	slices.Sort(parts)
	if len(parts) == 0 {
		return "All engines were measured on all expressions.\n"
	}
	return "These expressions were not compared (expressions.json has the details): " + strings.Join(parts, ", ") + ".\n"
}
