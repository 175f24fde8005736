package flux

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// This file tells what depends on the unknown values of a release.

// leftVariable matches a variable, whose default may be another one.
var leftVariable = regexp.MustCompile(`\$\{(?:\$\{[^{}]*\}|[^{}])+\}`)

// unknownLeaves describes the values with variables.
type unknownLeaves struct {
	// pointers are their JSON pointers, and known those of the other values.
	pointers, known []string
	// whole are the variables that are a value by themselves, so that even its type is unknown.
	variables, whole []string
}

func (v *releaseValues) unknownLeaves() (u unknownLeaves) {
	escaper := strings.NewReplacer("~", "~0", "/", "~1", "\x00", "/")
	mapLeaves(v.Tree, nil, func(path []string, leaf any) any {
		text, _ := leaf.(string)
		pointer := "/" + escaper.Replace(strings.Join(path, "\x00"))
		names := namesAmong(v.Unresolved, pointer+text)
		if len(names) == 0 {
			u.known = append(u.known, pointer)
			return leaf
		}
		u.pointers = append(u.pointers, pointer)
		u.variables = append(u.variables, names...)
		if leftVariable.FindString(text) == text {
			u.whole = append(u.whole, names...)
		}
		return leaf
	})
	u.variables = slices.Compact(slices.Sorted(slices.Values(u.variables)))
	return u
}

// withSample returns the values with a text in place of each variable.
func (v *releaseValues) withSample(sample string) map[string]any {
	return mapLeaves(v.Tree, nil, func(_ []string, leaf any) any {
		if text, _ := leaf.(string); len(namesAmong(v.Unresolved, text)) > 0 {
			return leftVariable.ReplaceAllString(text, sample)
		}
		return leaf
	}).(map[string]any)
}

// Helm has the violations of a schema only as text. Those of a subchart have pointers into its own values.
var violationLine = regexp.MustCompile(`(?m)^( *)- at '(.*?)': (.*)$`)

// certainViolations returns the violations in Helm's message that no unknown value can mend.
func (v *releaseValues) certainViolations(message string) []string {
	u := v.unknownLeaves()
	return certainAmong(violationLine.FindAllStringSubmatch(message, -1), func(pointer, text string) bool {
		isAt := func(other string) bool { return pointer != "" && strings.HasSuffix(other, pointer) }
		if slices.ContainsFunc(u.pointers, isAt) || len(namesAmong(v.Unresolved, text)) > 0 {
			return false
		}
		return len(v.Lacking) == 0 || slices.ContainsFunc(u.known, isAt) || strings.HasPrefix(text, "additional properties")
	}, false)
}

// certainAmong filters the lines of a tree of violations. Of alternatives, each must be violated for certain.
func certainAmong(lines [][]string, isCertain func(pointer, text string) bool, areAlternatives bool) (certain []string) {
	for len(lines) > 0 {
		head := lines[0]
		end := 1
		for end < len(lines) && len(lines[end][1]) > len(head[1]) {
			end++
		}
		causes := certainAmong(lines[1:end], isCertain, strings.Contains(head[3], "oneOf") || strings.Contains(head[3], "anyOf"))
		if len(causes) > 0 || end == 1 && isCertain(head[2], head[3]) {
			certain = append(append(certain, head[0]), causes...)
		} else if areAlternatives {
			return nil
		}
		lines = lines[end:]
	}
	return certain
}

// derivedFields returns the fields that differ with a sample, although they show no variable.
func (v *releaseValues) derivedFields(value, sampled any, path []string) (fields [][]string) {
	switch value := value.(type) {
	case string:
		if len(namesAmong(v.Unresolved, value)) > 0 {
			return nil
		}
	case map[string]any:
		other, _ := sampled.(map[string]any)
		for _, key := range sets.List(sets.KeySet(value).Union(sets.KeySet(other))) {
			fields = append(fields, v.derivedFields(value[key], other[key], append(path, key))...)
		}
		return fields
	case []any:
		if other, _ := sampled.([]any); len(other) == len(value) {
			for i := range value {
				fields = append(fields, v.derivedFields(value[i], other[i], path)...)
			}
			return fields
		}
	}
	if reflect.DeepEqual(value, sampled) {
		return nil
	}
	return [][]string{slices.Clone(path)}
}

const giveStandIns = "Give examples under `variables` in celgate.yaml"

// describeUnknown names all that is unknown, or returns "".
func (v *releaseValues) describeUnknown() string {
	variables := lists.Map(v.unknownLeaves().variables, unknownValue)
	return strings.Join(slices.Concat(v.Lacking, variables), ", ")
}

// allowForLacking makes a denial undecided if it is only for empty fields, which a lacking document may fill.
func (v *releaseValues) allowForLacking(verdict *cluster.Response) {
	if len(v.Lacking) == 0 || verdict.Decision != cluster.Denied {
		return
	}
	verdict.Advise(strings.TrimPrefix(verdict.Hint+". The chart is rendered without "+strings.Join(v.Lacking, ", "), ". "))
	hasValue := func(detail metav1.StatusCause) bool {
		return detail.Type != metav1.CauseTypeFieldValueRequired && !emptyValue.MatchString(detail.Message)
	}
	if len(verdict.Causes()) > 0 && !slices.ContainsFunc(verdict.Causes(), hasValue) {
		verdict.Doubt(cause.UnknownVariable)
	}
}

var emptyValue = regexp.MustCompile(`^(Invalid|Unsupported) value: (""|"?null"?|0):`)
