package provenance

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

func (t *tracer) add(inputs ...*node) { t.inputs = append(t.inputs, inputs...) }

// reach follows the object through its builds, as long as each unit passes something on.
func (t *tracer) reach(builds []deployment.Build) {
	t.add(t.objectAt(t.Place)...)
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
		t.above = append(t.above, t.objectAt(b.Unit.Place)...)
		hasFailed := i == 0 && t.Entry.Failure != nil
		if b.Unit.Kind == "" || !hasFailed && !t.isShapedBy(b, subjects[0]) {
			break
		}
		t.leads.Unset = append(t.leads.Unset, b.Unset...)
		subjects = append([]deployment.Unit{b.Unit}, b.ConfigMaps...)
		for _, s := range subjects {
			t.add(t.objectAt(s.Place)...)
		}
	}
	t.inputs = lists.Distinct(t.inputs)
}

// isOtherValues reports whether a file beside a chart has values that the unit does not name. Helm loads it anyway.
func isOtherValues(path string, b deployment.Build) bool {
	name := filepath.Base(path)
	isUnnamed := b.JSON != "" && name != "values.yaml" && !strings.Contains(b.JSON, name)
	chartFile := filepath.Join(strings.TrimSuffix(filepath.Dir(path), "/ci"), "Chart.yaml")
	return strings.Contains(name, "values") && isUnnamed && slices.Contains(b.Files, chartFile)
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
	switch {
	case s.Place == b.Unit.Place:
		return true
	case b.Unit.Kind == "Application":
		return toolOptions.MatchString(b.JSON)
	case b.Unit.Kind != "Kustomization":
		return true
	}
	spec := outline("", b.JSON)[0].get("spec")
	hasVariables := func(path string) bool { return strings.Contains(t.read(path).text, "${") }
	isSubstituted := spec.has("postBuild") && slices.ContainsFunc(filesOf(t.inputs), hasVariables)
	isPatched := slices.ContainsFunc(spec.get("patches").children, func(patch *node) bool { return patch.isFor(s) })
	return isSubstituted || isPatched
}

// addFiles adds what concerns an object in the files of one build.
func (t *tracer) addFiles(paths []string, s deployment.Unit) {
	isRendered := isTemplate(s.File) || !slices.ContainsFunc(paths, isKustomization)
	for _, path := range paths {
		isLibrary := filepath.Ext(s.File) == ".jsonnet" && filepath.Ext(path) == ".libsonnet"
		switch {
		case isKustomization(path):
			t.above = append(t.above, t.documents(path)...)
			for _, document := range t.documents(path) {
				for _, entry := range document.all(func(n *node) bool { return n.depth > 2 })[1:] {
					t.addEntry(entry, s, paths)
				}
			}
		case isLibrary, isRendered && t.mayHaveValues(path):
			t.add(t.documents(path)...)
		}
	}
}

func (t *tracer) mayHaveValues(path string) bool {
	if chartPart.MatchString("/" + filepath.ToSlash(files.Relative(t.settings.Root, path))) {
		return false
	}
	text := t.read(path).text
	return text != "" && !apiVersion.MatchString(text)
}

// addEntry adds an entry of a kustomization that is a patch for an object, or the files from which the object is
// generated.
func (t *tracer) addEntry(entry *node, s deployment.Unit, read []string) {
	section := entry.parent.key
	isOfFailedBuild := entry.isPatch() && slices.Contains(t.built, entry.file)
	isOwnPatch := entry.isPatch() && entry.isFor(s)
	isOwnChart := section == "helmCharts" && entry.file == files.Canonical(s.File)
	isGenerator := section == "configMapGenerator" && s.Kind == "ConfigMap"
	switch {
	case section == "transformers", section == "replacements", isOfFailedBuild:
		t.above = append(t.above, t.namedBy(entry, read)...)
	case isOwnPatch && entry.get("path").value == "":
		t.add(entry)
	case isOwnPatch, isOwnChart, isGenerator && manifests.MayBecome(entry.get("name").value, s.Name):
		t.add(t.namedBy(entry, read)...)
	case entry.isPatch() && !entry.has("target"):
		t.add(lists.Filter(t.namedBy(entry, read), func(document *node) bool { return document.isFor(s) })...)
	}
}

// namedBy returns the documents of the files that an entry of a kustomization names. It opens only what the build has
// read, as a kustomization may name any path.
func (t *tracer) namedBy(entry *node, read []string) (documents []*node) {
	for _, n := range entry.all(func(n *node) bool { return n.key == "patch" }) {
		name := n.value
		if _, afterKey, hasKey := strings.Cut(name, "="); hasKey {
			name = afterKey
		}
		if path := files.Canonical(filepath.Join(filepath.Dir(n.file), name)); slices.Contains(read, path) {
			documents = append(documents, t.documents(path)...)
		}
	}
	return documents
}

func (n *node) isPatch() bool { return n.key == element && strings.HasPrefix(n.parent.key, "patches") }

// isFor reports whether a patch, or its entry in a kustomization, may apply to an object. It takes labels to match.
func (n *node) isFor(s deployment.Unit) bool {
	if target := n.get("target"); target.line > 0 {
		matches := func(key, text string) bool {
			isMatch, _ := regexp.MatchString("^(?:"+target.get(key).value+")$", text) // the build reports the error
			return isMatch || target.get(key).value == ""
		}
		hasName := matches("name", s.Name) || manifests.MayBecome(target.get("name").value, s.Name)
		return hasName && matches("kind", s.Kind)
	}
	if patch := n.get("patch"); patch.line > 0 {
		return patch.isFor(s) || strings.Contains(patch.value, s.Kind) // it is a quoted text
	}
	return n.get("kind").value == s.Kind && manifests.MayBecome(n.get("metadata").get("name").value, s.Name)
}
