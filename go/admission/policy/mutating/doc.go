// Package mutating implements the MutatingAdmissionPolicy admission plugin. The core matches policies and evaluates their
// mutations; the plugin then modifies only the fields that the resulting patches name.
//
// A request goes through these steps:
//
//   - The core evaluates the policies (dispatcher.go) and reports the mutations that apply (report.go).
//   - Each patch is applied to the object in the version that its policy matches (pass.go, object.go, patches.go).
//   - If later policies can see a change, the core continues with the changed object (steps.go).
//
// Policies with match conditions run first. Upstream's order is random, and its expressions see an object differently before
// and after the first match condition is evaluated (unstructured.go).
//
// The package exports the same names as upstream, except NewDispatcher: the dispatcher needs the plugin's snapshots and params.
//
// # Applying a patch
//
// pass.mutate in mutate.go takes the first of these ways that gives upstream's result:
//
//  1. Packages applyconfiguration and jsonpatch change the Go value in place.
//  2. Upstream's libraries patch only the fields that the patch names (generalpatch.go, package partial). This handles move and
//     copy, for example, and produces the errors of patches that upstream rejects.
//  3. The fallback with the reason "object": upstream's libraries patch the whole object. This is needed if package roundtrip
//     does not support the object, if it may violate its schema or cannot be converted back to its Go type (object.go), and if
//     a JSON patch targets the whole object or its kind.
//  4. The fallback to upstream's evaluator (fallback.go), if the core reports neither a patch nor an error, or if the patch
//     contains U+FFFD. trace.Fallback lists the reasons.
//
// The plain mode (package plainmode) starts at the third way.
package mutating
