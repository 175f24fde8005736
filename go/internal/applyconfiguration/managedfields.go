package applyconfiguration

import (
	"reflect"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// managedFieldsOf returns an object's own entries. It returns none for a custom resource, where they are plain JSON already.
func managedFieldsOf(object runtime.Object) []metav1.ManagedFieldsEntry {
	if accessor, ok := object.(metav1.ObjectMetaAccessor); ok {
		return accessor.GetObjectMeta().GetManagedFields()
	}
	return nil
}

// maxSortedBytes bounds the fields that a kind remembers.
const maxSortedBytes = 16 << 10

// needsSorting reports whether the i-th entry's fields are not normalized. Objects that a controller creates have one
// entry, and the same fields in it. Comparing them is much faster than reading them.
func (k *kind) needsSorting(entries []metav1.ManagedFieldsEntry, i int) bool {
	if entries[i].FieldsV1 == nil {
		return false
	}
	raw := entries[i].FieldsV1.GetRawBytes()
	if last := k.sorted.Load(); last != nil && *last == string(raw) {
		return false
	}
	if !isNormalized(raw) {
		return true
	}
	if len(entries) == 1 && len(raw) <= maxSortedBytes {
		k.sorted.Store(new(string(raw)))
	}
	return false
}

func hasUnreadableTime(entry metav1.ManagedFieldsEntry) bool {
	return entry.Time != nil && !hasJSONYear(entry.Time.Time)
}

// NormalizeTimes cuts the times of an object's managedFields to whole seconds, as writing and reading them does. The entry
// that the API server adds for a request has nanoseconds.
func NormalizeTimes(object runtime.Object) (changed bool) {
	entries := managedFieldsOf(object)
	for i := range entries {
		switch at := entries[i].Time; {
		case at == nil:
		case at.IsZero(): // written as null
			entries[i].Time, changed = nil, true
		case at.Nanosecond() != 0:
			at.Time, changed = time.Unix(at.Unix(), 0), true
		}
	}
	return changed
}

// normalizedFields does what upstream does with all fields. It reports false for those that are not a JSON object.
func normalizedFields(fields *metav1.FieldsV1) (*metav1.FieldsV1, bool) {
	if len(fields.GetRawBytes()) == 0 {
		return nil, true
	}
	entry := value.TypeReflectEntryOf(fieldsType)
	plain, err := entry.ToUnstructured(reflect.ValueOf(fields).Elem())
	if _, ok := plain.(map[string]any); err != nil || !ok {
		return nil, false
	}
	result := &metav1.FieldsV1{}
	err = entry.FromUnstructured(reflect.ValueOf(plain), reflect.ValueOf(result).Elem())
	return result, err == nil
}
