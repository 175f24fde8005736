// Package bundled has the CRDs of Flux and Argo CD, for repositories that lack them. They are the work of these projects'
// authors, under Apache-2.0. The script `update` writes them.
package bundled

import (
	"bytes"
	"compress/gzip"
	"embed"
	"io"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// crds has files such as crds/Application.argoproj.io.yaml.gz.
//
//go:embed crds
var crds embed.FS

type definition struct {
	schema.GroupKind
	parse func() *manifests.Document
}

var definitions = sync.OnceValue(func() (all []definition) {
	entries, _ := crds.ReadDir("crds") // it is embedded
	for _, entry := range entries {
		kind := schema.ParseGroupKind(strings.TrimSuffix(entry.Name(), ".yaml.gz"))
		all = append(all, definition{kind, sync.OnceValue(func() *manifests.Document { return parse(entry.Name(), releaseOf(kind)) })})
	}
	return all
})

func releaseOf(kind schema.GroupKind) string {
	if kind.Group == "argoproj.io" {
		return "Argo CD 3.6"
	}
	return "Flux 2.10"
}

// Find returns the CRD of a kind, or of the one that it misspells, or nil. Its file is the name of a release. It must not be changed.
func Find(kind schema.GroupKind) (defined schema.GroupKind, crd *manifests.Document) {
	all := definitions()
	at := slices.IndexFunc(all, func(d definition) bool { return d.GroupKind == kind })
	if at < 0 {
		at = slices.IndexFunc(all, func(d definition) bool { return d.Group == kind.Group && manifests.IsMisspelling(kind.Kind, d.Kind) })
	}
	if at < 0 {
		return kind, nil
	}
	return all[at].GroupKind, all[at].parse()
}

// parse cannot fail, as a test reads all files.
func parse(name, release string) *manifests.Document {
	packed, _ := crds.ReadFile("crds/" + name)
	reader, _ := gzip.NewReader(bytes.NewReader(packed))
	text, _ := io.ReadAll(reader)
	object := &unstructured.Unstructured{}
	_ = yaml.Unmarshal(text, object)
	return &manifests.Document{Place: manifests.Place{File: release}, Object: object}
}

// defaultVersions has the API groups of a default installation of each tool, with their newest versions.
var defaultVersions = map[string]string{
	"argoproj.io": "v1alpha1", "source.toolkit.fluxcd.io": "v1", "kustomize.toolkit.fluxcd.io": "v1", "helm.toolkit.fluxcd.io": "v2",
	"notification.toolkit.fluxcd.io": "v1",
}

// InstalledWith returns the kinds of a default installation of the tool that has a kind. It parses no CRD.
func InstalledWith(kind schema.GroupKind) (kinds []schema.GroupVersionKind) {
	if defaultVersions[kind.Group] == "" {
		return nil
	}
	for _, d := range definitions() {
		if version := defaultVersions[d.Group]; version != "" && releaseOf(d.GroupKind) == releaseOf(kind) {
			kinds = append(kinds, d.WithVersion(version))
		}
	}
	return kinds
}
