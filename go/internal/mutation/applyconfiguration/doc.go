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
//   - Upstream validates the whole object, and refuses list elements without keys, for instance. Accepts looks for these
//     (check.go for Go types, valid.go for custom resources).
//
// Whatever is not known to give upstream's result does not fit, and upstream's own code has to apply it. What upstream does
// to the rest of the object is left to package roundtrip.
package applyconfiguration
