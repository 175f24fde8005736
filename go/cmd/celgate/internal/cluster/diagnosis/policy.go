package diagnosis

import (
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
	return b.narrow(nil, violation.Failure)
}

// byPosition matches an expression for which an element means something else once it is the only one.
var byPosition = regexp.MustCompile(`[\w)]\[\??\d+\]`)

// blame is the search for the causes of one violation.
type blame struct {
	Admitted
	violation trace.Violation
	// validation is the zero value for other failures.
	validation v1.Validation
	// reads are the paths that it reads, and values those whose values matter.
	reads, values []policyset.Path
}

// narrow returns the findings at or below a path. failure is the one for an object that has no other elements.
func (b *blame) narrow(scope Path, failure *trace.Failure) (found []Finding) {
	var elements []Path
	b.visit(scope, func(path Path, _ any) bool {
		if path.EndsWithIndex() {
			elements = append(elements, path)
		}
		return !path.EndsWithIndex()
	})
	if len(elements) == 0 {
		return b.finding(scope, failure, exact)
	}
	allFail := true
	for _, element := range elements {
		own, isKnown := b.try(element, true)
		if !isKnown {
			return b.finding(scope, failure, unsearched)
		}
		if own != nil {
			found = append(found, b.narrow(element, own)...)
		}
		allFail = allFail && own != nil
	}
	if len(found) == 0 { // only several together cause it
		return b.finding(scope, failure, vague)
	}
	if !allFail {
		return found
	}
	if bare, isKnown := b.try(scope, false); !isKnown {
		return b.finding(scope, failure, unsearched)
	} else if bare != nil { // something else causes it, and may hide what the elements do
		return b.finding(scope, failure, vague)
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

// try returns the failure, or nil, for an object whose read lists have only the elements that lead to a path. Those
// below the path stay if keepsInner is true.
func (b *blame) try(kept Path, keepsInner bool) (failure *trace.Failure, isKnown bool) {
	result := b.Evaluate(b.reduce(nil, b.Object, kept, keepsInner).(map[string]any))
	if result == nil {
		return nil, false
	}
	keyOf := func(v trace.Violation) [4]any { return [4]any{v.Policy, v.Binding, v.ParamName(), v.Index} }
	for other := range result.Violations() {
		if keyOf(other) == keyOf(b.violation) {
			return other.Failure, true
		}
	}
	return nil, true
}

func (b *blame) reduce(path Path, value any, kept Path, keepsInner bool) any {
	if keepsInner && slices.Equal(path, kept) || !b.isRead(path) {
		return value
	}
	switch value := value.(type) {
	case map[string]any:
		reduced := map[string]any{}
		for key, inner := range value {
			reduced[key] = b.reduce(append(slices.Clip(path), key), inner, kept, keepsInner)
		}
		return reduced
	case []any:
		if len(path) >= len(kept) || !path.Overlaps(kept) {
			return []any{}
		}
		element := kept[:len(path)+1]
		return []any{b.reduce(element, element.In(b.Object), kept, keepsInner)}
	}
	return value
}

// selectors are the fields that policies mostly read to choose what they check. The last ones can also be the mistake.
var selectors = []string{"apiVersion", "kind", "namespace", "name", "image"}

// suspects returns the scalars at or below a path whose values the validation reads, or else the maps that it tests
// for. isSole is true if it reads nothing but one of them.
func (b *blame) suspects(scope Path) (found []Path, isSole bool) {
	var scalars, tested []Path
	add := func(path Path, value any) bool {
		_, isMap := value.(map[string]any)
		isEqual := func(read policyset.Path) bool { return slices.Equal(read, path.Keys()) }
		if scalar(value) != nil && slices.ContainsFunc(b.values, isEqual) {
			scalars = append(scalars, path)
		} else if isMap && len(path) > len(scope) && len(b.readsBelow(path)) == 0 {
			tested = append(tested, path)
		}
		_, isList := value.([]any)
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
	if len(found) == 0 {
		return tested, false
	}
	return found, isSole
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
		isComputed: b.validation.Expression == "" || b.validation.MessageExpression != "" || failure.IsError,
	}
	if breach.isComputed {
		breach.detail = b.withoutName(failure.Message)
	}
	suspects, isSole := b.suspects(scope)
	for _, path := range suspects {
		f.Suspects = append(f.Suspects, inManifest(path))
	}
	if len(suspects) == 1 {
		f = f.Suspects[0]
	}
	if isSole && f.Path.LastKey() != "name" { // a name may have a hash or a revision
		breach.detail += f.ID
	}
	f.Message = "policy " + b.violation.Policy + ": " + b.violation.Message
	f.Failure = b.violation.Failure
	f.ID = fmt.Sprintf("%q", []string{breach.policy, breach.expression, breach.place, breach.detail})
	f.breach = breach
	return []Finding{f}
}

// withoutName removes the object's name, which may be generated.
func (b *blame) withoutName(message string) string {
	if b.Name == "" {
		return message
	}
	return strings.ReplaceAll(message, b.Name, "")
}
