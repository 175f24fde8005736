package config

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

const schemaURL = "https://raw.githubusercontent.com/celgate/celgate/main/docs/celgate.schema.json"

// Draft is a first celgate.yaml, made from the verdicts on a repository. Paths are relative to the repository.
type Draft struct {
	Charts   []string
	Snapshot string
	// Exclude has the reason for each path.
	Exclude map[string]string

	// unbuilt are the builds that have failed.
	unbuilt                []*repository.BuildError
	variables              []string
	unknownKinds, tooLarge int
	// withPolicies and withWorkloads are kustomizations.
	withPolicies, withWorkloads []string
}

// Add takes note of a verdict.
func (d *Draft) Add(v *verdict.Verdict) {
	if v.Tool == manifests.Kubectl && v.BuiltFrom != "" {
		if strings.HasSuffix(v.Kind, "AdmissionPolicyBinding") {
			d.withPolicies = append(d.withPolicies, v.BuiltFrom)
		} else if v.Pod != nil || v.Kind == "Pod" {
			d.withWorkloads = append(d.withWorkloads, v.BuiltFrom)
		}
	}
	d.variables = append(d.variables, v.Variables...)
	switch {
	case v.LacksDefinition():
		d.unknownKinds++
	case v.Hint == verdict.TooLargeHint:
		d.tooLarge++
	case v.BuildError != nil && !slices.ContainsFunc(d.unbuilt, func(e *repository.BuildError) bool { return e.File == v.File }):
		d.unbuilt = append(d.unbuilt, v.BuildError)
	}
}

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// quote returns a YAML string.
func quote(text string) string {
	if plain.MatchString(text) {
		return text
	}
	return strconv.Quote(text)
}

var plain = regexp.MustCompile(`^[\w.-]*/[\w./-]*$`)

// Text returns the file, and a line for each decision that the user should know about.
func (d *Draft) Text() (text string, decisions []string) {
	var file strings.Builder
	section := func(comment string, lines ...string) {
		fmt.Fprintf(&file, "\n# %s\n%s\n", display.Printable(comment), strings.Join(lines, "\n"))
	}
	decide := func(comment string, lines ...string) {
		section(comment, lines...)
		decisions = append(decisions, strings.SplitN(lines[0], ":", 2)[0]+": "+comment)
	}
	file.WriteString("# yaml-language-server: $schema=" + schemaURL + "\n# Settings for `celgate check`. Flags override them.\n")
	section("A workload fails if its Pod is denied.", "pods: true")
	// Several such kustomizations are likely to be for different clusters.
	if policies := slices.DeleteFunc(distinct(d.withPolicies), func(dir string) bool { return slices.Contains(d.withWorkloads, dir) }); len(policies) == 1 {
		decide("The policies of this kustomization apply to all objects.", "policies: ["+quote("./"+policies[0])+"]")
	} else {
		section("Files and directories with policies, bindings and params that apply to all objects.", "# policies: [policies/]")
	}
	if d.Snapshot != "" {
		decide("The cluster's version, CRDs, namespaces and policies.", "snapshot: "+quote(d.Snapshot))
	}
	if d.unknownKinds > 0 {
		decide(fmt.Sprintf("The CRDs of %s are missing. To check them, run `celgate snapshot`, or list CRDs under `with`.",
			display.Count(d.unknownKinds, "object", "objects")), "skipUnknown: true")
	}
	if d.tooLarge > 0 {
		decide(fmt.Sprintf("Only `kubectl apply --server-side` can send %s of this size.", display.Count(d.tooLarge, "object", "objects")), "serverSide: true")
	}
	if len(d.variables) > 0 {
		lines := []string{"variables:"}
		for _, name := range distinct(d.variables) {
			lines = append(lines, "#   "+name+`: ""`)
		}
		decide("Verdicts depend on these. Give them values: "+display.Names(distinct(d.variables))+".", lines...)
	}
	if len(d.Charts) > 0 {
		section("Charts are rendered with their own values, unless they are listed here.",
			"# charts:", "# - path: "+quote(d.Charts[0]), "#   values: ["+quote(filepath.Join(d.Charts[0], "values.yaml"))+"]")
	}
	lines := []string{"exclude:"}
	for _, path := range slices.Sorted(maps.Keys(d.Exclude)) {
		lines = append(lines, fmt.Sprintf("- %s # %s", quote("/"+path), d.Exclude[path]))
		decisions = append(decisions, fmt.Sprintf("exclude: %s, as %s.", path, d.Exclude[path]))
	}
	section("Files and directories that are not checked, written as in .gitignore.", append(lines, "# - /examples")...)
	// With an exclusion, the bases of an overlay would count as overlays.
	lines = []string{"exceptions:"}
	for _, e := range d.unbuilt {
		// A kustomization beside a chart may read what the chart renders.
		needs := func(other *repository.BuildError) bool {
			return other.Needs != "" && filepath.Dir(other.File) == filepath.Dir(e.File)
		}
		if at := slices.IndexFunc(d.unbuilt, needs); at >= 0 {
			lines = append(lines, fmt.Sprintf("- {path: %s, reason: %q}", quote("/"+e.File), "it needs "+d.unbuilt[at].Needs))
			decisions = append(decisions, fmt.Sprintf("exceptions: %s is not built, as it needs %s.", e.File, d.unbuilt[at].Needs))
		}
	}
	lines = append(lines, "# - {policy: no-host-network, kind: DaemonSet, name: node-exporter, reason: it measures the node}")
	section("Findings that do not count.", lines...)
	return file.String(), decisions
}
