// Package mutating implements the MutatingAdmissionPolicy admission plugin. The core matches policies and evaluates their
// mutations; the plugin then modifies only the fields that the resulting patches name.
//
// A request goes through these steps:
//
//   - The core evaluates all policies in one call (dispatcher.go) and reports the mutations that apply (report.go).
//   - If the policies read only labels and the namespace, a cached report may be used instead (cache.go).
//   - Each patch is applied to the object in the version that its policy matches (pass.go, object.go, patches.go).
//   - If policies can read a changed field, the core re-evaluates the rest, one mutation at a time (steps.go).
//
// Policies with match conditions run first. Upstream's order is random, and its expressions see an object differently before
// and after the first match condition is evaluated (unstructured.go).
//
// The package exports the same names as upstream, except NewDispatcher: the dispatcher needs the plugin's snapshots and params.
//
// # Fallback
//
// A mutation that the core or the patch packages do not support falls back to upstream's evaluator. pass.mutate in mutate.go
// decides this for each mutation, and fallback.go compiles the evaluator on first use. The fallback is used when:
//
//   - The core reports the mutation with neither a patch nor an error.
//   - Upstream cannot convert the patched object back to its Go type (isConvertible in object.go).
//   - The patch does not parse, or applyconfiguration.Compile or jsonpatch.Compile does not support it (patches.go).
//   - An apply configuration contains U+FFFD or an empty list (patches.go).
//   - A JSON patch targets the whole object, /metadata or /metadata/managedFields (patches.go).
//   - Package roundtrip does not support the object, or an apply configuration's target may violate its schema (normalize in
//     object.go).
//   - Applying the patch to this object would fail, or might not give upstream's result (apply in object.go).
package mutating
