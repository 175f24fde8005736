package deployment

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// DefinitionKind is the kind of CRDs.
const DefinitionKind = "CustomResourceDefinition"

// Text is output of a build that is not parsed yet. All its objects have one place.
type Text struct {
	manifests.Place
	Content string
	// IsSeparate is true for the files in a chart's crds/, which are not part of its release.
	IsSeparate bool
	// Defines is nil unless the content is known to be the JSON of a CRD that serves these kinds.
	Defines []schema.GroupVersionKind
}

// All yields the objects and failures.
func (t Text) All(yield func(Entry) bool) { t.read(nil, yield) }

// Definitions yields the CRDs, and the failures that may be CRDs.
func (t Text) Definitions(yield func(Entry) bool) { t.read([]string{DefinitionKind}, yield) }

func (t Text) read(kinds []string, yield func(Entry) bool) {
	for document, err := range manifests.Read(t.File, strings.NewReader(t.Content), kinds) {
		entry := NewEntry(document, err)
		if err == nil {
			document.Place = t.Place
			document.Rendered = true
		} else {
			entry.Failure.Place = t.Place
		}
		if !yield(entry) {
			return
		}
	}
}

// DefinitionTexts returns Texts, and a text for each CRD among the entries.
func (d *Deployment) DefinitionTexts() []Text {
	texts := d.Texts
	for _, entry := range d.OfKinds([]string{DefinitionKind}) {
		texts = append(texts, Text{Place: entry.Document.Place, Content: ManifestOf(entry.Document).JSON})
	}
	return texts
}
