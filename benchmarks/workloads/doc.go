// Package workloads has the policies, bindings, params, webhooks and requests with which plugins are compared. It also
// starts a plugin on a workload, and measures it.
package workloads
