// Package roundtrip reproduces what upstream's patches do to the parts of an object that they do not name.
//
// Upstream serializes the whole object for each mutation, patches it and decodes the result. Validation, later admission
// plugins and the strategies that increment metadata.generation can all see the effects:
//
//   - Empty slices and maps become nil where the field has omitempty.
//   - metav1.Time loses fractions of seconds, metav1.MicroTime loses nanoseconds, and both become local time.
//   - Quantities are parsed from their canonical text.
//   - The fields of managedFields are compacted, with <, > and & escaped. The structured trip also sorts their keys.
//   - Fields with the JSON name "-" are cleared.
//   - No two fields share a map, as they can after defaulting.
//
// The steps for a Go type follow from its fields and tags (plan.go), so they cover the types of aggregated servers, too.
//
// An object is unsupported if the trip fails, changes its JSON, or has an effect that is not reproduced here. Upstream's
// evaluator patches such objects. They have one of these:
//
//   - a pointer to a value that is null in JSON, such as the zero time
//   - a quantity whose text changes again when it is parsed
//   - a RawExtension with content, or another type with its own JSON form that scalars.go does not know
//   - for the trip through JSON: invalid UTF-8, or a whole float64 in a custom resource
package roundtrip
