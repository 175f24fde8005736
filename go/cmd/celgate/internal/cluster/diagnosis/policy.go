package diagnosis

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// This file finds the fields that a policy objects to. Its message may be the same for all of them, so the policies are
// evaluated again for parts of the object.

// Admitted is an object as the validating policies have seen it, with defaults and mutations.
type Admitted struct {
	// Object is nil if the fields are not looked for. Manifest is what was sent.
	Object, Manifest map[string]any
	Name             string
	// Evaluate returns the trace for another object, or nil if that is unknown.
	Evaluate func(object map[string]any) *trace.Trace
}

// OfViolation returns the findings for a policy's failure: one for each element of a list that is enough to cause it,
// or else one for the object. The policy may be nil.
func (a Admitted) OfViolation(violation trace.Violation, policy *policyset.Policy) []Finding {
	b := &blame{Admitted: a, violation: violation}
	if policy != nil && !violation.Mutating && violation.Index >= 0 {
		b.validation = policy.Spec.Validations[violation.Index]
	}
	if a.Object == nil || b.validation.Expression == "" || byPosition.MatchString(b.validation.Expression) {
		return b.finding(nil, violation.Failure, unsearched)
	}
	b.reads, b.values = policy.ReadsOfValidation(violation.Index).Below("object")
	if len(b.reads) == 0 {
		return b.finding(nil, violation.Failure, exact)
	}
	found := b.confirm(b.narrow(nil))
	if b.isCut {
		return b.finding(nil, violation.Failure, unsearched)
	}
	return found
}

// byPosition matches an expression for which an element means something else once it is the only one.
var byPosition = regexp.MustCompile(`\w\[\??\d+\]`)

// blame is the search for the causes of one violation.
type blame struct {
	Admitted
	violation trace.Violation
	// validation is the zero value for other failures.
	validation v1.Validation
	// reads are the paths that it reads, and values those whose values matter.
	reads, values []policyset.Path
	// isCut is true once a trial has had no result.
	isCut bool
}

// elementsBelow returns the elements of the outermost lists that are read below a path.
func (b *blame) elementsBelow(scope Path) (elements []Path) {
	b.visit(scope, func(path Path, _ any) bool {
		if path.EndsWithIndex() {
			elements = append(elements, path)
		}
		return !path.EndsWithIndex()
	})
	return elements
}

// narrow returns the innermost elements at or below a path that fail by themselves, or else that path.
func (b *blame) narrow(scope Path) (found []Path) {
	elements := b.elementsBelow(scope)
	failing := lists.Filter(elements, func(element Path) bool {
		return b.try(func(other Path) bool { return other.Overlaps(element) }) != nil
	})
	// If it fails without any of them, something else is the cause.
	isAbove := func(other Path) bool { return len(other) <= len(scope) && other.Overlaps(scope) }
	if len(failing) == 0 || len(failing) == len(elements) && b.try(isAbove) != nil {
		return []Path{scope}
	}
	for _, element := range failing {
		found = append(found, b.narrow(element)...)
	}
	return found
}

// confirm returns the findings for the candidates that also fail if only the others are removed. By itself, an element
// may have failed for the lack of another.
func (b *blame) confirm(candidates []Path) (found []Finding) {
	for _, own := range candidates {
		failure := b.violation.Failure
		if len(candidates) > 1 {
			failure = b.try(func(element Path) bool {
				isElement := func(other Path) bool { return slices.Equal(other, element) }
				return isElement(own) || !slices.ContainsFunc(candidates, isElement)
			})
		}
		if failure != nil && len(b.elementsBelow(own)) > 0 {
			found = append(found, b.finding(own, failure, vague)...)
		} else if failure != nil {
			found = append(found, b.finding(own, failure, exact)...)
		}
	}
	if len(found) == 0 {
		return b.finding(nil, b.violation.Failure, vague)
	}
	return found
}

// visit calls do for the values below a path that are on the way to a read one. It descends as long as do returns true.
func (b *blame) visit(path Path, do func(Path, any) bool) {
	var steps []any
	switch value := path.In(b.Object).(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			steps = append(steps, key)
		}
	case []any:
		for i := range value {
			steps = append(steps, i)
		}
	}
	for _, step := range steps {
		if inner := append(slices.Clip(path), step); b.isRead(inner) && do(inner, inner.In(b.Object)) {
			b.visit(inner, do)
		}
	}
}

func (b *blame) isRead(path Path) bool {
	keys := path.Keys()
	return slices.ContainsFunc(b.reads, func(read policyset.Path) bool { return len(read) >= len(keys) && keys.Overlaps(read) })
}

// try returns the failure, or nil, for an object whose read lists have only some of their elements.
func (b *blame) try(keeps func(element Path) bool) *trace.Failure {
	if b.isCut {
		return nil
	}
	result := b.Evaluate(b.reduce(nil, b.Object, keeps).(map[string]any))
	b.isCut = result == nil
	keyOf := func(v trace.Violation) [4]any { return [4]any{v.Policy, v.Binding, v.ParamName(), v.Index} }
	for other := range result.Violations() {
		if keyOf(other) == keyOf(b.violation) {
			return other.Failure
		}
	}
	return nil
}

func (b *blame) reduce(path Path, value any, keeps func(Path) bool) any {
	if !b.isRead(path) {
		return value
	}
	switch value := value.(type) {
	case map[string]any:
		reduced := map[string]any{}
		for key, inner := range value {
			reduced[key] = b.reduce(append(slices.Clip(path), key), inner, keeps)
		}
		return reduced
	case []any:
		reduced := []any{}
		for i, inner := range value {
			if element := append(slices.Clip(path), i); keeps(element) {
				reduced = append(reduced, b.reduce(element, inner, keeps))
			}
		}
		return reduced
	}
	return value
}

// selectors are the fields that policies mostly read to choose what they check. The last ones can also be the mistake.
var selectors = []string{"apiVersion", "kind", "namespace", "name", "image"}

// suspects returns the scalars at or below a path whose values the validation reads, or else the innermost map that lacks
// a field that it reads, or else the fields that it tests for. isSole is true if it reads nothing but one scalar.
func (b *blame) suspects(scope Path) (found []Path, isSole bool) {
	var scalars, tested, lacking []Path
	add := func(path Path, value any) bool {
		fields, isMap := value.(map[string]any)
		_, isList := value.([]any)
		isEqual := func(read policyset.Path) bool { return slices.Equal(read, path.Keys()) }
		isAbsent := func(read policyset.Path) bool { return fields[read[len(path.Keys())]] == nil }
		switch below := b.readsBelow(path); {
		case Scalar(value) != nil && slices.ContainsFunc(b.values, isEqual):
			scalars = append(scalars, path)
		case !isList && len(path) > len(scope) && len(below) == 0 && !slices.Contains(selectors, path.LastKey()):
			tested = append(tested, path)
		case isMap && slices.ContainsFunc(below, isAbsent) && (lacking == nil || len(path) > len(lacking[0])):
			lacking = []Path{path}
		}
		return !isList
	}
	add(scope, scope.In(b.Object))
	b.visit(scope, add)
	for allowed := range 3 {
		ignored := selectors[:len(selectors)-allowed]
		found = lists.Filter(scalars, func(path Path) bool { return !slices.Contains(ignored, path.LastKey()) })
		others := lists.Filter(b.readsBelow(scope), func(read policyset.Path) bool {
			return !slices.Contains(ignored, read[len(read)-1])
		})
		if len(found) > 0 || len(others) > 0 && allowed == 0 {
			isElsewhere := func(read policyset.Path) bool { return !found[0].Keys().Overlaps(read) }
			isSole = len(found) == 1 && !slices.ContainsFunc(others, isElsewhere)
			break
		}
	}
	switch {
	case len(found) > 0:
		return found, isSole
	case lacking != nil && (tested == nil || len(lacking[0]) >= len(tested[0])-1):
		return lacking, false
	}
	return tested, false
}

func (b *blame) readsBelow(path Path) []policyset.Path {
	keys := path.Keys()
	return lists.Filter(b.reads, func(read policyset.Path) bool { return len(read) > len(keys) && keys.Overlaps(read) })
}

// finding describes a failure that a part of the object causes. Its names and values are those of the manifest, as the
// server and mutations may add random or secret ones.
func (b *blame) finding(scope Path, failure *trace.Failure, extent extent) []Finding {
	inManifest := func(path Path) Finding {
		own, isMissing := path.Translate(b.Object, b.Manifest)
		f := withValue(b.Manifest, own, b.violation.Policy)
		f.Field = path.String()
		f.IsMissing = isMissing
		return f
	}
	f := inManifest(scope)
	breach := &breach{
		policy: fmt.Sprint(b.violation.Policy, b.violation.Actions), expression: b.validation.Expression,
		message: b.withoutName(b.violation.Message), place: f.Path.named(b.Manifest), extent: extent,
		isComputed: b.validation.Expression == "" || b.validation.MessageExpression != "" && !failure.IsError,
	}
	if breach.isComputed {
		breach.detail = b.withoutName(failure.Message)
	}
	suspects, isSole := b.suspects(scope)
	f.Suspects = append(f.Suspects, lists.Map(suspects, inManifest)...)
	if len(suspects) == 1 {
		f = f.Suspects[0]
		f.Suspects = []Finding{f}
	}
	if image := append(slices.Clip(scope), "image"); image.In(b.Object) != nil && b.isRead(image) && strings.Contains(failure.Message, "image") {
		f.Suspects = append(f.Suspects, inManifest(image))
	}
	if isSole && f.Path.LastKey() != "name" { // a name may have a hash or a revision
		breach.value = fmt.Sprintf("%v %#v", f.Path.Keys(), f.Path.In(b.Manifest))
	}
	f.Message = "policy " + b.violation.Policy + ": " + b.violation.Message
	f.Failure = b.violation.Failure
	f.ID = fmt.Sprintf("%q", []string{breach.policy, breach.expression, breach.place, breach.value, breach.detail})
	f.breach = breach
	return []Finding{f}
}

// withoutName puts a placeholder for the object's name, which may be generated. Removing the name would make different
// messages equal, as a short one also occurs within words and numbers.
func (b *blame) withoutName(message string) string {
	return strings.ReplaceAll(message, cmp.Or(b.Name, "\x00"), "\x00")
}
