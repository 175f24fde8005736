// Package harness runs an admission plugin in a small cluster of fake clients, and records everything that users see
// of a request: the error, warnings and audit annotations. It compares upstream's plugins with celgate's in the same
// cluster.
package harness
