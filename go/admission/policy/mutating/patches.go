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
	// trip returns the round trip that upstream performs to apply the patch.
	trip() roundtrip.Trip
	// apply returns the patched object. The caller must own the given object and all memory reachable from it, because it may
	// be modified in place. It is left untouched unless the outcome is Changed.
	apply(object runtime.Object) (runtime.Object, jsonpatch.Outcome)
	// keepsNormalized reports whether defaulting and round trips have nothing to do after the change. This is true for setting
	// labels and annotations on Pods, whose defaults depend only on their spec.
	keepsNormalized() bool
}

type configurationChange struct {
	*applyconfiguration.Change
	onlyPodLabels bool
}

func (configurationChange) trip() roundtrip.Trip { return roundtrip.Structured }

func (c configurationChange) keepsNormalized() bool { return c.onlyPodLabels }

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
	onlyPodLabels bool
}

func (jsonChange) trip() roundtrip.Trip { return roundtrip.JSON }

func (c jsonChange) keepsNormalized() bool { return c.onlyPodLabels }

func (c jsonChange) apply(object runtime.Object) (runtime.Object, jsonpatch.Outcome) {
	return c.Apply(object)
}

// patchCache holds the patch that a mutation last evaluated to. Most expressions always produce the same one.
type patchCache struct {
	atomic.Pointer[preparedPatch]
	patchType v1.PatchType
}

// preparedPatch is a patch prepared for objects of one kind.
type preparedPatch struct {
	text      string
	kind      schema.GroupVersionKind
	converter managedfields.TypeConverter
	// change is nil if the patch needs the fallback.
	change change
}

// prepare compiles a patch for objects of o's kind. It returns nil if the patch needs the fallback.
func (l *patchCache) prepare(text string, o *object) change {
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
		return nil // U+FFFD may stand for invalid UTF-8 in the object, which upstream copies verbatim
	}
	var configuration map[string]any
	if json.UnmarshalCaseSensitivePreserveInts([]byte(text), &configuration) != nil || hasEmptyList(configuration) {
		return nil
	}
	if compiled := applyconfiguration.Compile(converter, object, configuration); compiled != nil {
		_, isPod := object.(*corev1.Pod)
		return configurationChange{Change: compiled, onlyPodLabels: isPod && setsOnlyLabels(configuration)}
	}
	return nil
}

// setsOnlyLabels reports whether a configuration only sets labels or annotations.
func setsOnlyLabels(configuration map[string]any) bool {
	metadata, _ := configuration["metadata"].(map[string]any)
	for name, value := range metadata {
		if entries, _ := value.(map[string]any); len(entries) == 0 || name != "labels" && name != "annotations" {
			return false
		}
	}
	return metadata != nil && len(configuration) == 1
}

// hasEmptyList reports whether a configuration contains an empty list. Upstream converts it to a nil list, and so may write
// null in place of an empty list.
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
	if compiled := jsonpatch.Compile(object, patch); compiled != nil {
		_, isPod := object.(*corev1.Pod)
		return jsonChange{Patch: compiled, onlyPodLabels: isPod && !slices.ContainsFunc(patch, changesMoreThanLabel)}
	}
	return nil
}

// changesMoreThanLabel reports whether an operation changes anything other than the value of one label or annotation.
func changesMoreThanLabel(o jsonpatch.Operation) bool {
	isLabel := strings.HasPrefix(o.Path, "/metadata/labels/") || strings.HasPrefix(o.Path, "/metadata/annotations/")
	return o.Op != "test" && (o.Op == "remove" || !isLabel)
}
