//go:build !linux

package worker

// confine has no help from the kernel here. watchMemory still limits the worker, and kustomize builds close their own
// ways to the network. Programs such as plugins are limited only in time (docs/reference/limits.md).
func confine(Limits) {}
