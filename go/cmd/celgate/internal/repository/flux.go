package repository

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

const fluxGroup = "kustomize.toolkit.fluxcd.io"

// fluxSpec has the fields of a Flux Kustomization that change what is applied.
type fluxSpec struct {
	Path                                    string
	SourceRef                               source
	TargetNamespace, NamePrefix, NameSuffix string
	Components, BuildMetadata               []string
	IgnoreMissingComponents                 bool
	Patches                                 []types.Patch
	Images                                  []types.Image
	CommonMetadata                          struct{ Labels, Annotations map[string]string }
	PostBuild                               *struct {
		Substitute     map[string]any
		SubstituteFrom []struct{ Kind, Name string }
	}
}

// change makes the changes of Flux's generator (github.com/fluxcd/pkg/kustomize) to the kustomization of a directory.
func (s *fluxSpec) change(k *types.Kustomization, dir string) {
	k.Namespace, k.NamePrefix, k.NameSuffix = cmp.Or(s.TargetNamespace, k.Namespace), cmp.Or(s.NamePrefix, k.NamePrefix), cmp.Or(s.NameSuffix, k.NameSuffix)
	for _, patch := range s.Patches {
		k.Patches = append(k.Patches, types.Patch{Patch: patch.Patch, Target: patch.Target})
	}
	for _, component := range s.Components {
		if !s.IgnoreMissingComponents || exists(filepath.Join(dir, component)) {
			k.Components = append(k.Components, component)
		}
	}
	for _, image := range s.Images {
		at := slices.IndexFunc(k.Images, func(own types.Image) bool { return own.Name == image.Name })
		if at < 0 {
			k.Images = append(k.Images, image)
			continue
		}
		own := &k.Images[at]
		if own.NewName = cmp.Or(image.NewName, own.NewName); image.NewTag+image.Digest != "" {
			own.NewTag, own.Digest = image.NewTag, image.Digest
		}
	}
	if len(s.BuildMetadata) > 0 {
		k.BuildMetadata = s.BuildMetadata
	}
}

// fluxKustomization is a Flux Kustomization for a directory of this repository.
type fluxKustomization struct {
	fluxSpec
	manifests.Place
	name, namespace string
	// path is the directory's canonical path.
	path string
}

// readFlux returns nil unless a document is a Flux Kustomization whose source is a repository.
func (r *Repository) readFlux(d *manifests.Document) *fluxKustomization {
	if kind := d.Object.GroupVersionKind(); kind.Group != fluxGroup || kind.Kind != "Kustomization" {
		return nil
	}
	f := &fluxKustomization{Place: d.Place, name: d.Object.GetName(), namespace: d.Object.GetNamespace()}
	spec, err := json.Marshal(d.Object.Object["spec"])
	if err != nil || json.Unmarshal(spec, &f.fluxSpec) != nil || !strings.HasSuffix(f.SourceRef.Kind, "Repository") {
		return nil
	}
	f.path = canonical(filepath.Join(r.options.Root, f.Path))
	return f
}

// follows reports whether a Kustomization, which may be nil, is for one of the directories that are read. The root is not
// followed, as every repository has one.
func (r *Repository) follows(f *fluxKustomization) bool {
	return f != nil && f.path != r.options.Root && r.directories[f.path] != "" && !r.foreign[f.SourceRef]
}

// key identifies a Kustomization before and after a parent's kustomization has given it a namespace.
func (f *fluxKustomization) key() [3]string { return [3]string{f.path, f.name, f.TargetNamespace} }

// findFlux finds the Flux Kustomizations as they are written, to know which directories Flux builds.
func (r *Repository) findFlux() {
	var documents []*manifests.Document
	for _, file := range r.files {
		if text, err := readText(file.path); err != nil || !bytes.Contains(text, []byte(".toolkit.fluxcd.io/v")) {
			continue
		}
		for document, err := range manifests.File(file.name).Documents([]string{"Kustomization", "GitRepository"}) {
			if err == nil {
				documents = append(documents, document)
			}
		}
	}
	r.chooseFlux(documents)
	for _, f := range r.flux {
		for _, path := range r.generate(f.path) {
			r.generated[path] = true
		}
	}
}

// generate returns what Flux lists for a directory without a kustomization: its manifests, and the outermost
// kustomizations below it. It returns nil if the directory has one.
func (r *Repository) generate(dir string) []string {
	if r.byPath[dir] != nil || r.lists[dir] != nil {
		return slices.Clone(r.lists[dir])
	}
	isOutermost := func(path string) bool {
		return contains(dir, path) && !hasAncestor(path, func(above string) bool { return r.byPath[above] != nil && contains(dir, above) })
	}
	paths := []string{}
	for _, k := range r.kustomizations {
		if isOutermost(k.path) && !k.isComponent {
			paths = append(paths, k.path)
		}
	}
	for _, file := range r.files {
		if isOutermost(file.path) && filepath.Ext(file.path) != ".json" && manifests.File(file.name).HasObjects() {
			paths = append(paths, file.path)
		}
	}
	slices.Sort(paths)
	r.lists[dir] = paths
	return slices.Clone(paths)
}

// variables returns what Flux substitutes, or nil. earlier are the objects of the same cluster so far. The configured
// values stand for those of the cluster's ConfigMaps and Secrets, so inline ones override them.
func (f *fluxKustomization) variables(configured manifests.Variables, earlier []Entry) manifests.Variables {
	if f.PostBuild == nil {
		return configured
	}
	all := manifests.Variables{}
	for _, from := range f.PostBuild.SubstituteFrom {
		for _, e := range earlier {
			if e.Err == nil && e.Document.Object.GetKind() == from.Kind && e.Document.Object.GetName() == from.Name &&
				e.Document.Object.GetNamespace() == f.namespace {
				maps.Copy(all, dataOf(e.Document.Object))
			}
		}
	}
	maps.Copy(all, configured)
	for name, value := range f.PostBuild.Substitute {
		if text := fmt.Sprint(value); len(manifests.VariablesIn(text)) == 0 {
			all[name] = text
		}
	}
	return all
}

// dataOf returns the data of a ConfigMap or Secret. A Secret's values are hidden, as messages could quote them.
func dataOf(object *unstructured.Unstructured) map[string]string {
	all := map[string]string{}
	for _, field := range []string{"data", "stringData"} {
		data, _, _ := unstructured.NestedStringMap(object.Object, field)
		for name, value := range data {
			if all[name] = value; object.GetKind() == "Secret" || strings.HasPrefix(value, manifests.Encrypted) {
				all[name] = manifests.Hidden
			}
		}
	}
	return all
}

// adopt adds what Flux adds to the objects that it applies.
func (f *fluxKustomization) adopt(d *manifests.Document) {
	d.Tool = manifests.Flux
	addMetadata(d.Object, f.CommonMetadata.Labels, f.CommonMetadata.Annotations)
	addMetadata(d.Object, map[string]string{fluxGroup + "/name": f.name, fluxGroup + "/namespace": cmp.Or(f.namespace, "flux-system")}, nil)
}
