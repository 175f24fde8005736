package draft

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

const header = `# yaml-language-server: $schema=https://raw.githubusercontent.com/celgate/celgate/main/docs/celgate.schema.json
# Settings for ` + "`celgate check`" + `. Flags override them.
`

// writer collects the file, and a line for each decision that the user should know about.
type writer struct {
	*Draft
	file      strings.Builder
	decisions []string
	// everywhere has the names of the directories that one pattern excludes.
	everywhere map[string]bool
}

// Text returns the file, and a line for each decision that the user should know about.
func (d *Draft) Text() (text string, decisions []string) {
	w := &writer{Draft: d, everywhere: d.commonNames()}
	d.excludeDirectories(w.everywhere)
	d.notes = slices.DeleteFunc(d.notes, func(n note) bool { return d.isExcluded(n.path) })
	w.file.WriteString(header)
	w.section("A workload fails if its Pod is denied.", "pods: true")
	w.section("Anything that is not checked fails, unless it has an exception.", "# strict: true")
	w.writeCluster()
	w.writeClusters()
	w.writeVariables()
	w.writeCharts()
	w.writeExclusions()
	w.writeExceptions()
	return w.file.String(), w.decisions
}

func (w *writer) section(comment string, lines ...string) {
	fmt.Fprintf(&w.file, "\n# %s\n%s\n", display.Printable(comment), strings.Join(lines, "\n"))
}

func (w *writer) decide(key, value, comment string) {
	w.section(comment, key+":"+value)
	w.decisions = append(w.decisions, key+": "+comment)
}

// paths returns the path of each note for which a condition holds.
func (w *writer) paths(holds func(note) bool) []string {
	return lists.Map(lists.Filter(w.notes, holds), func(n note) string { return n.path })
}

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

func (w *writer) writeCluster() {
	withWorkloads := w.paths(func(n note) bool { return n.isWorkload })
	policies := distinct(w.paths(func(n note) bool { return n.isBinding && !slices.Contains(withWorkloads, n.path) }))
	if len(policies) == 1 { // several such overlays are likely to be for different clusters
		w.decide("policies", " ["+quote("./"+policies[0])+"]", "The policies of this kustomization apply to all objects.")
	} else {
		w.section("Files and directories with policies, bindings and params that apply to all objects.", "# policies: [policies/]")
	}
	if w.Snapshot != "" {
		w.decide("snapshot", " "+quote(w.Snapshot), "The cluster's version, CRDs, namespaces and policies.")
	}
	if n := len(w.paths(func(n note) bool { return n.lacksCRD })); n > 0 {
		w.decide("skipUnknown", " true",
			fmt.Sprintf("The CRDs of %s are missing. To check them, run `celgate snapshot`, or list their sources under `crds`.", display.Count(n, "object", "objects")))
	} else if w.NeedsPull && len(w.Clusters) > 0 {
		w.decide("skipUnknown", " true", "What is not downloaded yet may have objects whose CRDs are missing.")
	}
	if n := len(w.paths(func(n note) bool { return n.isTooLarge })); n > 0 {
		w.decide("serverSide", " true", fmt.Sprintf("Only `kubectl apply --server-side` can send %s of this size.", display.Count(n, "object", "objects")))
	}
}

func (w *writer) writeVariables() {
	variables := distinct(slices.Concat(lists.Map(w.notes, func(n note) []string { return n.variables })...))
	if len(variables) > 0 {
		var lines strings.Builder
		for _, name := range variables {
			fmt.Fprintf(&lines, "\n#   %s: \"\"", name)
		}
		w.decide("variables", lines.String(), "Verdicts depend on these. Give them values: "+display.Names(variables)+".")
	}
}

func (w *writer) writeExclusions() {
	lines := []string{"exclude:"}
	byReason := map[string][]string{}
	for _, path := range w.outermost() {
		reason := w.excluded[path]
		pattern := files.Literal(path)
		if name := filepath.Base(path); w.everywhere[name] {
			pattern = name + "/"
			path = "each " + pattern
		}
		lines = lists.AppendNew(lines, fmt.Sprintf("- %s # %s", quote(pattern), reason))
		byReason[reason] = lists.AppendNew(byReason[reason], path)
	}
	for _, reason := range slices.Sorted(maps.Keys(byReason)) {
		w.decisions = append(w.decisions, fmt.Sprintf("exclude: %s (%s).", display.Names(byReason[reason]), reason))
	}
	w.section("Files and directories that are not checked, written as in .gitignore.", append(lines, "# - /examples")...)
}

// writeExceptions excepts the blocked builds. With an exclusion, the bases of an overlay would count as overlays.
func (w *writer) writeExceptions() {
	lines := []string{"exceptions:"}
	for _, failure := range w.blocked {
		line := fmt.Sprintf("- {path: %s, cause: %s, reason: %q}", quote(files.Literal(failure.File)), failure.Cause, "it needs "+failure.Needs)
		if !slices.Contains(lines, line) && !w.isExcluded(failure.File) {
			lines = append(lines, line)
			w.decisions = append(w.decisions, fmt.Sprintf("exceptions: %s is not built, as it needs %s.", failure.File, failure.Needs))
		}
	}
	if slices.ContainsFunc(w.blocked, func(f *deployment.Failure) bool { return f.Cause == cause.NeedsDownload && !w.isExcluded(f.File) }) {
		w.decisions = append(w.decisions, "exceptions: To check what is remote, run `celgate pull`, and then remove those with `needs-download`.")
	}
	lines = append(lines, "# - {policy: no-host-network, kind: DaemonSet, name: node-exporter, reason: it measures the node}")
	w.section("Findings that do not count.", lines...)
}

var plain = regexp.MustCompile(`^[\w.-]*/[\w./-]*$`)

// quote returns a YAML string.
func quote(text string) string {
	if plain.MatchString(text) {
		return text
	}
	return strconv.Quote(text)
}

func (w *writer) writeClusters() {
	var lines strings.Builder
	var names []string
	for _, c := range w.Clusters {
		if w.isExcluded(c.EntryPoints[0]) || slices.Contains(names, c.Name) {
			continue
		}
		names = append(names, c.Name)
		fmt.Fprintf(&lines, "\n- {name: %s, entryPoints: [%s]", quote(c.Name), quote(c.EntryPoints[0]))
		if len(c.Values) > 0 {
			fmt.Fprintf(&lines, ", values: [%s]", quote(c.Values[0]))
		}
		lines.WriteString("}")
	}
	if len(names) > 0 {
		w.decide("clusters", lines.String(), "The entry points of Flux or Argo CD ("+display.Names(names)+"). Join those that are for one cluster.")
	}
}
