package provenance

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// This file searches lines of text, as templates and inline patches are not the YAML of an object.

// clue is what a line must have to be the cause of a finding: the last key of a field's path, a value, or both.
type clue struct {
	keys  []string
	value string
	// shown is the value, or the key if the value may be a password.
	shown string
	// isNumber is true for a number or a boolean.
	isNumber bool
}

func (c clue) key() string {
	if len(c.keys) == 0 {
		return ""
	}
	return c.keys[len(c.keys)-1]
}

// maxClue is the length of the longest value that is searched for.
const maxClue = 512

// clueOf has no value that is a secret. Its line would confirm a guess.
func (t *tracer) clueOf(f diagnosis.Finding) clue {
	c := clue{keys: f.Path.Keys(), shown: f.Path.LastKey()}
	switch value := f.Path.In(t.Entry.Document.Object.Object); value.(type) {
	case nil, map[string]any, []any:
	default:
		if text := fmt.Sprint(value); f.Rule != diagnosis.UnknownField && len(text) <= maxClue && t.hidden.IsPublic(text) {
			c.value = text
			c.isNumber = value != any(text)
		}
	}
	if f.Value != nil && c.value != "" {
		c.shown = c.value
	}
	if !t.hidden.IsPublic(c.shown) {
		return clue{}
	}
	return c
}

// Pod Security and builds have fields and values only in their texts. Each pattern captures a key and then a value, and
// either may be empty.
var (
	ofPodSecurity = lazily(`(privileged|host[A-Z]\w+|runAsUser)=(\w+)`, `\b(hostPath|hostPort)()`, `must not include ()("\w+")`)
	ofBuild       = lazily(
		`(?:additional properties '|unknown field "|Go struct field \S*\.)([\w.-]+)()`,
		`at '[^']*/([^/']*[^/'\d])(?:/\d+)*': (?:got|value must|minimum|maximum|minLength|maxLength|')()`,
		`(path):? (?:not found: )?("[^"]+"|\S+:)`,
		`there is no file ()("[^"]+")`,
		`()'([^']+)': .*: no such file`,
		`(chart) cannot be loaded: (\S+:)`,
		`it waits for \w+ [^/\s]+/()([^,\s]+)`,
		`with (name) (\S+) does not match a config`,
		`no matches for Id \S+/()([\w-]+)\.`,
		`variable not set [^"]*()("\w+")`,
	)
	// inChart captures a file of a chart and a line in Helm's errors.
	inChart = regexp.MustCompile(`(?:/(templates/[^\s:"]+):|cannot load (values\.yaml): .*?line )(\d+)`)
)

func lazily(patterns ...string) func() []*regexp.Regexp {
	return sync.OnceValue(func() (compiled []*regexp.Regexp) {
		for _, pattern := range patterns {
			compiled = append(compiled, regexp.MustCompile(pattern))
		}
		return compiled
	})
}

// followText mentions the lines for a response whose message is all that tells its cause.
func (t *tracer) followText(v *cluster.Response) {
	patterns := ofPodSecurity
	if v.Entry.Failure != nil {
		patterns = ofBuild
		t.followTemplates(v.Message)
	} else if !v.Evaluated.DeniedByPodSecurity || t.isPlain() {
		return
	}
	for _, pattern := range patterns() {
		for _, match := range pattern.FindAllStringSubmatch(v.Message, maxMentions) {
			c := clue{keys: strings.Fields(match[1]), value: strings.Trim(strings.TrimSuffix(match[2], ":"), `"`)}
			c.shown = cmp.Or(c.value, c.key())
			if len(match[0]) <= maxClue && t.hidden.IsPublic(c.key()+" "+c.value) {
				t.mention(t.locate(c)...)
			}
		}
	}
}

// followTemplates mentions the last line of a chart that Helm's error names, which is in the innermost template.
func (t *tracer) followTemplates(message string) {
	for _, match := range slices.Backward(inChart.FindAllStringSubmatch(message, -1)) {
		name := match[1] + match[2]
		line, _ := strconv.Atoi(match[3]) // it has only digits
		if chart := t.chart(); chart != "" && filepath.IsLocal(name) && files.Exists(filepath.Join(chart, name)) {
			t.mention(Mention{Source: t.sourceAt(filepath.Join(chart, name), line)})
			t.isFound = false // the template may only report what the values lack
			return
		}
	}
}

func (t *tracer) sourceAt(path string, line int) diagnosis.Source {
	if path == t.paths[0] {
		return diagnosis.Source{Place: manifests.Place{File: t.File, Line: line}}
	}
	return diagnosis.Source{Place: manifests.Place{File: t.settings.NameOf(path), Line: line}}
}

// query finds lines. It accepts one only below so many of the clue's last keys.
type query struct {
	word, pattern string
	minKeys       int
}

// queries returns the most specific first. A chart may have another name for the field, and a template has only its
// key.
func (c clue) queries() (all []query) {
	quote := func(text string) string { return regexp.QuoteMeta(strings.ToValidUTF8(text, "")) }
	key := `^(?:[^#]*[\s\[{,])?["']?` + quote(c.key()) + `["']?:`
	value := `\s*["']?(?:\./)?` + quote(c.value) + `["']?\s*(?:$|[,}\]#])`
	if c.value != "" && c.key() != "" {
		all = append(all, query{c.value, key + value, 0})
	}
	if c.value != "" {
		anyKey := query{c.value, `^[^#]*(?:[:=\[,]|- |\$\{)` + value, 0}
		if len(c.value) <= 2 || slices.Contains([]string{"true", "false", "null"}, c.value) { // it says nothing by itself
			anyKey.minKeys = 1
		}
		all = append(all, anyKey)
	}
	if c.key() != "" && (c.value == "" || len(c.keys) > 1) {
		onlyKey := query{c.key(), key + `|^[\s-]*path: .*/` + quote(c.key()) + `["']?\s*$`, 0}
		if c.value != "" {
			onlyKey.pattern = key + `.*\{\{`
			onlyKey.minKeys = 2
		}
		all = append(all, onlyKey)
	}
	return all
}

// locate returns the lines that fit a clue best, or nil if there are too many to tell. If the change edits any that
// fit, only those count. If it edits a few other lines, these are the better guess.
func (t *tracer) locate(c clue) (first []Mention) {
	for _, q := range c.queries() {
		found := t.search(c, q)
		if len(found) > 0 && (len(t.edits) == 0 || t.isEdit(found[0].Place)) {
			first = found
			break
		}
		if len(first) == 0 && !t.hasFewEdits() {
			first = found
		}
	}
	if len(first) > maxMentions {
		return nil
	}
	return first
}

// maxCandidates bounds the lines of one file that a query looks at, beside the edited ones.
const maxCandidates = 100

// search returns the matching lines with the highest rank. Of too many, it returns one more than maxMentions.
func (t *tracer) search(c clue, q query) (best []Mention) {
	pattern := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(q.pattern) })
	bestRank := 0
	for _, path := range lists.AppendNew(slices.Clone(t.paths), t.above...) {
		f := t.read(path)
		if !strings.Contains(f.text, q.word) || f.mayHaveSecrets() { // a mention would confirm a guess
			continue
		}
		source := t.sourceAt(path, 0)
		first, last := t.linesOf(path)
		candidates := 0
		for source.Line = first; source.Line <= last; source.Line++ {
			text := f.lines()[source.Line-1]
			if !strings.Contains(text, q.word) {
				continue
			}
			candidates++
			if candidates > maxCandidates && !t.isEdit(source.Place) || !pattern().MatchString(text) {
				continue
			}
			keys := commonEnd(f.keysAt(source.Line), c.keys)
			rank := rankOf(
				t.isEdit(source.Place),
				keys > 3, keys > 2, keys > 1, keys > 0,
				!c.isNumber || !strings.Contains(text, `"`+c.value+`"`),
				slices.Contains(t.paths, path),       // and not what a kustomization sets for all objects
				filepath.Base(path) != "values.yaml", // and not a chart's default
			)
			if keys >= q.minKeys && rank > bestRank {
				best = nil
				bestRank = rank
			}
			if keys >= q.minKeys && rank == bestRank && len(best) <= maxMentions {
				best = append(best, t.marked(source, text, c))
			}
		}
	}
	return best
}

func (t *tracer) marked(source diagnosis.Source, text string, c clue) Mention {
	m := Mention{Source: source, Text: c.shown}
	if !strings.Contains(text, c.shown) {
		m.Text = c.key()
	}
	mark(&m.Source, text, m.Text, t.hidden)
	return m
}

// rankOf orders lines by their merits, of which the first counts most.
func rankOf(merits ...bool) (rank int) {
	for _, holds := range merits {
		rank *= 2
		if holds {
			rank++
		}
	}
	return rank
}

// commonEnd returns the number of last keys that two paths share.
func commonEnd(a, b []string) (n int) {
	for n < min(len(a), len(b)) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}
