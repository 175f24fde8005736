package provenance

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// This file uses the base. The cause of a new finding is mostly among the few lines that the change edits.

// findEdits returns the edited lines of the files that shape the object.
func (t *tracer) findEdits() map[manifests.Place]bool {
	edits := map[manifests.Place]bool{}
	paths := lists.AppendNew(slices.Clone(t.paths), t.above...)
	if t.Entry.Failure != nil && t.Cause != cause.Unreadable {
		paths = lists.AppendNew(paths, t.all...)
	}
	if chart := t.chart(); chart != "" {
		entries, _ := t.settings.Files.ReadDir(filepath.Join(chart, "templates")) // Helm reports the error
		for _, entry := range entries {
			if t.Entry.Failure != nil || strings.HasPrefix(entry.Name(), "_") {
				paths = lists.AppendNew(paths, filepath.Join(chart, "templates", entry.Name()))
			}
		}
	}
	for _, path := range paths {
		first, last := t.linesOf(path)
		all := t.read(path).edits()
		source := t.sourceAt(path, 0)
		for at, _ := slices.BinarySearch(all, first); at < len(all) && all[at] <= last && len(edits) < maxEdits; at++ {
			source.Line = all[at]
			edits[source.Place] = true
		}
	}
	return edits
}

// maxEdits bounds the work for one verdict.
const maxEdits = 1000

// editedLines returns the numbers of the lines that differ from the base. A new file has none, as all are alike.
func (in *Inputs) editedLines(path, text string) []int {
	old, err := in.settings.Base.ReadOld(path)
	if err != nil || len(old) == 0 {
		return nil
	}
	return objectdiff.EditedLines(string(old), text)
}

// linesOf returns the lines of a file that may concern the object. In its own file, these are those of its document.
func (t *tracer) linesOf(path string) (first, last int) {
	f := t.read(path)
	if d := t.Entry.Document; path != t.paths[0] || d != nil && d.Rendered || d == nil && t.Cause == cause.Unreadable {
		return 1, len(f.lines())
	}
	first, last = f.locator().DocumentAt(t.Line)
	return first, min(last, len(f.lines()))
}

func (t *tracer) isEdit(line manifests.Place) bool { return t.edits[line] }

func (t *tracer) hasFewEdits() bool { return len(t.edits) > 0 && len(t.edits) <= maxMentions }

// mentionEdits mentions all edits if there are few, and none is known to have what is rejected.
func (t *tracer) mentionEdits() {
	if t.isEdited || !t.hasFewEdits() || t.isEdit(t.Place) {
		return
	}
	inOrder := func(a, b manifests.Place) int { return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line) }
	for _, edit := range slices.SortedFunc(maps.Keys(t.edits), inOrder) {
		t.mention(Mention{Source: diagnosis.Source{Place: edit}, IsEdit: true})
	}
}
