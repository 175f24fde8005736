// Package mutating is the admission plugin MutatingAdmissionPolicy. The core finds the policies that apply and evaluates
// their mutations, and the plugin changes only what these name.
//
// One request takes these steps:
//
//   - The core evaluates all policies at once (dispatcher.go), and reports the mutations that apply (outcome.go).
//   - If policies read only labels and the namespace, the outcome of an earlier request may hold instead (memo.go).
//   - Each patch is applied to the object in its version (pass.go, object.go, patches.go).
//   - If policies can read what has changed, the core evaluates the rest again, one mutation at a time (steps.go).
//   - What the core or the patches do not support is left to upstream's evaluator, mutation by mutation (upstream.go).
//
// Policies with match conditions come first. Upstream's order is random, and its expressions see an object differently
// before and after the first evaluation of match conditions (plain.go).
//
// The package exports upstream's names, except NewDispatcher: the dispatcher needs the plugin's snapshots and params.
package mutating
