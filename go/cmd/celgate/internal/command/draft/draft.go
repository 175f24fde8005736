// Package draft makes a first celgate.yaml from the verdicts on a repository.
package draft

import (
	"cmp"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Draft collects what the settings should say. Paths are relative to the repository.
type Draft struct {
	Snapshot string
	Clusters []settings.ManagedCluster
	// Installed are the releases that were checked, even if they have no objects.
	Installed []settings.Chart
	// NeedsPull is true if something is not downloaded.
	NeedsPull bool

	// excluded has the reason for each path.
	excluded map[string]string
	// sources are all files that may have manifests.
	sources []manifests.Source
	// blocked are the builds that need a download or a plugin.
	blocked  []*deployment.Failure
	notes    []note
	releases []settings.Chart
}

// note is what a verdict suggests. It does not count if its path is excluded in the end.
type note struct {
	path      string
	variables []string
	// The path of a binding or a workload is that of its overlay.
	lacksCRD, isTooLarge, isChart, isUnbuilt, isBinding, isWorkload bool
}

// Exclude proposes to exclude a path. reason becomes a comment.
func (d *Draft) Exclude(path, reason string) {
	if d.excluded == nil {
		d.excluded = map[string]string{}
	}
	d.excluded[path] = cmp.Or(d.excluded[path], reason)
}

// isBelowExcluded reports whether a directory above a path is excluded.
func (d *Draft) isBelowExcluded(path string) bool {
	for dir := range files.Ancestors(path) {
		if d.excluded[dir] != "" {
			return true
		}
	}
	return false
}

func (d *Draft) isExcluded(path string) bool {
	return d.excluded[path] != "" || d.isBelowExcluded(path)
}

// Add takes note of a verdict.
func (d *Draft) Add(fsys *files.FS, v *assessment.Verdict, deployer string) {
	if v.Entry.Excluded { // a build that is not test data deploys it
		delete(d.excluded, TestDirOf(v.File))
		delete(d.excluded, v.File)
	}
	path := cmp.Or(v.BuiltFrom, v.File)
	isOverlay := deployer == kubectl.Name && v.BuiltFrom != ""
	d.notes = append(d.notes, note{
		path: path, variables: v.Variables, lacksCRD: v.Cause == cause.NoCRD, isUnbuilt: v.Cause == cause.BuildFailed,
		isTooLarge: v.TooLarge && deployer == kubectl.Name,
		isChart:    deployer == helm.Name && v.BuiltFrom != "",
		isBinding:  isOverlay && strings.HasSuffix(v.Kind, "AdmissionPolicyBinding"),
		isWorkload: isOverlay && (v.Pod != nil || v.Kind == "Pod"),
	})
	failure := v.Entry.Failure
	isPlain := deployer == kubectl.Name && v.BuiltFrom == ""
	d.NeedsPull = d.NeedsPull || v.Cause == cause.NeedsDownload
	switch {
	case failure != nil && failure.IsUnchecked:
	case failure != nil && failure.Needs != "":
		d.blocked = append(d.blocked, failure)
	case failure != nil && failure.What == "kustomization" && filepath.Dir(v.File) != "." && files.Exists(filepath.Join(filepath.Dir(v.File), helm.ChartFile)):
		d.Exclude(filepath.Dir(v.File), "a kustomization that needs the output of its chart")
	case isPlain && (failure != nil || v.Decision == cluster.Denied) && isTemplate(fsys, v):
		d.Exclude(v.File, "template")
	}
}

var (
	testData = regexp.MustCompile(`^(?i)[._]*(test[-_]?data|test[-_]?fixtures|fixtures|test[-_]?cases|snapshots__|chainsaw-tests?|kyverno-tests?)_*$`)
	// tests matches names that are common for tests only at the top. Below it, they are often environments.
	tests    = regexp.MustCompile(`^(tests|e2e|test/(e2e|integration|conformance))$`)
	template = regexp.MustCompile(`\{\{|\{%|<%|(?m)^#@`)
	samples  = regexp.MustCompile(`(^|/)(docs?|examples?|samples?)(/|$)`)
	// templateName matches files such as web.tmpl.yaml, and the directories of generators.
	templateName = regexp.MustCompile(`[._-](tmpl|tpl|template|j2)\.\w+$|(^|/)(templates|skeleton|scaffolds?)/|\{\{`)
)

// AddFile proposes to exclude the directory of test data that a file is in, if the file has something to check.
func (d *Draft) AddFile(source manifests.Source) {
	d.sources = append(d.sources, source)
	if dir := TestDirOf(source.Name); dir != "" && !d.isExcluded(dir) && hasContent(source) {
		d.Exclude(dir, "test data")
	}
}

// hasContent reports whether a file has objects, or makes its directory a build.
func hasContent(source manifests.Source) bool {
	name := filepath.Base(source.Name)
	return name == helm.ChartFile || slices.Contains(kustomize.FileNames, name) || source.HasObjects()
}

// TestDirOf returns the outermost directory of test data in a relative path, or "".
func TestDirOf(path string) string {
	dir := ""
	for name := range strings.SplitSeq(path, string(filepath.Separator)) {
		dir = filepath.Join(dir, name)
		if testData.MatchString(name) || tests.MatchString(dir) {
			return dir
		}
	}
	return ""
}

// Exclusions returns the patterns so far, for the working directory.
func (d *Draft) Exclusions() (files.Patterns, error) {
	return files.ParsePatterns(lists.Map(slices.Sorted(maps.Keys(d.excluded)), files.Literal), ".")
}

// isTemplate reports whether a file fails because a program has yet to fill it in. A manifest may also have a template in a
// string, such as the text of an alert, and fail for another reason.
func isTemplate(fsys *files.FS, v *assessment.Verdict) bool {
	text, err := manifests.ReadText(fsys, v.File)
	if err != nil || !template.Match(text) || v.Evaluated.Validated {
		return false
	}
	if templateName.MatchString(v.File) || template.MatchString(v.Name+" "+v.Namespace) {
		return true
	}
	if v.Entry.Failure == nil {
		return false
	}
	wrong := manifests.CheckSyntax(v.File, text)
	return wrong != nil && manifests.CheckSyntax(v.File, action.ReplaceAll(actionLine.ReplaceAll(text, nil), []byte("x"))) == nil
}

// action matches the markup of common template languages, and actionLine a line with nothing else.
var (
	action     = regexp.MustCompile(`(?s)\{\{.*?\}\}|\{%.*?%\}|<%.*?%>`)
	actionLine = regexp.MustCompile(`(?m)^ *(\{\{|\{%|<%).*(\}\}|%\}|%>) *$`)
)

// fewPaths is the number of similar paths that are excluded one by one.
const fewPaths = 5

// outermost returns the excluded paths that are not below another.
func (d *Draft) outermost() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d.excluded)), d.isBelowExcluded)
}

// keepsAny reports whether a file with something to check is not excluded, and is below a directory for which a condition holds.
func (d *Draft) keepsAny(holds func(dir string) bool) bool {
	return slices.ContainsFunc(d.sources, func(s manifests.Source) bool {
		return slices.ContainsFunc(slices.Collect(files.Ancestors(s.Name)), holds) && !d.isExcluded(s.Name) && hasContent(s)
	})
}

// commonNames returns the names that many directories of test data have, so that one pattern can exclude them everywhere.
func (d *Draft) commonNames() map[string]bool {
	names := map[string]bool{}
	for name, paths := range lists.Index(d.outermost(), filepath.Base) {
		names[name] = len(paths) > fewPaths && testData.MatchString(name) && !d.keepsAny(func(dir string) bool { return filepath.Base(dir) == name })
	}
	return names
}

// excludeDirectories replaces many excluded paths with the innermost directory above them, unless that has other manifests.
// In documentation and examples, the other manifests beside them go, too.
func (d *Draft) excludeDirectories(commonNames map[string]bool) {
	below := map[string][]string{}
	for _, path := range d.outermost() {
		for dir := range files.Ancestors(path) {
			if dir != "." && !commonNames[filepath.Base(path)] {
				below[dir] = append(below[dir], path)
			}
		}
	}
	for _, dir := range slices.Backward(slices.Sorted(maps.Keys(below))) {
		paths := lists.Filter(below[dir], func(path string) bool { return !d.isBelowExcluded(path) })
		direct := lists.Filter(paths, func(path string) bool { return filepath.Dir(path) == dir })
		switch {
		case len(paths) <= fewPaths:
		case !d.keepsAny(func(other string) bool { return other == dir }):
			d.Exclude(dir, d.excluded[paths[0]])
		case len(direct) > fewPaths && samples.MatchString(filepath.ToSlash(dir)):
			d.Exclude(dir, "examples, of which many cannot be checked")
		}
	}
}
