package mutating

import (
	"slices"
	"strings"
	"unicode/utf8"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/json"

	"github.com/celgate/celgate/go/internal/mutation/applyconfiguration"
	"github.com/celgate/celgate/go/internal/mutation/jsonpatch"
	"github.com/celgate/celgate/go/internal/mutation/poddefaults"
)

// change is a patch that is compiled for the Go values of one kind.
type change interface {
	// apply returns the patched object. The caller must own the given object and all memory reachable from it, because it may
	// be modified in place. It is left untouched unless the outcome is Changed.
	apply(object runtime.Object) (runtime.Object, jsonpatch.Outcome)
	// stateAfter returns the state of an object that was stable before the change. Unless that is applied, the object needs no
	// defaults either.
	stateAfter(changed runtime.Object) tripState
}

// reach says which fields a change sets.
type reach uint8

const (
	anyFields reach = iota
	// ignoredFields are those of a Pod that package poddefaults lists.
	ignoredFields
	// ignoredMetadata are labels and annotations of a Pod, which cannot violate its schema either.
	ignoredMetadata
)

func (r reach) stateAfter(changed runtime.Object) tripState {
	switch {
	case r == ignoredMetadata:
		return stable
	case r == ignoredFields && !poddefaults.HasNewContainer(changed.(*corev1.Pod)):
		return normalized
	}
	return applied
}

type configurationChange struct {
	*applyconfiguration.Change
	reach
}

func (c configurationChange) apply(object runtime.Object) (runtime.Object, jsonpatch.Outcome) {
	switch changed, supported := c.ApplyTo(object); {
	case !supported:
		return object, jsonpatch.Fallback
	case changed:
		return object, jsonpatch.Changed
	}
	return object, jsonpatch.Unchanged
}

type jsonChange struct {
	*jsonpatch.Patch
	reach
}

func (c jsonChange) apply(object runtime.Object) (runtime.Object, jsonpatch.Outcome) {
	return c.Apply(object)
}

// preparedPatch is a patch prepared for objects of one kind.
type preparedPatch struct {
	text      string
	kind      schema.GroupVersionKind
	converter managedfields.TypeConverter
	// general is nil if the mutation needs upstream's evaluator. change is nil if only general can apply the patch.
	general generalPatch
	change  change
}

// preparePatch parses and compiles a patch for objects of o's kind.
func preparePatch(patchType v1.PatchType, text string, o *object) *preparedPatch {
	prepared := &preparedPatch{text: strings.Clone(text), kind: o.VersionedKind, converter: o.converter, general: parsePatch(patchType, text)}
	switch parsed := prepared.general.(type) {
	case configuration:
		prepared.change = newConfigurationChange(parsed, o.VersionedObject.Object(), o.converter)
	case operations:
		prepared.change = newJSONChange(parsed, o.VersionedObject.Object())
	}
	return prepared
}

// parsePatch returns nil if the mutation needs upstream's evaluator.
func parsePatch(patchType v1.PatchType, text string) generalPatch {
	if patchType == v1.PatchTypeApplyConfiguration {
		if parsed, ok := parseConfiguration(text); ok {
			return parsed
		}
	} else if parsed, ok := parseOperations(text); ok {
		return parsed
	}
	return nil
}

// parse reads a patch. It rejects U+FFFD, which may stand for invalid UTF-8 in the object that upstream would keep.
func parse(text string, into any) bool {
	return !strings.ContainsRune(text, utf8.RuneError) && json.UnmarshalCaseSensitivePreserveInts([]byte(text), into) == nil
}

func parseConfiguration(text string) (configuration, bool) {
	var parsed map[string]any
	if !parse(text, &parsed) {
		return nil, false
	}
	if strings.Contains(text, "[]") || strings.Contains(text, placeholderKey) {
		parsed = mapLeaves(parsed, goValue).(map[string]any)
	}
	return parsed, true
}

func parseOperations(text string) (operations, bool) {
	var parsed []map[string]any
	if !parse(text, &parsed) {
		return nil, false
	}
	ops := make(operations, len(parsed))
	for i, op := range parsed {
		text := func(name string) string { text, _ := op[name].(string); return text }
		ops[i] = jsonpatch.Operation{Op: text("op"), Path: text("path"), From: text("from")}
		ops[i].Value, ops[i].HasValue = op["value"]
	}
	return ops, true
}

func newConfigurationChange(parsed configuration, object runtime.Object, converter managedfields.TypeConverter) change {
	compiled := applyconfiguration.Compile(converter, object, parsed)
	if compiled == nil {
		return nil
	}
	return configurationChange{compiled, parsed.reach(object)}
}

func (c configuration) reach(object runtime.Object) reach {
	if _, isPod := object.(*corev1.Pod); !isPod || !poddefaults.IgnoreConfiguration(c) {
		return anyFields
	}
	if c["spec"] == nil {
		return ignoredMetadata
	}
	return ignoredFields
}

func newJSONChange(ops operations, object runtime.Object) change {
	if slices.ContainsFunc(ops, changesManagedFields) {
		return nil
	}
	compiled := jsonpatch.Compile(object, ops)
	if compiled == nil {
		return nil
	}
	return jsonChange{compiled, ops.reach(object)}
}

func (ops operations) reach(object runtime.Object) reach {
	if _, isPod := object.(*corev1.Pod); !isPod {
		return anyFields
	}
	result := ignoredMetadata
	for _, o := range ops {
		if !poddefaults.IgnoreOperation(o) {
			return anyFields
		}
		if o.Op != "test" && !strings.HasPrefix(o.Path, "/metadata/") {
			result = ignoredFields
		}
	}
	return result
}

// changesManagedFields reports whether an operation may change managedFields, which round trips after a change do not read again.
func changesManagedFields(o jsonpatch.Operation) bool {
	return o.Path == "" || o.Path == "/metadata" || strings.HasPrefix(o.Path, "/metadata/managedFields")
}
