package repository

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// A helmfile is a template that can run programs, so it is only searched. Each action stands for any name.
var (
	helmfileName     = regexp.MustCompile(`(?i)helmfile[^/]*(/[^/]+)?$`)
	helmfileTemplate = regexp.MustCompile(`/helmfile(\.d/[^/]+)?\.ya?ml\.gotmpl$`)
	helmfileKey      = regexp.MustCompile(`(?m)^\{?(releases|helmfiles|bases):`)
	helmfileAction   = regexp.MustCompile("\\{\\{.*?\\}\\}(`\\}\\})?")
	helmfileComment  = regexp.MustCompile(`(?m)(^|\s)#.*`)
	helmfileChart    = regexp.MustCompile(`\bchart: *["']?([\w./*-]+)`)
	helmfilePath     = regexp.MustCompile(`[\w./*-]+\.(ya?ml|json|gotmpl)\b`)
)

func isGoTemplate(name string) bool { return filepath.Ext(name) == ".gotmpl" }

// findHelmfiles skips the helmfiles, and takes the other Go templates off the entries.
func (r *Repository) findHelmfiles() {
	for _, file := range r.entries {
		if helmfileName.MatchString(filepath.ToSlash(file.Path)) {
			r.addHelmfile(file)
		}
	}
	count := len(r.entries)
	r.entries = slices.DeleteFunc(r.entries, func(file *File) bool { return isGoTemplate(file.Name) && !file.Named && file.skipped != Helmfile })
	r.others += count - len(r.entries)
}

// addHelmfile skips a file if it is a helmfile, and then those that it includes.
func (r *Repository) addHelmfile(file *File) {
	if file.Named || file.skipped != "" || slices.Contains(r.markers, filepath.Base(file.Path)) {
		return
	}
	content, _ := manifests.ReadText(r.files, file.Name) // the file reports the error when it is checked
	if !helmfileKey.Match(content) && !helmfileTemplate.MatchString(filepath.ToSlash(file.Path)) {
		return
	}
	file.skipped = Helmfile
	text := helmfileComment.ReplaceAllString(helmfileAction.ReplaceAllString(string(content), "*"), "")
	resolve := func(name string) string { return filepath.Join(filepath.Dir(file.Path), name) }
	for _, match := range helmfileChart.FindAllStringSubmatch(text, -1) {
		if strings.Trim(match[1], "*/") != "" { // otherwise it would match any chart
			r.helmfileCharts = append(r.helmfileCharts, resolve(match[1]))
		}
	}
	paths := lists.Map(helmfilePath.FindAllString(text, -1), resolve)
	r.helmfileInputs = append(append(r.helmfileInputs, paths...), file.Path, resolve("helmfile.lock"))
	includes := strings.Contains(text, "helmfiles:") || strings.Contains(text, "bases:")
	for _, other := range r.entries {
		if includes && matchesAny(paths, other.Path) {
			r.addHelmfile(other)
		}
	}
}

func matchesAny(patterns []string, path string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		matches, _ := filepath.Match(pattern, path) // only the name of a directory can make it invalid
		return matches || pattern == path
	})
}

// IsChartOfHelmfile reports whether a helmfile may deploy the chart in a directory.
func (r *Repository) IsChartOfHelmfile(dir string) bool {
	return matchesAny(r.helmfileCharts, files.Canonical(dir))
}

// HelmfileInputs returns canonical paths at or below which the helmfiles, their values and their charts are.
func (r *Repository) HelmfileInputs() (paths []string) {
	for _, path := range slices.Concat(r.helmfileInputs, r.helmfileCharts) {
		if before, _, isPattern := strings.Cut(path, "*"); isPattern {
			path = filepath.Dir(before)
		}
		paths = append(paths, path)
	}
	return paths
}
