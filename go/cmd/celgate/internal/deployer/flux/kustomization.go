package flux

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// spec has the fields of a Flux Kustomization that change what is applied.
type spec struct {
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

// kustomization is a Flux Kustomization whose source is a repository.
type kustomization struct {
	spec
	manifests.Place
	name, namespace string
	// path is the directory's canonical path, if the source is the repository at root.
	root, path string
	// isPlain is true if the Kustomization is in a plain file, which no build uses.
	isPlain bool
}

// parse returns nil unless a document, which may be nil, is a kustomization.
func (l *layout) parse(d *manifests.Document) *kustomization {
	if d == nil || d.Object.GroupVersionKind().GroupKind() != (schema.GroupKind{Group: kustomize.FluxGroup, Kind: "Kustomization"}) {
		return nil
	}
	k := &kustomization{Place: d.Place, name: d.Object.GetName(), namespace: d.Object.GetNamespace()}
	encoded, err := json.Marshal(d.Object.Object["spec"])
	if err == nil {
		err = json.Unmarshal(encoded, &k.spec)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		l.Repository.Warn(fmt.Sprintf("the Flux Kustomization at %s is not followed, as its field %s has the wrong type", d.Place, cmp.Or(wrong.Field, "spec")))
	}
	if err != nil || !strings.HasSuffix(k.SourceRef.Kind, "Repository") {
		return nil
	}
	k.root = l.Settings.Root
	if !files.Within(k.root, files.Canonical(d.File)) { // several repositories are checked
		k.root = l.Settings.RootOf(cmp.Or(d.BuiltFrom, d.File))
	}
	k.path = files.Canonical(filepath.Join(k.root, k.Path))
	return k
}

// isForRepository reports whether a Kustomization, which may be nil, is for one of the checked directories. The root does
// not count, as every repository has one.
func (l *layout) isForRepository(k *kustomization) bool {
	return k != nil && k.path != k.root && l.Repository.DirName(k.path) != "" && !l.foreign[k.SourceRef]
}

// key identifies a Kustomization. Files for different clusters may have one with the same name.
type key struct{ file, namespace, name, path, targetNamespace string }

func (k *kustomization) key() key {
	return key{files.Canonical(k.File), k.namespace, k.name, k.path, k.TargetNamespace}
}

// changes returns how Flux edits the directory's kustomization. resources is the result of resourcesOf.
func (k *kustomization) changes(resources []string) *kustomize.Changes {
	changes := &kustomize.Changes{
		Place: k.Place, Resources: slices.Clone(resources), LoadAnywhere: true,
		Namespace: k.TargetNamespace, NamePrefix: k.NamePrefix, NameSuffix: k.NameSuffix, BuildMetadata: k.BuildMetadata, Images: k.Images,
	}
	for i, path := range resources {
		changes.Resources[i] = "./" + files.Relative(k.path, path)
	}
	for _, patch := range k.Patches {
		changes.Patches = append(changes.Patches, types.Patch{Patch: patch.Patch, Target: patch.Target})
	}
	for _, component := range k.Components {
		if !k.IgnoreMissingComponents || files.Exists(filepath.Join(k.path, component)) {
			changes.Components = append(changes.Components, component)
		}
	}
	return changes
}

// variables returns what Flux substitutes, or nil. earlier are the objects of the same cluster so far. The configured
// values stand for those of the cluster's ConfigMaps and Secrets, so inline ones override them.
func (k *kustomization) variables(configured manifests.Variables, earlier []deployment.Entry) manifests.Variables {
	if k.PostBuild == nil {
		return configured
	}
	all := manifests.Variables{}
	for _, from := range k.PostBuild.SubstituteFrom {
		for _, e := range earlier {
			if e.Document != nil && e.Document.Object.GetKind() == from.Kind && e.Document.Object.GetName() == from.Name &&
				e.Document.Object.GetNamespace() == k.namespace {
				maps.Copy(all, dataOf(e.Document.Object))
			}
		}
	}
	maps.Copy(all, configured)
	for name, value := range k.PostBuild.Substitute {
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
			all[name] = value
			if object.GetKind() == "Secret" || strings.HasPrefix(value, manifests.Encrypted) {
				all[name] = manifests.Hidden
			}
		}
	}
	return all
}

// addOwnership adds what Flux adds to the objects that it applies.
func (k *kustomization) addOwnership(d *manifests.Document) {
	d.AddMetadata(k.CommonMetadata.Labels, k.CommonMetadata.Annotations)
	d.AddMetadata(map[string]string{kustomize.FluxGroup + "/name": k.name, kustomize.FluxGroup + "/namespace": cmp.Or(k.namespace, "flux-system")}, nil)
}
