package mutating

import (
	"slices"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/json"

	"github.com/celgate/celgate/go/internal/mutation/applyconfiguration"
	"github.com/celgate/celgate/go/internal/mutation/jsonpatch"
	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

// change is a patch that is ready to be applied.
type change interface {
	// trip is the form in which upstream applies the patch.
	trip() roundtrip.Trip
	// apply returns the changed object. The given object, which belongs to the caller with all memory that it refers to, may
	// have become that object. It stays as it is unless the outcome is Changed.
	apply(object runtime.Object) (runtime.Object, jsonpatch.Outcome)
	// isInert reports whether the change gives neither defaults nor round trips anything to do. That holds for setting labels
	// and annotations of Pods, whose defaults depend on their spec only.
	isInert() bool
}

type configurationChange struct {
	*applyconfiguration.Change
	ofPodLabels bool
}

func (configurationChange) trip() roundtrip.Trip { return roundtrip.Structured }

func (c configurationChange) isInert() bool { return c.ofPodLabels }

func (c configurationChange) apply(object runtime.Object) (runtime.Object, jsonpatch.Outcome) {
	switch changed, fits := c.ApplyTo(object); {
	case !fits:
		return object, jsonpatch.Unfit
	case changed:
		return object, jsonpatch.Changed
	}
	return object, jsonpatch.Unchanged
}

type jsonChange struct {
	*jsonpatch.Patch
	ofPodLabels bool
}

func (jsonChange) trip() roundtrip.Trip { return roundtrip.JSON }

func (c jsonChange) isInert() bool { return c.ofPodLabels }

func (c jsonChange) apply(object runtime.Object) (runtime.Object, jsonpatch.Outcome) {
	return c.Apply(object)
}

// lastPatch is the patch that a mutation last evaluated to. Most expressions always give the same one.
type lastPatch struct {
	atomic.Pointer[preparedPatch]
	patchType v1.PatchType
}

// preparedPatch is a patch prepared for objects of one kind.
type preparedPatch struct {
	text      string
	kind      schema.GroupVersionKind
	converter managedfields.TypeConverter
	// change is nil if upstream's evaluator must make it.
	change change
}

// prepare returns the change that a patch makes to objects like this one, nil if upstream's evaluator must make it.
func (l *lastPatch) prepare(text string, o *object) change {
	last := l.Load()
	if last == nil || last.text != text || last.kind != o.VersionedKind || last.converter != o.converter {
		last = &preparedPatch{text: text, kind: o.VersionedKind, converter: o.converter}
		if l.patchType == v1.PatchTypeApplyConfiguration {
			last.change = newConfigurationChange(text, o.VersionedObject.Object(), o.converter)
		} else {
			last.change = newJSONChange(text, o.VersionedObject.Object())
		}
		l.Store(last)
	}
	return last.change
}

func newConfigurationChange(text string, object runtime.Object, converter managedfields.TypeConverter) change {
	if strings.ContainsRune(text, utf8.RuneError) {
		return nil // it may stand for invalid UTF-8 in an object, whose bytes upstream copies
	}
	var configuration map[string]any
	if json.UnmarshalCaseSensitivePreserveInts([]byte(text), &configuration) != nil || hasEmptyList(configuration) {
		return nil
	}
	if made := applyconfiguration.Compile(converter, object, configuration); made != nil {
		_, isPod := object.(*corev1.Pod)
		return configurationChange{Change: made, ofPodLabels: isPod && setsOnlyLabels(configuration)}
	}
	return nil
}

// setsOnlyLabels reports whether a configuration does no more than set some labels or annotations.
func setsOnlyLabels(configuration map[string]any) bool {
	metadata, _ := configuration["metadata"].(map[string]any)
	for name, value := range metadata {
		if entries, _ := value.(map[string]any); len(entries) == 0 || name != "labels" && name != "annotations" {
			return false
		}
	}
	return metadata != nil && len(configuration) == 1
}

// hasEmptyList reports whether a configuration has an empty list. Upstream converts it to one that is nil, and so can write
// null where there was an empty list.
func hasEmptyList(value any) bool {
	switch value := value.(type) {
	case []any:
		return len(value) == 0 || slices.ContainsFunc(value, hasEmptyList)
	case map[string]any:
		for _, value := range value {
			if hasEmptyList(value) {
				return true
			}
		}
	}
	return false
}

func newJSONChange(text string, object runtime.Object) change {
	var operations []map[string]any
	if json.UnmarshalCaseSensitivePreserveInts([]byte(text), &operations) != nil {
		return nil
	}
	patch := make([]jsonpatch.Operation, len(operations))
	for i, operation := range operations {
		text := func(name string) string { text, _ := operation[name].(string); return text }
		patch[i] = jsonpatch.Operation{Op: text("op"), Path: text("path"), From: text("from")}
		patch[i].Value, patch[i].HasValue = operation["value"]
		// Later round trips do not read managedFields again.
		if patch[i].Path == "" || patch[i].Path == "/metadata" || strings.HasPrefix(patch[i].Path, "/metadata/managedFields") {
			return nil
		}
	}
	if made := jsonpatch.Compile(object, patch); made != nil {
		_, isPod := object.(*corev1.Pod)
		return jsonChange{Patch: made, ofPodLabels: isPod && !slices.ContainsFunc(patch, isMoreThanLabel)}
	}
	return nil
}

// isMoreThanLabel reports whether an operation changes anything else than the value of one label or annotation.
func isMoreThanLabel(o jsonpatch.Operation) bool {
	isLabel := strings.HasPrefix(o.Path, "/metadata/labels/") || strings.HasPrefix(o.Path, "/metadata/annotations/")
	return o.Op != "test" && (o.Op == "remove" || !isLabel)
}
