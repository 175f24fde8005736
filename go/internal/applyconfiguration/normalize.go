package applyconfiguration

import (
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/typed"
)

// Normalize changes an object as upstream's round trip through structured values does even if a configuration changes
// nothing: the managedFields get sorted keys and whole seconds. It reports false for objects that the round trip changes in
// other ways or refuses. These may be changed in part.
//
// It is for the first configuration of a request. Applied ones leave a normalized object normalized.
func Normalize(converter managedfields.TypeConverter, object runtime.Object) bool {
	k := kindOf(converter, object)
	if k == nil || !k.isNormalizable(object) {
		return false
	}
	entries := managedFieldsOf(object)
	for i := range entries {
		if k.needsSorting(entries, i) {
			var ok bool
			if entries[i].FieldsV1, ok = normalizedFields(entries[i].FieldsV1); !ok {
				return false
			}
		}
	}
	NormalizeTimes(object)
	return true
}

// IsNormalButForTimes reports whether Normalize would accept an object, and do no more than NormalizeTimes.
func IsNormalButForTimes(converter managedfields.TypeConverter, object runtime.Object) bool {
	k := kindOf(converter, object)
	if k == nil || !k.isNormalizable(object) {
		return false
	}
	entries := managedFieldsOf(object)
	for i := range entries {
		if k.needsSorting(entries, i) {
			return false
		}
	}
	return true
}

// isNormalizable reports whether the round trip accepts an object, and changes at most its managedFields.
func (k *kind) isNormalizable(object runtime.Object) bool {
	if custom, ok := object.(*unstructured.Unstructured); ok {
		if k.isValid(k.typeRef, custom.Object) {
			return true
		}
		_, err := k.converter.ObjectToTyped(object, typed.AllowDuplicates)
		return err == nil
	}
	_, hasMetadata := object.(metav1.ObjectMetaAccessor)
	return hasMetadata && k.check.holds(reflect.ValueOf(object).Elem()) && !slices.ContainsFunc(managedFieldsOf(object), hasUnreadableTime)
}
