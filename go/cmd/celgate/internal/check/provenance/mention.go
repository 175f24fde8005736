package provenance

import (
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// maxExcerpt is the length of the longest line that is shown.
const maxExcerpt = 80

func (t *tracer) placeOf(path string, line int) manifests.Place {
	if path == t.own {
		return manifests.Place{File: t.File, Line: line}
	}
	return manifests.Place{File: t.settings.NameOf(path), Line: line}
}

// marked returns lines with their excerpts, or nil if there are too many to tell. If the change edits any of the lines,
// only those count.
func (t *tracer) marked(lines []*node, c clue) (mentions []Mention) {
	if t.visits > maxVisits { // a better line may have been missed
		return nil
	}
	if edited := lists.Filter(lines, t.isEdit); len(edited) > 0 {
		lines = edited
	}
	for _, n := range lines {
		n, excerpt, word := n.excerpt(c)
		m := Mention{Source: diagnosis.Source{Place: t.placeOf(n.file, n.line)}}
		if t.hidden.IsPublic(word) {
			m.Text = word
		}
		if word != "" && t.mayShow(excerpt) {
			m.Excerpt = excerpt
			m.Marked = word
		}
		if !hasPlace(mentions, m.Place) {
			mentions = append(mentions, m)
		}
		if len(mentions) > maxMentions {
			return nil
		}
	}
	return mentions
}

func (t *tracer) mayShow(excerpt string) bool {
	isReadable := len(excerpt) <= maxExcerpt && display.Printable(excerpt) == excerpt
	return isReadable && t.Kind != "Secret" && t.hidden.IsPublic(excerpt)
}

func hasPlace(mentions []Mention, place manifests.Place) bool {
	return slices.ContainsFunc(mentions, func(m Mention) bool { return m.Place == place })
}

// excerpt returns the line to show for a node, its text, and the word to mark. The text has no other value than the
// finding's, as that could be a password.
func (n *node) excerpt(c clue) (line *node, text, word string) {
	switch name := n.get("name"); {
	case n.key == element && len(n.children) > 0 && name.value != "" && !isComputed(name.value):
		return name, name.lead + " " + name.written, name.value
	case n.key == element && len(n.children) > 0:
		n = n.children[0]
	case n.namedBy != nil && c.value == "":
		return n.namedBy, n.namedBy.lead + " " + n.namedBy.written, strings.Trim(n.key, element)
	}
	hasOwnValue := c.Value != nil && c.value != "" && c.hasPart(n)
	if hasOwnValue || n.isAction() {
		return n, strings.TrimSpace(n.lead + " " + n.written), strings.Trim(n.written, `"'`)
	}
	return n, n.lead, strings.Trim(n.lead, `…-: "'`)
}

func (t *tracer) mention(lines ...Mention) {
	for _, line := range lines {
		t.named = append(t.named, line.Place)
		if !hasPlace(t.leads.Mentions, line.Place) && line.Place != t.Place && len(t.leads.Mentions) < maxMentions {
			t.leads.Mentions = append(t.leads.Mentions, line)
		}
	}
}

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
