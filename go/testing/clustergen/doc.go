// Package clustergen generates clusters with requests, and compares upstream's plugins with celgate's: errors,
// warnings, audit annotations, metrics, changed objects and calls of webhooks. A cluster has policies of one kind, bindings,
// params, namespaces and manifests, or webhooks and a server that they call. It changes between requests.
// Gatekeeper.Run has clusters with the policies that Gatekeeper generates.
package clustergen
