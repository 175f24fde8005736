package provenance

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// reach has the canonical paths of the files that shape an object.
type reach struct {
	*Inputs
	// paths begins with the object's own file, and goes on towards the entry point.
	paths []string
	// above are the kustomizations and units on that way, which can set names, labels and images for many objects.
	above []string
	// all has each file that the innermost build has read.
	all   []string
	unset []string
}

// subject is an object that a build makes: that of a finding, or a unit or ConfigMap with its values.
type subject = deployment.Unit

// reach follows an object through its builds, as long as each unit passes something on.
func (in *Inputs) reach(v *assessment.Verdict, builds []deployment.Build) *reach {
	r := &reach{Inputs: in, paths: []string{files.Canonical(v.File)}}
	if v.Entry.Failure != nil {
		r.unset = slices.Clone(v.Entry.Failure.Unset)
	} else if v.Entry.Document != nil {
		r.unset = slices.Clone(v.Entry.Document.Unset)
	}
	subjects := []subject{{Place: v.Place, Kind: v.Kind, Name: v.Name}}
	for i, b := range builds {
		if i == 0 {
			r.all = b.Files
		}
		for _, s := range subjects {
			r.addFiles(lists.Filter(b.Files, func(path string) bool { return !isOtherValues(path, b) }), s)
		}
		if b.Unit.Kind == "" {
			break
		}
		r.above = lists.AppendNew(r.above, files.Canonical(b.Unit.File))
		hasFailed := i == 0 && v.Entry.Failure != nil
		if !hasFailed && !r.isShapedBy(b, subjects[0]) {
			break
		}
		r.unset = append(r.unset, b.Unset...)
		subjects = append([]subject{b.Unit}, b.ConfigMaps...)
		for _, s := range subjects {
			r.add(files.Canonical(s.File))
		}
	}
	return r
}

// isOtherValues reports whether a file beside a chart has values that the unit does not name. Helm loads it anyway.
func isOtherValues(path string, b deployment.Build) bool {
	name := filepath.Base(path)
	return b.JSON != "" && strings.Contains(name, "values") && name != "values.yaml" && !strings.Contains(b.JSON, name) &&
		slices.Contains(b.Files, filepath.Join(strings.TrimSuffix(filepath.Dir(path), "/ci"), "Chart.yaml"))
}

// chart returns the directory of the chart that has the object or the failure, or "".
func (r *reach) chart() string {
	if at := strings.LastIndex(r.paths[0], "/templates/"); at >= 0 {
		return r.paths[0][:at]
	}
	for _, path := range append(r.paths[:1:1], r.all...) {
		if filepath.Base(path) == "Chart.yaml" {
			return filepath.Dir(path)
		}
	}
	return ""
}

// add leaves out the objects of a real cluster.
func (r *reach) add(path string) {
	if files.Exists(path) {
		r.paths = lists.AppendNew(r.paths, path)
	}
}

// toolOptions matches the JSON of an Application that has values or overrides.
var toolOptions = regexp.MustCompile(`"(helm|kustomize|jsonnet)":\{`)

// isShapedBy reports whether the spec of a unit has values, patches or variables for an object.
func (r *reach) isShapedBy(b deployment.Build, s subject) bool {
	switch {
	case s.Place == b.Unit.Place:
		return true
	case b.Unit.Kind == "Application":
		return toolOptions.MatchString(b.JSON)
	case b.Unit.Kind != "Kustomization":
		return true
	}
	var unit struct {
		Spec struct {
			Patches   []types.Patch
			PostBuild any
		}
	}
	_ = json.Unmarshal([]byte(b.JSON), &unit) // it has the fields that are valid
	hasVariables := func(path string) bool { return strings.Contains(r.read(path).text, "${") }
	return unit.Spec.PostBuild != nil && slices.ContainsFunc(r.paths, hasVariables) ||
		slices.ContainsFunc(unit.Spec.Patches, func(p types.Patch) bool { return selects(p, s) })
}

// addFiles adds the files of one build that concern an object.
func (r *reach) addFiles(paths []string, s subject) {
	own := files.Canonical(s.File)
	isRendered := isTemplate(own) || !slices.ContainsFunc(paths, isKustomization)
	for _, path := range paths {
		switch {
		case isKustomization(path):
			r.above = lists.AppendNew(r.above, path)
			for _, k := range r.read(path).documents() {
				r.addKustomization(path, &k, s, paths)
			}
		case isRendered && r.hasValues(path), filepath.Ext(own) == ".jsonnet" && filepath.Ext(path) == ".libsonnet":
			r.add(path)
		}
	}
}

// addKustomization adds the patches for an object, and the files from which the object is generated. It opens only
// what the build has read, as a kustomization may name any path.
func (r *reach) addKustomization(path string, k *types.Kustomization, s subject, read []string) {
	resolve := func(name string) string { return files.Canonical(filepath.Join(filepath.Dir(path), name)) }
	for _, p := range kustomize.PatchesOf(k) {
		file := path
		if p.Path != "" {
			file = resolve(p.Path)
		}
		if slices.Contains(read, file) && (selects(p, s) || p.Target == nil && p.Path != "" && r.isPatchFor(file, s)) {
			r.add(file)
		}
	}
	for _, name := range sourcesOf(k, s, path == files.Canonical(s.File)) {
		if file := resolve(name); slices.Contains(read, file) {
			r.add(file)
		}
	}
}

func (r *reach) isPatchFor(path string, s subject) bool {
	f := r.read(path)
	return strings.Contains(f.text, s.Kind) && hasObject(f.documents(), s)
}

// sourcesOf returns the files of the generators of an object. isOwn is true if the kustomization is the object's file.
func sourcesOf(k *types.Kustomization, s subject, isOwn bool) (names []string) {
	for _, g := range k.ConfigMapGenerator {
		if s.Kind != "ConfigMap" || !manifests.MayBecome(g.Name, s.Name) {
			continue
		}
		for _, source := range slices.Concat(g.FileSources, g.EnvSources) {
			names = append(names, source[strings.Index(source, "=")+1:])
		}
	}
	for i := 0; isOwn && i < len(k.HelmCharts); i++ {
		names = append(names, k.HelmCharts[i].ValuesFile)
		names = append(names, k.HelmCharts[i].AdditionalValuesFiles...)
	}
	return names
}

// selects reports whether a patch may apply to an object. It takes labels and annotations to match.
func selects(p types.Patch, s subject) bool {
	if p.Target == nil {
		return hasObject(parse(p.Patch), s)
	}
	return matches(p.Target.Kind, s.Kind) && (matches(p.Target.Name, s.Name) || manifests.MayBecome(p.Target.Name, s.Name))
}

func matches(pattern, text string) bool {
	isMatch, _ := regexp.MatchString("^(?:"+pattern+")$", text) // the build reports the error
	return isMatch || pattern == ""
}

func hasObject(documents []types.Kustomization, s subject) bool {
	return slices.ContainsFunc(documents, func(d types.Kustomization) bool {
		return d.Kind == s.Kind && d.MetaData != nil && manifests.MayBecome(d.MetaData.Name, s.Name)
	})
}
