package kustomize

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// writtenObject is an object before kustomize changes it. Its file is an absolute path.
type writtenObject struct {
	manifests.Place
	kind, namespace, name string
}

// origins returns where built objects are written, or the zero Place. Names usually tell. Otherwise a second build tracks
// origins. That is never done in the first, as it takes half as long again, and replacements can copy its annotations.
func (f *buildFiles) origins(built []*resource.Resource) []manifests.Place {
	if len(f.fetched) > 0 { // the names of those objects are not known
		return f.trackedOrigins(built)
	}
	written := f.generated
	for _, path := range f.resources {
		written = append(written, f.objectsIn(path)...)
	}
	places := make([]manifests.Place, len(built))
	uses := map[writtenObject]int{}
	for i, r := range built {
		// An object that is included twice has two equal matches, and may be used twice.
		matches := bestMatches(written, r)
		if len(matches) == 0 && !f.Plugins && !f.Helm && !f.Remote { // it is renamed, as a Namespace often is
			matches = ofKind(written, r.GetKind())
		}
		if len(matches) <= uses[cmp.Or(matches...)] || len(slices.Compact(matches)) > 1 {
			return f.trackedOrigins(built)
		}
		places[i] = matches[0].Place
		uses[matches[0]]++
	}
	return places
}

func (f *buildFiles) trackedOrigins(built []*resource.Resource) []manifests.Place {
	places := make([]manifests.Place, len(built))
	tracked, _ := f.newFiles(true).kustomize() // the origins then stay unknown
	if len(tracked) != len(built) {
		return places
	}
	for i, r := range tracked {
		if origin, err := r.GetOrigin(); err == nil && origin != nil && origin.Repo == "" && !strings.Contains(origin.Path, ":/") {
			file := filepath.Join(f.Dir, cmp.Or(origin.Path, origin.ConfiguredIn))
			matches := ofKind(f.objectsIn(file), r.GetKind())
			if len(matches) > 1 {
				matches = bestMatches(matches, r)
			}
			places[i] = manifests.Place{File: file, Line: max(cmp.Or(matches...).Line, 1)}
		}
	}
	return places
}

func ofKind(written []writtenObject, kind string) []writtenObject {
	return lists.Filter(written, func(o writtenObject) bool { return o.kind == kind })
}

// bestMatches returns the objects that a built one may come from: those of its kind with the longest part of its name, to
// which kustomize may have added. Of these, it prefers those in its namespace.
func bestMatches(written []writtenObject, r *resource.Resource) (best []writtenObject) {
	kind := r.GetKind()
	namespace := r.GetNamespace()
	name := r.GetName()
	highest := 0
	for _, o := range written {
		if o.kind != kind || !strings.Contains(name, o.name) {
			continue
		}
		score := 2 * len(o.name)
		if o.namespace == namespace {
			score++
		}
		if score > highest {
			best = best[:0]
			highest = score
		}
		if score == highest {
			best = append(best, o)
		}
	}
	return best
}

// noteSources records where the objects of a kustomization come from.
func (f *buildFiles) noteSources(file string, k *types.Kustomization) {
	for _, path := range k.Resources {
		f.resources = append(f.resources, filepath.Join(filepath.Dir(file), path))
	}
	generates := func(kind string, generator types.GeneratorArgs) {
		if generator.Behavior != "merge" {
			f.generated = append(f.generated, writtenObject{manifests.Place{File: file, Line: 1}, kind, generator.Namespace, generator.Name})
		}
	}
	for _, generator := range k.ConfigMapGenerator {
		generates("ConfigMap", generator.GeneratorArgs)
	}
	for _, generator := range k.SecretGenerator {
		generates("Secret", generator.GeneratorArgs)
	}
}

// writtenObjects caches the objects of files, by their tree and path, for the builds of a worker, which often share bases.
var writtenObjects = map[[2]any][]writtenObject{}

// objectsIn returns nothing for a directory or a URL.
func (f *buildFiles) objectsIn(file string) []writtenObject {
	objects, known := writtenObjects[[2]any{f.tree, file}]
	if known {
		return objects
	}
	text, _ := f.readText(file) // kustomize has read and parsed it
	documents, _ := decodeAll(text)
	for _, document := range documents {
		objects = appendObjects(objects, file, document)
	}
	writtenObjects[[2]any{f.tree, file}] = objects
	return objects
}

// appendObjects appends an object, or the items of a list.
func appendObjects(objects []writtenObject, file string, node *yamlv3.Node) []writtenObject {
	var object struct {
		Kind     string
		Metadata struct{ Namespace, Name string }
		Items    []yamlv3.Node
	}
	if node.Kind != yamlv3.MappingNode || node.Decode(&object) != nil {
		return objects
	}
	if !strings.HasSuffix(object.Kind, "List") || object.Items == nil {
		return append(objects, writtenObject{manifests.Place{File: file, Line: node.Line}, object.Kind, object.Metadata.Namespace, object.Metadata.Name})
	}
	for _, item := range object.Items {
		objects = appendObjects(objects, file, &item)
	}
	return objects
}
