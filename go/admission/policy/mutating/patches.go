package mutating

import (
	"slices"
	"strings"
	"sync/atomic"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/json"

	"github.com/celgate/celgate/go/internal/applyconfiguration"
	"github.com/celgate/celgate/go/internal/jsonpatch"
)

// change is a patch that is ready to be applied.
type change interface {
	// apply returns the changed object, and whether it differs. The given object, which belongs to the caller with all memory
	// that it refers to, may have become that object. fits is false if upstream's evaluator must make the change.
	apply(object runtime.Object) (result runtime.Object, changed, fits bool)
	// keepsDefaults reports whether an object that has defaults still has them after the change.
	keepsDefaults() bool
}

type configurationChange struct {
	*applyconfiguration.Change
	ofPodMetadata bool
}

// keepsDefaults implements change. The defaults of Pods depend on their spec only.
func (c configurationChange) keepsDefaults() bool { return c.ofPodMetadata }

func (c configurationChange) apply(object runtime.Object) (result runtime.Object, changed, fits bool) {
	changed, fits = c.ApplyTo(object)
	return object, changed, fits
}

type jsonChange struct{ *jsonpatch.Patch }

func (jsonChange) keepsDefaults() bool { return false }

func (c jsonChange) apply(object runtime.Object) (result runtime.Object, changed, fits bool) {
	result, outcome := c.Apply(object)
	if outcome == jsonpatch.Unfit || outcome == jsonpatch.TestFailed {
		return result, false, outcome == jsonpatch.TestFailed
	}
	hadFractions := applyconfiguration.NormalizeTimes(result)
	return result, hadFractions || outcome == jsonpatch.Changed, true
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
	var configuration map[string]any
	if json.UnmarshalCaseSensitivePreserveInts([]byte(text), &configuration) != nil || hasEmptyList(configuration) {
		return nil
	}
	if made := applyconfiguration.Compile(converter, object, configuration); made != nil {
		_, isPod := object.(*corev1.Pod)
		_, hasMetadata := configuration["metadata"]
		return configurationChange{Change: made, ofPodMetadata: isPod && hasMetadata && len(configuration) == 1}
	}
	return nil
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
		// Later configurations rely on the form that managedFields have.
		if patch[i].Path == "" || patch[i].Path == "/metadata" || strings.HasPrefix(patch[i].Path, "/metadata/managedFields") {
			return nil
		}
	}
	if made := jsonpatch.Compile(object, patch); made != nil {
		return jsonChange{made}
	}
	return nil
}
