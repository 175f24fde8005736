package diagnosis

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// This file finds the fields that a policy objects to. Its message may be the same for all of them, so the policies are
// evaluated again for parts of the object.

// Admitted is an object as the validating policies have seen it, with defaults and mutations.
type Admitted struct {
	// Object is nil if the request has none. Manifest is what was sent.
	Object, Manifest map[string]any
	// Evaluate returns the trace for another object, or nil if that is unknown.
	Evaluate func(object map[string]any) *trace.Trace
}

// OfViolation returns the findings for a policy's failure: one for each element of a list that is enough to cause it,
// or else one for the object. The policy may be nil.
func (a Admitted) OfViolation(violation trace.Violation, policy *policyset.Policy) (found []Finding) {
	b := &blame{Admitted: a, violation: violation}
	if policy != nil && !violation.Mutating && violation.Index >= 0 {
		b.validation = policy.Spec.Validations[violation.Index]
		b.reads, b.values = policy.ReadsOf(b.validation.Expression).Below("object")
	}
	return b.narrow(nil, violation.Failure)
}

// IsAbout reports whether a finding is one for a violation.
func (f *Finding) IsAbout(violation trace.Violation) bool { return f.Message == messageOf(violation) }

func messageOf(violation trace.Violation) string {
	return "policy " + violation.Policy + ": " + violation.Message
}

// blame is the search for the causes of one violation.
type blame struct {
	Admitted
	violation trace.Violation
	// validation is the zero value for other failures. reads are the paths that it reads, and values those whose values matter.
	validation    v1.Validation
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
		return []Finding{b.finding(scope, failure, false)}
	}
	if bare, isKnown := b.try(scope, false); bare != nil || !isKnown {
		return []Finding{b.finding(scope, failure, !isKnown || bare.IsError != failure.IsError)}
	}
	for _, element := range elements {
		own, isKnown := b.try(element, true)
		if !isKnown {
			return []Finding{b.finding(scope, failure, true)}
		}
		if own != nil && own.IsError == failure.IsError {
			found = append(found, b.narrow(element, own)...)
		}
	}
	if len(found) == 0 { // only several together cause it
		return []Finding{b.finding(scope, failure, true)}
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
	for other := range result.Violations() {
		own := b.violation
		if other.Policy == own.Policy && other.Binding == own.Binding && other.ParamName() == own.ParamName() && other.Index == own.Index {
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

// offending returns the scalars at or below a path whose values the validation reads, or else the fields that it tests for.
func (b *blame) offending(scope Path, withLists bool) []Path {
	var scalars, tested []Path
	present := sets.New[string]()
	add := func(path Path, value any) bool {
		present.Insert(fmt.Sprint(path.Keys()))
		if scalar(value) != nil && slices.ContainsFunc(b.values, func(read policyset.Path) bool { return slices.Equal(read, path.Keys()) }) {
			scalars = append(scalars, path)
		}
		_, isList := value.([]any)
		isBelow := func(read policyset.Path) bool { return len(read) > len(path.Keys()) && path.Keys().Overlaps(read) }
		if _, isMap := value.(map[string]any); isMap && len(path) > len(scope) && !slices.ContainsFunc(b.reads, isBelow) {
			tested = append(tested, path)
		}
		return withLists || !isList
	}
	add(scope, scope.In(b.Object))
	b.visit(scope, add)
	lacksField := slices.ContainsFunc(b.reads, func(read policyset.Path) bool {
		return len(read) > len(scope.Keys()) && scope.Keys().Overlaps(read) && !present.Has(fmt.Sprint(read))
	})
	for allowed := range 3 {
		ignored := selectors[:len(selectors)-allowed]
		found := lists.Filter(scalars, func(path Path) bool { return !slices.Contains(ignored, path.LastKey()) })
		if len(found) > 0 || lacksField {
			return found
		}
	}
	return tested
}

// namePath leads to the name, which is no part of a finding's ID. It is the same in both versions, unless it is generated.
var namePath = Path{"metadata", "name"}

// finding describes a failure that a part of the object causes.
func (b *blame) finding(scope Path, failure *trace.Failure, withLists bool) Finding {
	var suspects []Finding
	identity := []any{b.violation.Policy, b.violation.Actions, scope.named(b.Object)}
	for _, path := range b.offending(scope, withLists) {
		suspect := b.inManifest(withValue(b.Object, path, b.violation.Policy))
		suspects = append(suspects, suspect)
		if !slices.Equal(path, namePath) {
			identity = append(identity, suspect.ID)
		}
	}
	f := b.inManifest(at(b.Object, scope, "", b.violation.Policy, nil))
	if len(suspects) == 1 {
		f = suspects[0]
	} else {
		f.Suspects = suspects
	}
	f.Message = messageOf(b.violation)
	// A validation has no name. It stays the same if only its expression or only its message is rewritten.
	message := failure.Message
	if name, _ := namePath.In(b.Object).(string); name != "" {
		message = strings.ReplaceAll(message, name, "")
	}
	f.Alias = fmt.Sprintf("%v %q", identity, message)
	f.ID = fmt.Sprintf("%v %q", identity, b.validation.Expression)
	if b.validation.Expression == "" || b.validation.MessageExpression != "" || failure.IsError { // the message is data
		f.ID = f.Alias
	}
	return f
}

func (b *blame) inManifest(f Finding) Finding {
	f.Path, f.IsMissing = f.Path.Translate(b.Object, b.Manifest)
	return f
}
