package provenance

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
)

// clue is what a line must have to be the cause of a finding: the last name of a field's path, a value, or both.
type clue struct {
	field, value string
}

func (c clue) word() string { return cmp.Or(c.value, c.field) }

// isDistinctive reports whether the value says something without its field.
func (c clue) isDistinctive() bool {
	return len(c.value) > 2 && !slices.Contains([]string{"true", "false", "null"}, c.value)
}

// patterns returns those for a line, the most specific first. A chart may have another name for the field.
func (c clue) patterns() (patterns []*regexp.Regexp) {
	quote := func(text string) string { return regexp.QuoteMeta(strings.ToValidUTF8(text, "")) }
	key := `^(?:[^#]*[\s\[{,])?["']?` + quote(c.field) + `["']?:`
	value := `\s*["']?(?:\./)?` + quote(c.value) + `["']?\s*(?:$|[,}\]#])`
	if c.value == "" {
		return []*regexp.Regexp{regexp.MustCompile(key)}
	}
	if c.field != "" {
		patterns = append(patterns, regexp.MustCompile(key+value))
	}
	if c.isDistinctive() {
		patterns = append(patterns, regexp.MustCompile(`^[^#]*(?:[:=\[,]|- )`+value))
	}
	return patterns
}

// Warnings, Pod Security and builds have fields and values only in their texts.
// Each pattern captures a field and then a value, and either may be empty.
var (
	unknownField = regexp.MustCompile(`unknown field "(?:[^"]*\.)?([\w-]+)"()`)

	ofPodSecurity = lazily(`(privileged|host[A-Z]\w+|runAsUser)=(\w+)`, `\b(hostPath|hostPort)()`, `must not include ()("\w+")`)
	ofBuild       = lazily(
		`additional properties '([\w.-]+)'()`,
		`at '[^']*/([^/']*[^/'\d])(?:/\d+)*': (?:got|value must|minimum|maximum|minLength|maxLength|')()`,
		`(path) (?:not found: )?("[^"]+"|\S+:)`,
		`there is no file ()("[^"]+")`,
		`it waits for \w+ [^/\s]+/()([^,\s]+)`,
	)
)

func lazily(patterns ...string) func() []*regexp.Regexp {
	return sync.OnceValue(func() (compiled []*regexp.Regexp) {
		for _, pattern := range patterns {
			compiled = append(compiled, regexp.MustCompile(pattern))
		}
		return compiled
	})
}

// Limits of the searches for one finding.
const (
	maxClues     = 8
	maxClueBytes = 512
)

// cluesInText returns what a response objects to if it has no findings with fields.
func cluesInText(v *cluster.Response) (clues []clue) {
	switch {
	case v.Entry.Document == nil:
		clues = cluesIn(v.Message, ofBuild())
	case v.Decision == cluster.Admitted:
		clues = cluesIn(strings.Join(v.Warnings, "\n"), []*regexp.Regexp{unknownField})
	case v.Evaluated.DeniedByPodSecurity:
		clues = cluesIn(v.Message, ofPodSecurity())
	}
	return clues
}

// cluesOf returns at most one clue.
func cluesOf(f diagnosis.Finding) []clue {
	switch {
	case f.IsMissing:
	case f.Value == nil && f.IsUndecodable():
		return []clue{{field: f.Path.LastKey()}}
	case f.Value != nil && f.Value != "":
		return []clue{{f.Path.LastKey(), fmt.Sprint(f.Value)}}
	}
	return nil
}

func cluesIn(message string, patterns []*regexp.Regexp) (clues []clue) {
	for _, pattern := range patterns {
		for _, match := range pattern.FindAllStringSubmatch(message, maxClues) {
			clues = append(clues, clue{field: match[1], value: strings.Trim(strings.TrimSuffix(match[2], ":"), `"`)})
		}
	}
	return clues
}
