// Package verifying has the admission plugins ValidatingAdmissionPolicy and MutatingAdmissionPolicy with upstream's
// engine. celgate's engine decides the same requests beside it, so that users can compare both on their own cluster before
// they switch.
//
// The client gets upstream's answer. celgate decides afterwards, by a copy of the request and in another goroutine
// (comparisons.go), and both answers are compared (compare.go, change.go). Each comparison is counted. A difference is
// logged without any part of the object (log.go). Equal answers count as "unmatched" if no policy applied (conditions.go).
// Upstream's metrics of policies count only the client's request: neither celgate's copy nor a replay.
//
// # Differences that are no faults
//
// Each engine takes over changes of policies and params at its own time. So both record what they decide a request by
// (upstream.go, inputs.go, params.go). If the answers differ and so do these inputs, the result is "out_of_sync".
//
// Upstream takes policies, params and the entries of maps in a random order, and celgate's order is fixed. So upstream's
// dispatcher replays a request that differs, with its recorded inputs in celgate's order (replay.go). The result is "order" if
// it then gives celgate's answer, or if each field that differs also varies between its own answers. If only one
// engine has denied such a request, it is also counted in a metric of its own, and logged.
//
// # Passes of mutations
//
// A request that has been changed passes the mutating plugins twice, and each pass is compared. celgate gets the same
// input as upstream's plugin: in the second pass, the object that upstream and the other plugins left. What a plugin does
// then also depends on its first pass. The request keeps a copy of the first input, and the second comparison repeats the
// first pass (passes.go). So no comparison waits for another one, and celgate never sees the request's own
// ReinvocationContext.
package verifying
