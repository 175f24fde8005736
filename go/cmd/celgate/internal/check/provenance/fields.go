package provenance

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// This file finds a field by its path, in the object's own document or in a patch with the same structure, and marks
// it.

// sourceOfField returns the line that writes the field of a finding, or nil.
func (t *tracer) sourceOfField(f diagnosis.Finding) *diagnosis.Source {
	document := t.Entry.Document
	own := t.paths[0]
	paths := t.paths
	switch {
	case f.IsMissing:
		paths = paths[:1]
	case f.Value == nil: // nothing tells which file is to blame, and a patch has the last word
		paths = append(slices.Clone(paths[1:]), own)
	}
	// A plain file is the only place to edit, even if a variable stands for the value.
	value := t.clueOf(f).value
	acceptsAnyValue := value == "" || t.isPlain()
	for _, path := range paths {
		text := t.read(path)
		for _, fields := range t.objectsIn(text, path == own) {
			line, written := fields.Find(f.Path, document.Object.Object)
			if line == 0 || line > len(text.lines()) || !acceptsAnyValue && written != value {
				continue
			}
			source := new(t.sourceAt(path, line))
			if !secrets.IsSecret(document.Object.Object) {
				markField(source, text.lines()[line-1], f, t.hidden)
			}
			return source
		}
	}
	return nil
}

// objectsIn returns the object in its own file, and otherwise the objects that may patch it.
func (t *tracer) objectsIn(f *file, isOwn bool) []manifests.Fields {
	switch {
	case !isOwn:
		return lists.Filter(f.locator().All(), func(o manifests.Fields) bool {
			return o.Kind == t.Kind && manifests.MayBecome(o.Name, t.Name)
		})
	case t.Entry.Document.Rendered:
		return nil
	}
	return []manifests.Fields{f.locator().Locate(t.Entry.Document)}
}

func markField(source *diagnosis.Source, line string, f diagnosis.Finding, hidden *secrets.Values) {
	if f.Value != nil {
		mark(source, line, fmt.Sprint(f.Value), hidden)
	}
	if source.Excerpt == "" {
		mark(source, line, f.Path.LastKey(), hidden)
	}
}

// inWorkload returns a finding on a Pod with the path that its field has in the workload's template.
func (t *tracer) inWorkload(f diagnosis.Finding, pod *cluster.Response) diagnosis.Finding {
	template := diagnosis.Path{"spec", "template"}
	if t.Kind == "CronJob" {
		template = append(diagnosis.Path{"spec", "jobTemplate"}, template...)
	}
	if len(f.Path) == 0 || pod.Kind != "Pod" {
		f.Path = nil
		return f
	}
	inTemplate := template.In(t.Entry.Document.Object.Object)
	path, isMissing := f.Path.Translate(pod.Entry.Document.Object.Object, inTemplate)
	f.Path = append(template, path...)
	f.IsMissing = f.IsMissing || isMissing
	return f
}

// maxExcerpt is the number of bytes above which a line is not shown.
const maxExcerpt = 80

var (
	// wordStart matches what an excerpt has before its word: the dashes of lists, and a key. Anything else could be another value.
	wordStart = regexp.MustCompile(`(?:^|[{\[,] *)((?:- +)*(?:["']?[\w./-]+["']?: +)?["']?)$`)
	// wordEnd matches what follows a whole word. An excerpt keeps the first group.
	wordEnd = regexp.MustCompile(`^(?:(["']?:)|(["']?)(?:[\s,}\]]|$))`)
)

// mark sets the excerpt of a source to a word of its line, with the word's key. It does nothing if a line has the word twice.
func mark(source *diagnosis.Source, line, word string, hidden *secrets.Values) {
	line = strings.TrimSpace(line)
	var excerpts []string
	for end := 0; word != "" && len(excerpts) < 2; {
		found := strings.Index(line[end:], word)
		if found < 0 {
			break
		}
		start := end + found
		end = start + len(word)
		window := max(start-maxExcerpt, 0)
		before := wordStart.FindStringSubmatch(line[window:start])
		after := wordEnd.FindStringSubmatch(line[end:])
		if before == nil || after == nil {
			continue
		}
		excerpt := before[1] + word + after[1] + after[2]
		if len(before[1]) < start {
			excerpt = "… " + excerpt
		}
		excerpts = append(excerpts, excerpt)
	}
	if len(excerpts) != 1 || len(excerpts[0]) > maxExcerpt {
		return
	}
	if excerpt := excerpts[0]; hidden.IsPublic(excerpt) && display.Printable(excerpt) == excerpt {
		source.Excerpt = excerpt
		source.Marked = word
	}
}
