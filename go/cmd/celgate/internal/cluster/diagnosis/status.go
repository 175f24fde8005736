package diagnosis

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// rejected is the rule of a finding for which the server gives neither a cause's type nor a reason.
const rejected = "Rejected"

// OfStatus returns the findings that a server's error states, in an order that is the same in each run.
func OfStatus(status *metav1.Status, object map[string]any) (found []Finding) {
	if status.Details != nil {
		for _, cause := range status.Details.Causes {
			if !strings.Contains(cause.Message, "some validation rules were not checked") { // it only refers to the others
				found = append(found, ofCause(cause, object))
			}
		}
	}
	if len(found) == 0 {
		found = ofApplyErrors(status.Message, object)
	}
	if status.Reason == metav1.StatusReasonNotFound && status.Details != nil && status.Details.Kind == "namespaces" {
		f := withValue(object, Path{"metadata", "namespace"}, string(status.Reason))
		f.Message = status.Message
		return []Finding{f}
	}
	if len(found) == 0 {
		_, reason, _ := strings.Cut(status.Message, ": ") // the start may have a generated name
		return []Finding{{Rule: cmp.Or(string(status.Reason), rejected), Message: status.Message, ID: cmp.Or(reason, status.Message)}}
	}
	slices.SortStableFunc(found, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Field, b.Field), cmp.Compare(a.Message, b.Message))
	})
	return found
}

// quotedValue matches the scalar that a cause objects to, which the status has only in its text.
var quotedValue = regexp.MustCompile(`^(?:Invalid value|Unsupported value|Duplicate value|Not found): ("(?:[^"\\]|\\.)*"|[\w.+-]+)(?::|$)`)

var aboveLimit = regexp.MustCompile(`equal to (\S+) limit of`)

func ofCause(cause metav1.StatusCause, object map[string]any) Finding {
	rule := cmp.Or(string(cause.Type), rejected)
	if cause.Field == "" || cause.Field == "<nil>" {
		return Finding{Rule: rule, Message: cause.Message, ID: cause.Message}
	}
	path, missing := Resolve(object, cause.Field)
	var value any
	var elements []Finding
	if match := quotedValue.FindStringSubmatch(cause.Message); match != nil && missing == "" {
		text, err := strconv.Unquote(match[1])
		if err != nil {
			text = match[1]
		}
		path, value = narrow(object, path, text)
		elements = elementsWith(object, path, text)
	}
	if cause.Type == metav1.CauseTypeTypeInvalid && missing == "" { // it quotes the name of the type
		value = Scalar(path.In(object))
	}
	// The messages about custom resources repeat the field, with the indexes of its lists.
	f := at(object, path, missing, rule, fmt.Sprint(value, " ", strings.ReplaceAll(cause.Message, cause.Field, "")))
	f.Suspects = elements
	f.Field = strings.TrimPrefix(cause.Field, ".")
	f.Message = f.Field + ": " + withoutLargeValue(cause.Message)
	if !mayBeSecret(path) || cause.Type != metav1.CauseTypeTypeInvalid {
		f.Value = value
	}
	if _, isMap := path.In(object).(map[string]any); isMap && missing == "" {
		f.Suspects = suspectsIn(object, path, cause.Message)
	} else if match := aboveLimit.FindStringSubmatch(cause.Message); match != nil && len(path) > 2 {
		resources := slices.Clip(path[:len(path)-2])
		f.Suspects = []Finding{withValue(object, append(resources, "requests", match[1]), rule), withValue(object, append(resources, "limits", match[1]), rule)}
	}
	return f
}

// elementsWith returns the elements with a rejected text, for a cause that names only their list.
func elementsWith(object map[string]any, path Path, text string) (suspects []Finding) {
	list, _ := path.In(object).([]any)
	for i, element := range list[:min(len(list), maxNarrowed)] {
		if Scalar(element) != nil && fmt.Sprint(element) == text {
			suspects = append(suspects, withValue(object, append(slices.Clip(path), i), rejected))
		}
	}
	return suspects
}

// suspectsIn returns the scalars to blame in a map that is rejected as a whole: the labels that differ from the
// selector, the fields that the reason names, or the only one.
func suspectsIn(object map[string]any, path Path, message string) (suspects []Finding) {
	entries := path.In(object).(map[string]any)
	selector := Path{"spec", "selector", "matchLabels"}
	isAboutSelector := strings.Contains(message, "`selector` does not match")
	if isAboutSelector {
		entries, _ = selector.In(object).(map[string]any)
	}
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		own := append(slices.Clip(path), key)
		switch {
		case isAboutSelector && Scalar(own.In(object)) != Scalar(entries[key]):
			suspects = append(suspects, withValue(object, own, rejected), withValue(object, append(selector, key), rejected))
		case !isAboutSelector && Scalar(entries[key]) != nil && (len(entries) == 1 || strings.Contains(message, "`"+key+"`")):
			suspects = append(suspects, withValue(object, own, rejected))
		}
	}
	return suspects
}

// maxQuoted is the size in bytes of the largest map or list that a finding quotes.
const maxQuoted = 80

// withoutLargeValue shortens a cause that quotes a whole struct before its reason.
func withoutLargeValue(message string) string {
	problem, rest, _ := strings.Cut(message, " value: ")
	var value json.RawMessage
	if json.NewDecoder(strings.NewReader(rest)).Decode(&value) != nil || len(value) <= maxQuoted || value[0] == '"' {
		return message
	}
	return problem + " value" + rest[len(value):]
}

// maxNarrowed is the size of the largest map or list whose values are searched for each of its causes.
const maxNarrowed = 256

// narrow returns the field with a rejected text, and its value if that is the text. For a label, the server names the whole map.
func narrow(object map[string]any, path Path, text string) (Path, any) {
	hasText := func(value any) bool { return Scalar(value) != nil && fmt.Sprint(value) == text }
	entries, isMap := path.In(object).(map[string]any)
	if _, isKey := entries[text]; isKey {
		return append(path, text), nil
	}
	if isMap && len(entries) <= maxNarrowed {
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			if hasText(entries[key]) {
				return append(path, key), entries[key]
			}
		}
	}
	if value := path.In(object); hasText(value) {
		return path, value
	}
	return path, nil
}

// The status has the errors of server-side apply's schema only as text, with a line for each.
var (
	applyErrors = regexp.MustCompile(`(?s)failed to create typed patch object \([^)]*\): (?:errors:\n)?(.*)`)
	applyError  = regexp.MustCompile(`(?s)^(\..*?): ((?:expected|duplicate entries|element \d+:|field not declared) .*)$`)
)

// ApplySeparator precedes each of several such errors, and has the first character of its field.
const ApplySeparator = "\n  ."

func ofApplyErrors(message string, object map[string]any) (found []Finding) {
	all := applyErrors.FindStringSubmatch(message)
	if all == nil {
		return nil
	}
	for i, part := range strings.Split(strings.TrimSpace(all[1]), ApplySeparator) {
		if i == 0 {
			found = append(found, ofApplyError(part, object))
		} else if applyError.MatchString("." + part) { // otherwise it continues a value, which may be secret
			found = append(found, ofApplyError("."+part, object))
		}
	}
	return found
}

func ofApplyError(line string, object map[string]any) Finding {
	match := applyError.FindStringSubmatch(line)
	if match == nil {
		return Finding{Rule: Malformed, Message: line, ID: line}
	}
	path, missing := Resolve(object, match[1])
	problem, _, _ := strings.Cut(match[2], ", got ") // a Go value, which may have a whole subtree
	wanted, isWrongType := strings.CutPrefix(problem, "expected ")
	switch {
	case missing != "":
	case isWrongType:
		return wrongType(object, path, cmp.Or(schemaTypes[wanted], "a "+wanted))
	case strings.HasPrefix(problem, "field not declared"):
		return Unknown(object, path)
	}
	f := at(object, path, missing, Malformed, problem)
	f.Message = f.Field + ": " + problem
	list, _ := path.In(object).([]any)
	if key, isDuplicate := strings.CutPrefix(problem, "duplicate entries for key ["); isDuplicate {
		name, _, _ := strings.Cut(key, "=")
		for i, element := range list {
			if isSelected(element, strings.TrimSuffix(key, "]")) {
				f.Suspects = append(f.Suspects, withValue(object, append(slices.Clip(path), i, name), Malformed))
			}
		}
	}
	return f
}

var schemaTypes = map[string]string{"numeric (int or float)": "a number", "any scalar": "a number or a string"}

// OfWarning returns the finding for a warning of the server, which may begin with a field.
func OfWarning(warning string, object map[string]any) Finding {
	field, problem, _ := strings.Cut(warning, ": ")
	quoted, isUnknown := strings.CutPrefix(warning, "unknown field ")
	if isUnknown {
		field = strings.Trim(quoted, `"`)
	}
	path, missing := Resolve(object, field)
	if isUnknown && missing == "" {
		return Unknown(object, path)
	}
	if len(path) == 0 {
		return Finding{Message: warning, ID: warning}
	}
	return at(object, path, missing, "Warning", fmt.Sprint(Scalar(path.In(object)), " ", problem))
}

// InOrder returns the message of a server's error, with the causes sorted that the server finds in random order: those
// in the entries of one map, and all in a custom resource.
func InOrder(status *metav1.Status, isCustom bool) string {
	if status.Details == nil {
		return status.Message
	}
	causes := slices.Clone(status.Details.Causes)
	start, hasList := strings.CutSuffix(status.Message, listOf(causes))
	if !hasList {
		return status.Message
	}
	mapOf := func(c metav1.StatusCause) string { return inMap.ReplaceAllString(c.Field, "$1") }
	// The causes for one label have a fixed order. One without a field is about the others.
	keyOf := func(c metav1.StatusCause) []string {
		detail := quotedValue.FindString(c.Message)
		if isCustom || strings.Contains(c.Field, ".resources") {
			detail = c.Message
		}
		return []string{fmt.Sprint(c.Field == "<nil>"), c.Field, detail}
	}
	for rest := causes; len(rest) > 0; {
		n := slices.IndexFunc(rest, func(c metav1.StatusCause) bool { return !isCustom && mapOf(c) != mapOf(rest[0]) })
		if n < 0 {
			n = len(rest)
		}
		slices.SortStableFunc(rest[:n], func(a, b metav1.StatusCause) int { return slices.Compare(keyOf(a), keyOf(b)) })
		rest = rest[n:]
	}
	return start + listOf(causes)
}

// inMap matches the end of a field that depends on the key of a map.
var inMap = regexp.MustCompile(`(\.resources)\..*|\[[^\]]*[^\]\d][^\]]*\]$`)

// listOf mirrors the text of an aggregate of errors.
func listOf(causes []metav1.StatusCause) string {
	parts := lists.Map(causes, func(c metav1.StatusCause) string { return c.Field + ": " + c.Message })
	return "[" + strings.Join(lists.Distinct(parts), ", ") + "]"
}
