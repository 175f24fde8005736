// Package applyconfiguration applies the ApplyConfiguration of a MutatingAdmissionPolicy to an object, modifying only the
// fields that it names. The result equals that of upstream's ApplyStructuredMergeDiff, which converts the whole object to
// structured values and back.
//
// How it works:
//
//   - The first object of a kind pairs its Go type with its OpenAPI schema (kind.go, node.go).
//   - Compile turns a configuration into a tree of changes with Go values ready to set (compile.go). Custom resources have no
//     Go type and are merged by their schema alone (unstructured.go).
//   - Apply first checks whether anything differs, then copies the structs, maps and lists on the path to each difference.
//   - Upstream validates the whole object and rejects list elements without keys, for example. Accepts detects such objects
//     (check.go for Go types, valid.go for custom resources).
//
// Anything that is not known to give upstream's result is unsupported, and the caller must use upstream's merge. Package
// roundtrip reproduces upstream's effects on the rest of the object.
package applyconfiguration
