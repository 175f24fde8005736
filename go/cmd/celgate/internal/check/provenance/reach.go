package provenance

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// file is an input of a build.
type file struct {
	text      string
	documents []*node
	// edits returns the lines that differ from the base. A new file has none, as all its lines are alike.
	edits func() []int
}

// maxFile is the size in bytes of the largest file whose lines are looked up.
const maxFile = 16 << 20

// read has no documents for the objects of a real cluster.
func (in *Inputs) read(path string) *file {
	if in.byPath[path] == nil {
		f := &file{}
		if manifests.HasExtension(path) || isKustomization(path) || isTemplate(path) {
			text, _ := manifests.ReadText(in.settings.Files, path) // its build reports the error
			f.text = string(text[:min(len(text), maxFile)])
		}
		if files.Exists(path) {
			f.documents = outline(path, f.text)
		}
		f.edits = sync.OnceValue(func() []int {
			if old, err := in.settings.Base.ReadOld(path); err == nil && len(old) > 0 && f.text != "" {
				return objectdiff.EditedLines(string(old), f.text)
			}
			return nil
		})
		in.byPath[path] = f
	}
	return in.byPath[path]
}

func (in *Inputs) documents(paths ...string) (all []*node) {
	for _, path := range paths {
		all = append(all, in.read(path).documents...)
	}
	return all
}

// documentAt returns the document with a line. In a template, any document may be the one.
func (in *Inputs) documentAt(place manifests.Place) []*node {
	all := in.read(files.Canonical(place.File)).documents
	if isTemplate(place.File) && place.Line <= 1 || len(all) == 0 {
		return all
	}
	at, _ := slices.BinarySearchFunc(all[1:], place.Line+1, func(n *node, line int) int { return n.line - line })
	if items := lists.Filter(all[at].get("items").children, func(n *node) bool { return n.line == place.Line }); len(items) == 1 {
		return items
	}
	return all[at : at+1]
}

func (t *tracer) add(inputs ...*node) { t.inputs = lists.AppendNew(t.inputs, inputs...) }

// reach follows the object through its builds, as long as each unit passes something on.
func (t *tracer) reach(builds []deployment.Build) {
	t.add(t.documentAt(t.Place)...)
	if t.chart != "" {
		t.add(t.documents(filepath.Join(t.chart, "values.yaml"))...)
	}
	subjects := []deployment.Unit{{Place: t.Place, Kind: t.Kind, Name: t.Name}}
	for i, b := range builds {
		t.subjects = append(t.subjects, subjects...)
		paths := lists.Filter(b.Files, func(path string) bool { return !isOtherValues(path, b) })
		if t.Builds == nil { // these begin with the file that counts most
			slices.Reverse(paths)
		}
		for _, s := range subjects {
			t.addFiles(paths, s)
		}
		t.above = append(t.above, t.documentAt(b.Unit.Place)...)
		if hasFailed := i == 0 && t.Entry.Failure != nil; b.Unit.Kind == "" || !hasFailed && !t.isShapedBy(b, subjects[0]) {
			break
		}
		t.leads.Unset = append(t.leads.Unset, b.Unset...)
		subjects = append([]deployment.Unit{b.Unit}, b.ConfigMaps...)
		for _, s := range subjects {
			t.add(t.documentAt(s.Place)...)
		}
	}
}

// isOtherValues reports whether a file beside a chart has values that the unit does not name. Helm loads it anyway.
func isOtherValues(path string, b deployment.Build) bool {
	name := filepath.Base(path)
	return b.JSON != "" && strings.Contains(name, "values") && name != "values.yaml" && !strings.Contains(b.JSON, name) &&
		slices.Contains(b.Files, filepath.Join(strings.TrimSuffix(filepath.Dir(path), "/ci"), "Chart.yaml"))
}

var (
	// toolOptions matches the JSON of an Application that has values or overrides.
	toolOptions = regexp.MustCompile(`"(helm|kustomize|jsonnet)":\{`)
	// chartPart matches the files of a chart that have no values, and apiVersion a manifest.
	chartPart  = regexp.MustCompile(`/(templates|crds)/|/(Chart\.yaml|values\.schema\.json)$`)
	apiVersion = regexp.MustCompile(`(?m)^(\{\s*)?"?apiVersion"?:`)
)

// isShapedBy reports whether the spec of a unit has values, patches or variables for an object.
func (t *tracer) isShapedBy(b deployment.Build, s deployment.Unit) bool {
	if s.Place == b.Unit.Place || b.Unit.Kind != "Kustomization" {
		return s.Place == b.Unit.Place || b.Unit.Kind != "Application" || toolOptions.MatchString(b.JSON)
	}
	spec := outline("", b.JSON)[0].get("spec")
	hasVariables := func(n *node) bool { return strings.Contains(t.read(n.file).text, "${") }
	return spec.get("postBuild").line > 0 && slices.ContainsFunc(t.inputs, hasVariables) ||
		slices.ContainsFunc(spec.get("patches").children, func(patch *node) bool { return patch.isFor(s) })
}

// addFiles adds what concerns an object in the files of one build.
func (t *tracer) addFiles(paths []string, s deployment.Unit) {
	isRendered := isTemplate(s.File) || !slices.ContainsFunc(paths, isKustomization)
	for _, path := range paths {
		switch {
		case isKustomization(path):
			t.above = append(t.above, t.documents(path)...)
			for _, document := range t.documents(path) {
				for _, entry := range document.all(func(n *node) bool { return n.depth > 2 })[1:] {
					t.addEntry(entry, s, paths)
				}
			}
		case filepath.Ext(s.File) == ".jsonnet" && filepath.Ext(path) == ".libsonnet",
			isRendered && !chartPart.MatchString("/"+filepath.ToSlash(files.Relative(t.settings.Root, path))) &&
				t.read(path).text != "" && !apiVersion.MatchString(t.read(path).text):
			t.add(t.read(path).documents...)
		}
	}
}

// addEntry adds a patch for an object, or the files from which it is generated. It opens only what the build has read,
// as a kustomization may name any path.
func (t *tracer) addEntry(entry *node, s deployment.Unit, read []string) {
	named := func() (documents []*node) {
		for _, n := range entry.all(func(n *node) bool { return n.key == "patch" }) {
			if path := files.Canonical(filepath.Join(filepath.Dir(n.file), n.value[strings.Index(n.value, "=")+1:])); slices.Contains(read, path) {
				documents = append(documents, t.read(path).documents...)
			}
		}
		return documents
	}
	switch section := entry.parent.key; {
	case section == "transformers", section == "replacements", entry.isPatch() && slices.Contains(t.built, entry.file):
		t.above = append(t.above, named()...)
	case entry.isPatch() && entry.isFor(s) && entry.get("path").value == "":
		t.add(entry)
	case entry.isPatch() && entry.isFor(s), section == "helmCharts" && entry.file == files.Canonical(s.File),
		section == "configMapGenerator" && s.Kind == "ConfigMap" && manifests.MayBecome(entry.get("name").value, s.Name):
		t.add(named()...)
	case entry.isPatch() && entry.get("target").line == 0:
		t.add(lists.Filter(named(), func(document *node) bool { return document.isFor(s) })...)
	}
}

func (n *node) isPatch() bool { return n.key == element && strings.HasPrefix(n.parent.key, "patches") }

// isFor reports whether a patch, or its entry in a kustomization, may apply to an object. It takes labels to match.
func (n *node) isFor(s deployment.Unit) bool {
	if target := n.get("target"); target.line > 0 {
		matches := func(key, text string) bool {
			isMatch, _ := regexp.MatchString("^(?:"+target.get(key).value+")$", text) // the build reports the error
			return isMatch || target.get(key).value == ""
		}
		return matches("kind", s.Kind) && (matches("name", s.Name) || manifests.MayBecome(target.get("name").value, s.Name))
	}
	if patch := n.get("patch"); patch.line > 0 {
		return patch.isFor(s) || strings.Contains(patch.value, s.Kind) // it is a quoted text
	}
	return n.get("kind").value == s.Kind && manifests.MayBecome(n.get("metadata").get("name").value, s.Name)
}

func isKustomization(p string) bool { return slices.Contains(kustomize.FileNames, filepath.Base(p)) }

func isTemplate(path string) bool { return strings.Contains("/"+filepath.ToSlash(path), "/templates/") }
