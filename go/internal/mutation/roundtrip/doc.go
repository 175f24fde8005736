// Package roundtrip reproduces the side effects of upstream's patches on the fields that they do not name.
//
// For each mutation, upstream serializes the whole object, patches it and decodes the result. The effects of this round trip
// are visible to validation, later admission plugins and the strategies that increment metadata.generation:
//
//   - Empty slices and maps become nil where the field has omitempty.
//   - metav1.Time loses fractions of seconds, metav1.MicroTime loses nanoseconds, and both become local time.
//   - Quantities are parsed from their canonical text.
//   - The fields of managedFields are compacted, with <, > and & escaped. The structured round trip also sorts their keys.
//   - Fields with the JSON name "-" are cleared.
//   - No two fields share a map, as they can after defaulting.
//
// The steps for a Go type are derived from its fields and tags (plan.go), so they also cover the types of aggregated servers.
//
// An object is unsupported if the round trip fails, changes its JSON, or has an effect that is not reproduced here. Such
// objects fall back to upstream's evaluator. They contain one of these:
//
//   - a pointer to a value that is null in JSON, such as the zero time
//   - a quantity whose text changes again when it is parsed
//   - a RawExtension with content, or another type with a custom JSON encoding that scalars.go does not handle
//   - a Go type that the two round trips treat differently, such as uint64 or a map whose keys are not strings
//   - for the JSON round trip: invalid UTF-8, or in a custom resource a whole float64 or a top-level field such as "Kind"
//     (IsTypeField)
package roundtrip
