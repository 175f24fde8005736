// Package conformance runs cel-spec's tests with cel-go and with the core, both in Kubernetes' environment.
//
// The tests come from the module cache, as cel-go depends on cel.dev/expr. Some tests cannot pass in this environment.
// excluded.txt and excluded-1.38.txt list them, and each run checks that they fail in cel-go, too.
package conformance
