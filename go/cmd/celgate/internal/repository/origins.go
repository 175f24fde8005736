package repository

import (
	"bytes"
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// writtenObject is an object before kustomize changes it. Its file is an absolute path.
type writtenObject struct {
	manifests.Place
	kind, namespace, name string
}

// origins returns where built objects are written, or the zero Place. Names usually tell. Otherwise a second build tracks
// origins. That is never done in the first, as it takes half as long again, and replacements can copy its annotations.
func (b *build) origins(built []*resource.Resource, files *buildFiles, index objectIndex) []manifests.Place {
	written := files.generated
	for _, path := range files.resources {
		written = append(written, index.of(path)...)
	}
	places, uses := make([]manifests.Place, len(built)), map[writtenObject]int{}
	for i, r := range built {
		// An object that is included twice has two equal matches, and may be used twice.
		matches := bestMatches(written, r)
		if len(matches) <= uses[cmp.Or(matches...)] || len(slices.Compact(matches)) > 1 {
			return b.trackedOrigins(built, index)
		}
		places[i] = matches[0].Place
		uses[matches[0]]++
	}
	return places
}

func (b *build) trackedOrigins(built []*resource.Resource, index objectIndex) []manifests.Place {
	places := make([]manifests.Place, len(built))
	tracked, _ := b.newFiles(true).kustomize() // the origins then stay unknown
	if len(tracked) != len(built) {
		return places
	}
	for i, r := range tracked {
		if origin, err := r.GetOrigin(); err == nil && origin != nil && origin.Repo == "" && !isRemote(origin.Path) {
			file := filepath.Join(b.Dir, cmp.Or(origin.Path, origin.ConfiguredIn))
			places[i] = manifests.Place{File: file, Line: max(cmp.Or(bestMatches(index.of(file), r)...).Line, 1)}
		}
	}
	return places
}

// bestMatches returns the objects that a built one may come from: those of its kind with the longest part of its name, to
// which kustomize may have added. Of these, it prefers those in its namespace.
func bestMatches(written []writtenObject, r *resource.Resource) (best []writtenObject) {
	kind, namespace, name, highest := r.GetKind(), r.GetNamespace(), r.GetName(), 0
	for _, o := range written {
		if o.kind != kind || !strings.Contains(name, o.name) {
			continue
		}
		score := 2 * len(o.name)
		if o.namespace == namespace {
			score++
		}
		if score > highest {
			best, highest = best[:0], score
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

// objectIndex caches the objects of files.
type objectIndex map[string][]writtenObject

// of returns nothing for a directory or a URL.
func (index objectIndex) of(file string) []writtenObject {
	if _, known := index[file]; !known {
		text, _ := readText(file) // kustomize has read it
		var objects []writtenObject
		for decoder, document := yamlv3.NewDecoder(bytes.NewReader(text)), (yamlv3.Node{}); decoder.Decode(&document) == nil; document = (yamlv3.Node{}) {
			for _, node := range document.Content {
				objects = appendObjects(objects, file, node)
			}
		}
		index[file] = objects
	}
	return index[file]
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
