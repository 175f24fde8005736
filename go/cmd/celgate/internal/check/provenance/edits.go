package provenance

import (
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// findEdits notes the lines that differ from the base, as the cause of a new finding is mostly among them.
func (t *tracer) findEdits() {
	for _, n := range slices.Concat(t.inputs, t.above, t.documents(append(t.helpers(), t.built...)...)) {
		edits := t.read(n.file).edits()
		last := slices.MaxFunc(n.all(nil), func(a, b *node) int { return a.line - b.line }).line
		first, _ := slices.BinarySearch(edits, n.line)
		for _, line := range edits[first:] {
			if line > last+1 || len(t.edits) == maxSources {
				break
			}
			t.edits = lists.AppendNew(t.edits, t.placeOf(n.file, line))
		}
	}
}

func (t *tracer) isEdit(n *node) bool {
	if len(t.edits) == 0 {
		return false
	}
	_, isEdited := slices.BinarySearch(t.read(n.file).edits(), n.line)
	return isEdited
}

// mentionEdits mentions the edited lines if they are few, and no finding has led to one of them.
func (t *tracer) mentionEdits() {
	isNamed := func(line manifests.Place) bool { return line == t.Place || slices.Contains(t.named, line) }
	if len(t.edits) > maxMentions || slices.ContainsFunc(t.edits, isNamed) {
		return
	}
	for _, edit := range t.edits {
		t.mention(Mention{Source: diagnosis.Source{Place: edit}, IsEdit: true})
	}
}
