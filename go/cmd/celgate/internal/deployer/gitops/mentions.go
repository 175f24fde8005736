package gitops

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// Neither Helm nor kustomize tells where a value comes from. This file searches the inputs of a unit for a rejected one.

// maxMentions is the number of lines above which a search says nothing.
const maxMentions = 3

// mentionsOf returns the lines of patches and values that have what the server has rejected, unless the object's own file has it.
func (r *rollout) mentionsOf(v *cluster.Verdict, u *unit) []manifests.Place {
	rejected := v.Rejected()
	if rejected.Field == "" {
		return nil
	}
	word := cmp.Or(rejected.Value, rejected.Field)
	for _, pattern := range patternsFor(rejected) {
		if len(r.search([]string{files.Canonical(v.File)}, pattern, word)) > 0 {
			return nil
		}
		for _, paths := range r.inputsAbove(u) {
			found := r.search(paths, pattern, word)
			if len(found) > maxMentions {
				found = r.search(paths, pattern, word, v.Name)
			}
			if len(found) > 0 && len(found) <= maxMentions {
				return found
			}
		}
	}
	return nil
}

// patternsFor returns the patterns for a line, the most specific first. A chart may have another name for the field.
func patternsFor(rejected cluster.Rejected) []*regexp.Regexp {
	const start = `^(?:[^#]*[\s\[{,])?["']?`
	key := start + regexp.QuoteMeta(rejected.Field) + `["']?:`
	if rejected.Value == "" {
		return []*regexp.Regexp{regexp.MustCompile(key)}
	}
	value := regexp.QuoteMeta(strings.ToValidUTF8(rejected.Value, "")) + `["']?\s*(?:$|[,}\]#])`
	patterns := []*regexp.Regexp{regexp.MustCompile(key + `\s*["']?` + value)}
	if len(rejected.Value) > 2 && !slices.Contains([]string{"true", "false", "null"}, rejected.Value) {
		patterns = append(patterns, regexp.MustCompile(`^[^#]*[-:=\[,]\s*["']?`+value))
	}
	return patterns
}

// inputsAbove returns the canonical paths of the files of a unit, then of each parent, and then of the entry points.
func (r *rollout) inputsAbove(u *unit) (levels [][]string) {
	for ; u != nil; u = u.parent {
		levels = append(levels, append([]string{u.path()}, u.Used...))
	}
	for _, p := range filter(r.points, func(p point) bool { return p.release != nil }) {
		paths := []string{filepath.Join(p.path, "values.yaml")}
		for _, name := range p.release.Values {
			paths = append(paths, files.Canonical(name))
		}
		levels = append(levels, paths)
	}
	return levels
}

// search returns the matching lines with the first word, in the files that have all words. It stops soon after maxMentions.
func (r *rollout) search(paths []string, pattern *regexp.Regexp, words ...string) (found []manifests.Place) {
	for _, path := range slices.Compact(slices.Sorted(slices.Values(paths))) {
		text := r.inputs.text(path)
		if slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) }) {
			continue
		}
		for i, line := range strings.Split(text, "\n") {
			if len(found) <= maxMentions && strings.Contains(line, words[0]) && pattern.MatchString(line) {
				found = append(found, manifests.Place{File: r.inputs.settings.NameOf(path), Line: i + 1})
			}
		}
	}
	return found
}

// inputTexts caches files. It is safe for concurrent use.
type inputTexts struct {
	settings *settings.Settings
	byPath   sync.Map
}

// text is empty for a file that may have secret values. A mention would confirm a guess of one.
func (t *inputTexts) text(path string) string {
	if cached, ok := t.byPath.Load(path); ok {
		return cached.(string)
	}
	text, _ := manifests.ReadText(t.settings.Files, path) // a build has read it
	if !manifests.HasExtension(path) || secretKind.Match(text) {
		text = nil
	}
	t.byPath.Store(path, string(text))
	return string(text)
}

var secretKind = regexp.MustCompile(`(?m)^kind: *["']?Secret\b`)
