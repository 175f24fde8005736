// Package applyconfiguration applies the ApplyConfiguration of a MutatingAdmissionPolicy to an object by changing only
// what the configuration names. The outcome is that of upstream's ApplyStructuredMergeDiff, which turns the whole object
// into structured values and back.
//
// How it works:
//
//   - The first object of a kind pairs its Go type with its OpenAPI schema (kind.go, node.go).
//   - Compile turns a configuration into a tree of changes with Go values ready to set (compile.go). Custom resources
//     have no Go type and merge by their schema alone (unstructured.go).
//   - Apply first looks whether anything differs, and then copies the structs, maps and lists on the way to what does.
//   - Upstream's round trip also has effects on the rest of an object: it sorts the keys of managedFields and refuses
//     list elements without keys, for instance. Normalize takes care of these once per request (normalize.go,
//     check.go for Go types and valid.go for custom resources).
//
// Whatever is not known to give upstream's result does not fit, and upstream's own code has to apply it.
//
// Empty lists and maps that JSON omits stay empty, while upstream leaves nil. Neither serialization nor
// equality.Semantic tells these apart, and of Kubernetes' defaults only those of the fields in defaultedIfNil do.
package applyconfiguration
