// Package validating is the admission plugin ValidatingAdmissionPolicy with celgate's engine behind it. It replaces
// k8s.io/apiserver/pkg/admission/plugin/policy/validating: the same plugin name, configuration, initializers,
// decisions, warnings, audit annotations and metrics.
//
// A request passes through Plugin.Validate (plugin.go), which gets the snapshot in force and its plan for this kind of
// request. An empty plan ends it there. Otherwise the dispatcher (dispatcher.go) encodes the request, has the engine
// evaluate it and turns the report into the outcome (report.go). Package policies has what is the same for all kinds of
// policies: snapshots, plans, params, and the sources of policies. kind.go tells it about ValidatingAdmissionPolicies.
//
// TypeChecker (typechecking.go) has no part in decisions. It checks a policy's expressions against the schemas of the
// kinds that the policy matches. A controller writes its warnings into the policy's status.
package validating
