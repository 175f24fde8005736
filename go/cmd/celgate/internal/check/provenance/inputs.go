package provenance

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Inputs reads the files of builds, and caches them. It is not safe for concurrent use.
type Inputs struct {
	settings *settings.Settings
	warn     func(string)
	byPath   map[string]*file
	// globs has the paths that match a pattern.
	globs map[string][]string
}

// New returns the inputs of a run.
func New(s *settings.Settings, warn func(string)) *Inputs {
	return &Inputs{settings: s, warn: warn, byPath: map[string]*file{}, globs: map[string][]string{}}
}

// file is an input of a build.
type file struct {
	text      string
	documents []*node
	template  func() *template
	// edits returns the lines that differ from the base. A new file has none, as all its lines are alike.
	edits func() []int
}

// maxFile is the size in bytes of the largest file whose lines are looked up.
const maxFile = 16 << 20

// read has no documents for the objects of a real cluster.
func (in *Inputs) read(path string) *file {
	if f := in.byPath[path]; f != nil {
		return f
	}
	f := &file{}
	if manifests.HasExtension(path) || isKustomization(path) || isTemplate(path) {
		text, _ := manifests.ReadText(in.settings.Files, path) // its build reports the error
		if len(text) <= maxFile {
			f.text = string(text)
		}
	}
	if files.Exists(path) {
		f.documents = outline(path, f.text)
	}
	f.template = sync.OnceValue(func() *template { return parseTemplate(f.text) })
	f.edits = sync.OnceValue(func() []int {
		if old, err := in.settings.Base.ReadOld(path); err == nil && len(old) > 0 && f.text != "" {
			return objectdiff.EditedLines(string(old), f.text)
		}
		return nil
	})
	in.byPath[path] = f
	return f
}

// documentAt returns the document with a line. It is empty if the file does not exist.
func (f *file) documentAt(line int) *node {
	if len(f.documents) == 0 {
		return &node{}
	}
	at, _ := slices.BinarySearchFunc(f.documents[1:], line+1, func(n *node, line int) int { return n.line - line })
	return f.documents[at]
}

func (in *Inputs) documents(paths ...string) (all []*node) {
	for _, path := range paths {
		all = append(all, in.read(path).documents...)
	}
	return all
}

// objectAt returns the document or the item of a List at a place. In a template, any document may be the one.
func (in *Inputs) objectAt(place manifests.Place) []*node {
	f := in.read(files.Canonical(place.File))
	if isTemplate(place.File) && place.Line <= 1 || len(f.documents) == 0 {
		return f.documents
	}
	document := f.documentAt(place.Line)
	items := lists.Filter(document.get("items").children, func(n *node) bool { return n.line == place.Line })
	if len(items) == 1 {
		return items
	}
	return []*node{document}
}

// chartOf returns the directory of the first path that belongs to a chart, or "".
func chartOf(paths []string) string {
	for _, path := range paths {
		if at := max(strings.LastIndex(path, "/templates/"), strings.LastIndex(path, "/Chart.yaml")); at > 0 {
			return path[:at]
		}
	}
	return ""
}

// templates returns the chart's templates that match a pattern.
func (t *tracer) templates(pattern string) []string {
	if t.chart == "" {
		return nil
	}
	pattern = filepath.Join(t.chart, "templates", pattern)
	if _, isKnown := t.globs[pattern]; !isKnown {
		t.globs[pattern], _ = filepath.Glob(pattern) // Helm reports the error
	}
	return slices.Clone(t.globs[pattern])
}

// helpers returns the chart's files of named templates.
func (t *tracer) helpers() []string { return t.templates("_*") }

func isHelper(path string) bool { return strings.HasPrefix(filepath.Base(path), "_") }

func isKustomization(p string) bool { return slices.Contains(kustomize.FileNames, filepath.Base(p)) }

func isTemplate(path string) bool { return strings.Contains("/"+filepath.ToSlash(path), "/templates/") }
