package deployer

import (
	"cmp"
	"iter"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Definitions has the CRDs of all builds of a repository. Deployments are independent, but one that lacks a CRD can borrow
// it from another. It is safe for concurrent use.
type Definitions struct {
	// texts are parsed only if they mention a kind that is needed, as the CRDs of one chart can have many megabytes.
	texts func() []definitionText
	// kinds is set by WithOwn. fallback, which may be nil, is for other kinds.
	kinds    []schema.GroupVersionKind
	fallback *Definitions

	lock   sync.Mutex
	byKind map[schema.GroupKind][]Definition
}

type definitionText struct {
	deployment.Text
	builtFrom, id string
}

// Definition is a CRD of a build.
type Definition struct {
	*manifests.Document
	// DeploymentID is the ID of its build.
	DeploymentID string
	// IsSeparate is as in deployment.Text.
	IsSeparate bool
	// path is the canonical path of its file.
	path string
}

// NewDefinitions returns the CRDs of some deployments, which it builds when the first is needed.
func NewDefinitions(deployments iter.Seq[*deployment.Deployment]) *Definitions {
	return &Definitions{byKind: map[schema.GroupKind][]Definition{}, texts: sync.OnceValue(func() (texts []definitionText) {
		shared := map[string]string{} // one copy of a text that many releases have
		for d := range deployments {
			for _, text := range d.DefinitionTexts() {
				text.Content = cmp.Or(shared[text.Content], text.Content)
				shared[text.Content] = text.Content
				texts = append(texts, definitionText{text, d.Name, d.ID})
			}
		}
		return texts
	})}
}

// WithOwn returns definitions in which those of one cluster take precedence. Each text needs Defines. kinds are
// further ones that the cluster serves. d may be nil.
func (d *Definitions) WithOwn(own []deployment.Text, kinds []schema.GroupVersionKind) *Definitions {
	var texts []definitionText
	for _, text := range own {
		texts = append(texts, definitionText{Text: text})
		kinds = append(kinds, text.Defines...)
	}
	return &Definitions{byKind: map[schema.GroupKind][]Definition{}, texts: func() []definitionText { return texts }, kinds: kinds, fallback: d}
}

// Kinds returns those that the cluster of WithOwn serves once all is deployed. d may be nil.
func (d *Definitions) Kinds() []schema.GroupVersionKind {
	if d == nil {
		return nil
	}
	return d.kinds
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
	parsed := map[string]*unstructured.Unstructured{}
	for _, text := range d.texts() {
		if text.Defines != nil && text.Defines[0].GroupKind() != kind {
			continue
		}
		if _, ok := parsed[text.Content]; !ok {
			parsed[text.Content] = definitionIn(text.Text, kind)
		}
		if object := parsed[text.Content]; object != nil {
			document := &manifests.Document{Place: text.Place, BuiltFrom: text.builtFrom, Object: object}
			found = append(found, Definition{document, text.id, text.IsSeparate, files.Canonical(text.File)})
		}
	}
	if found == nil {
		found = d.fallback.Of(kind)
	}
	d.byKind[kind] = found
	return found
}

// definitionIn returns the CRD of a kind, or nil.
func definitionIn(text deployment.Text, kind schema.GroupKind) *unstructured.Unstructured {
	if text.Defines != nil {
		object := &unstructured.Unstructured{}
		_ = utiljson.Unmarshal([]byte(text.Content), &object.Object) // it is known to be JSON
		return object
	}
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
// version, and then those that are closest to a file. If their schemas differ, it takes none.
func (t *Target) Borrow(kind schema.GroupVersionKind, file string) {
	if !t.Cluster.NeedsDefinition(kind) {
		return
	}
	candidates := t.Definitions.Of(kind.GroupKind())
	if serving := slices.DeleteFunc(slices.Clone(candidates), func(d Definition) bool { return d.served(kind.Version) == nil }); len(serving) > 0 {
		candidates = serving
	}
	if len(candidates) == 0 {
		t.Cluster.BorrowBundled(kind)
		for _, known := range t.Definitions.Kinds() { // with that CRD, the cluster notices the typo
			if known.Kind == kind.Kind && cluster.MisspellsGroup(kind.Group, known.Group) && len(t.Definitions.Of(known.GroupKind())) > 0 {
				t.Borrow(known, file)
			}
		}
		return
	}
	from := files.Canonical(file)
	closest := slices.MinFunc(candidates, func(a, b Definition) int { return distance(from, a.path) - distance(from, b.path) })
	for _, other := range candidates {
		isRival := other.Object != closest.Object && distance(from, other.path) == distance(from, closest.path)
		if isRival && !sameSchema(other.served(kind.Version)["schema"], closest.served(kind.Version)["schema"]) {
			t.Cluster.Warnf("%s and %s have different CRDs for %s. List the cluster's under `crds` in celgate.yaml", closest.BuiltFrom, other.BuiltFrom, kind.Kind)
			t.Cluster.Return(kind.GroupKind())
			return
		}
	}
	t.Cluster.Borrow(kind.GroupKind(), closest.Document)
}

// served returns the entry of spec.versions for a version that is served, or nil.
func (d Definition) served(version string) map[string]any {
	found, _, _ := unstructured.NestedFieldNoCopy(d.Object.Object, "spec", "versions")
	versions, _ := found.([]any)
	for _, entry := range versions {
		if fields, _ := entry.(map[string]any); fields["name"] == version && fields["served"] == true {
			return fields
		}
	}
	return nil
}

// sameSchema ignores descriptions, which charts often leave out.
func sameSchema(a, b any) bool {
	first, isMap := a.(map[string]any)
	second, isAlsoMap := b.(map[string]any)
	if !isMap || !isAlsoMap {
		return reflect.DeepEqual(a, b)
	}
	return maps.EqualFunc(withoutDescription(first), withoutDescription(second), sameSchema)
}

func withoutDescription(schema map[string]any) map[string]any {
	if _, ok := schema["description"].(string); ok {
		schema = maps.Clone(schema)
		delete(schema, "description")
	}
	return schema
}

// distance returns how many directories one has to go up from a canonical path to reach another.
func distance(from, to string) int {
	return strings.Count(files.Relative(from, to), ".."+string(filepath.Separator))
}
