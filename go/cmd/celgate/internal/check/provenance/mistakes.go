package provenance

import (
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/mistakes"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Locate returns the line of a mistake, or nil if it turns out to be none of the repository.
func (in *Inputs) Locate(m mistakes.Mistake) *diagnosis.Source {
	defer in.survive("a probable mistake")
	if m.Value != nil {
		return in.locateValue(m)
	}
	t := in.newTracer(m.Object, buildsOf(m.Object, m.Deployment))
	t.findEdits()
	value := diagnosis.Scalar(m.Field.In(m.Object.Entry.Document.Object.Object))
	if lines := t.locate(diagnosis.Finding{Path: m.Field, Value: value}, m.Object); len(lines) > 0 {
		return &lines[0].Source
	}
	// The values of a packaged chart may have the name under any key.
	lines := lists.Filter(t.nodes, func(n *node) bool { return n.value == value && t.isInValues(n) })
	if len(lines) > 0 && t.hidden.IsPublic(lines[0].value) {
		return &diagnosis.Source{Place: t.placeOf(lines[0].file, lines[0].line)}
	}
	if m.NeedsLine {
		return nil
	}
	return &diagnosis.Source{Place: m.Object.Place}
}

// anchor matches a line whose value may be used elsewhere, through an alias.
var anchor = regexp.MustCompile(`[:-]\s+&\w`)

// locateValue prefers an edited line, and then the file that is closest to the release.
func (in *Inputs) locateValue(m mistakes.Mistake) *diagnosis.Source {
	keys := m.Value.Keys
	var nodes []*node
	for _, b := range m.User.Builds {
		documents := in.objectAt(b.Unit.Place)
		for _, configMap := range b.ConfigMaps {
			documents = append(documents, in.objectAt(configMap.Place)...)
		}
		for _, path := range b.Files {
			if !isTemplate(path) && !isOtherValues(path, b) && strings.Contains(in.read(path).text, keys[len(keys)-1]) {
				documents = append(documents, in.documents(path)...)
			}
		}
		for _, document := range documents {
			nodes = document.appendAll(nodes, nil)
		}
	}
	nodes = lists.Filter(nodes, func(n *node) bool {
		return n.isValueAt(keys) && (m.Value.WasRead || in.settings.Base.Differs(files.Canonical(n.file)))
	})
	nodes = best(nodes, func(n *node) int {
		edits := in.read(n.file).edits()
		isEdited := slices.ContainsFunc(n.all(nil), func(inner *node) bool { return slices.Contains(edits, inner.line) })
		return rankOf(isEdited && !m.Value.WasRead, isEdited || len(edits) == 0 || !m.Value.MayBeOld)
	})
	if len(nodes) == 0 {
		return nil
	}
	n := nodes[0]
	lines := strings.Split(in.read(n.file).text, "\n")
	inner := n.all(nil)
	if slices.ContainsFunc(inner, func(child *node) bool { return anchor.MatchString(lines[child.line-1]) }) {
		return nil
	}
	return &diagnosis.Source{Place: manifests.Place{File: in.settings.NameOf(n.file), Line: n.line}}
}

// isValueAt reports whether keys lead from a chart's values to a node, through any elements of lists.
func (n *node) isValueAt(keys []string) bool {
	for _, key := range slices.Backward(keys) {
		if n.key != key || n.parent == nil {
			return false
		}
		for n = n.parent; n.key == element && !n.isParameter(); {
			n = n.parent
		}
	}
	return n.isValues()
}
