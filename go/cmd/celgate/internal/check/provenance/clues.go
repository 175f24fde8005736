package provenance

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// clue is what a line must have to be the cause of a finding: the last name of a field's path, a value, or both.
type clue struct {
	field, value string
	// source is nil unless the line is known already.
	source *diagnosis.Source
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

// cluesOf returns what a finding objects to. No clue has a secret.
func cluesOf(v *cluster.Verdict) (clues []clue) {
	switch {
	case v.Entry.Document == nil:
		clues = cluesIn(v.Message, ofBuild())
	case v.Decision == cluster.Admitted:
		clues = cluesIn(strings.Join(v.Warnings, "\n"), []*regexp.Regexp{unknownField})
	case v.Evaluated.DeniedByPolicy:
		clues = readByPolicy(v)
	case v.Evaluated.DeniedByPodSecurity:
		clues = cluesIn(v.Message, ofPodSecurity())
	default:
		clues = cluesOfFindings(v.Findings...)
	}
	return withoutSecrets(clues[:min(len(clues), maxClues)], v.Secrets)
}

func cluesOfFindings(findings ...diagnosis.Finding) (clues []clue) {
	for _, f := range findings {
		if f.IsDoubtful || f.IsMissing {
			continue
		}
		if f.Value == nil && f.IsUndecodable() {
			clues = append(clues, clue{field: f.Path.LastKey(), source: f.Source})
		} else if f.Value != nil && f.Value != "" {
			clues = append(clues, clue{f.Path.LastKey(), fmt.Sprint(f.Value), f.Source})
		}
	}
	return clues
}

func withoutSecrets(clues []clue, hidden *secrets.Values) []clue {
	return slices.DeleteFunc(clues, func(c clue) bool {
		text := c.field + " " + c.value
		return len(text) > maxClueBytes || secrets.HideInURLs(hidden.Hide(text)) != text
	})
}

func cluesIn(message string, patterns []*regexp.Regexp) (clues []clue) {
	for _, pattern := range patterns {
		for _, match := range pattern.FindAllStringSubmatch(message, maxClues) {
			clues = append(clues, clue{field: match[1], value: strings.Trim(strings.TrimSuffix(match[2], ":"), `"`)})
		}
	}
	return clues
}

// readByPolicy returns the fields whose whole paths the failed validation or its variables spell out.
func readByPolicy(v *cluster.Verdict) []clue {
	denial, _ := v.Denial()
	if v.DeniedBy == nil || denial.Index < 0 || denial.Index >= len(v.DeniedBy.Spec.Validations) {
		return nil
	}
	text := v.DeniedBy.Spec.Validations[denial.Index].Expression
	for _, variable := range slices.Backward(v.DeniedBy.Spec.Variables) {
		if strings.Contains(text, "variables."+variable.Name) {
			text += " " + variable.Expression
		}
	}
	return scalars(v.Entry.Document.Object.Object, nil, func(path []string, _ string) bool {
		// Policies read these to choose what they check, and each patch has them.
		isIdentity := slices.Contains([]string{"apiVersion", "kind", "name", "namespace"}, path[len(path)-1])
		return !isIdentity && !slices.ContainsFunc(path, func(field string) bool { return !strings.Contains(text, field) })
	})
}

// scalars returns the wanted leaves of an object. Paths have no indexes of lists.
func scalars(value any, path []string, isWanted func(path []string, value string) bool) (clues []clue) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			clues = append(clues, scalars(value[key], append(path, key), isWanted)...)
		}
	case []any:
		for _, element := range value {
			clues = append(clues, scalars(element, path, isWanted)...)
		}
	default:
		if text := fmt.Sprint(value); isWanted(path, text) {
			clues = []clue{{field: path[len(path)-1], value: text}}
		}
	}
	return clues
}
