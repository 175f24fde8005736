package deployer

import (
	"iter"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unique"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// Definitions has the CRDs of all builds of a repository. Deployments are independent, but one that lacks a CRD can borrow
// it from another. It is safe for concurrent use.
type Definitions struct {
	// texts are parsed only if they mention a kind that is needed, as the CRDs of one chart can have many megabytes.
	texts func() []definitionText

	lock   sync.Mutex
	byKind map[schema.GroupKind][]Definition
}

type definitionText struct {
	deployment.Text
	// shared keeps one copy of a text that many releases have.
	shared    unique.Handle[string]
	builtFrom string
}

// Definition is a CRD of a build.
type Definition struct {
	*manifests.Document
	// IsSeparate is as in deployment.Text.
	IsSeparate bool
}

// NewDefinitions returns the CRDs of some deployments, which it builds when the first is needed.
func NewDefinitions(deployments iter.Seq[*deployment.Deployment]) *Definitions {
	return &Definitions{byKind: map[schema.GroupKind][]Definition{}, texts: sync.OnceValue(func() (texts []definitionText) {
		for d := range deployments {
			for _, text := range d.DefinitionTexts() {
				shared := unique.Make(text.Content)
				text.Content = shared.Value()
				texts = append(texts, definitionText{text, shared, d.Name})
			}
		}
		return texts
	})}
}

// Of returns the CRDs of a kind. d may be nil.
func (d *Definitions) Of(kind schema.GroupKind) []Definition {
	if d == nil {
		return nil
	}
	d.lock.Lock()
	defer d.lock.Unlock()
	found, ok := d.byKind[kind]
	if ok {
		return found
	}
	parsed := map[unique.Handle[string]]*unstructured.Unstructured{}
	for _, text := range d.texts() {
		if _, ok := parsed[text.shared]; !ok {
			parsed[text.shared] = definitionIn(text.Text, kind)
		}
		if object := parsed[text.shared]; object != nil {
			found = append(found, Definition{&manifests.Document{Place: text.Place, BuiltFrom: text.builtFrom, Object: object}, text.IsSeparate})
		}
	}
	d.byKind[kind] = found
	return found
}

// definitionIn returns the CRD of a kind, or nil.
func definitionIn(text deployment.Text, kind schema.GroupKind) *unstructured.Unstructured {
	if !strings.Contains(text.Content, "."+kind.Group) || !mayDefine(text.Content, kind.Kind) {
		return nil
	}
	for entry := range text.Definitions {
		if entry.Document == nil || entry.Document.Object.GetAPIVersion() != "apiextensions.k8s.io/v1" {
			continue
		}
		group, _, _ := unstructured.NestedString(entry.Document.Object.Object, "spec", "group")
		name, _, _ := unstructured.NestedString(entry.Document.Object.Object, "spec", "names", "kind")
		if group == kind.Group && name == kind.Kind {
			return entry.Document.Object
		}
	}
	return nil
}

// mayDefine reports whether a name follows the key kind. The CRDs of a group often mention each other in descriptions.
func mayDefine(text, name string) bool {
	for before := range strings.SplitSeq(text, name) {
		if strings.HasSuffix(strings.TrimRight(before, " \t\r\n:\"'"), "kind") {
			return true
		}
	}
	return false
}

// Borrow gives the cluster the repository's CRD for a kind, unless it has one. Of several, it prefers those that serve the
// version, and then the one that is closest to a file.
func (t *Target) Borrow(kind schema.GroupVersionKind, file string) {
	if t.Definitions == nil || !t.Cluster.NeedsDefinition(kind) {
		return
	}
	candidates := t.Definitions.Of(kind.GroupKind())
	if serving := slices.DeleteFunc(slices.Clone(candidates), func(d Definition) bool { return !d.serves(kind.Version) }); len(serving) > 0 {
		candidates = serving
	}
	if len(candidates) > 0 {
		closest := slices.MinFunc(candidates, func(a, b Definition) int { return distance(file, a.File) - distance(file, b.File) })
		t.Cluster.Borrow(kind.GroupKind(), closest.Document)
	}
}

func (d Definition) serves(version string) bool {
	found, _, _ := unstructured.NestedFieldNoCopy(d.Object.Object, "spec", "versions")
	versions, _ := found.([]any)
	return slices.ContainsFunc(versions, func(entry any) bool {
		fields, _ := entry.(map[string]any)
		return fields["name"] == version && fields["served"] == true
	})
}

// distance returns how many directories one has to go up from a file to reach another.
func distance(from, to string) int {
	return strings.Count(files.Relative(files.Canonical(from), files.Canonical(to)), ".."+string(filepath.Separator))
}
