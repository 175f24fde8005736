//go:build !race && !asan && !gcstress

package soak

// plain means that no instrument of the build adds to times and memory.
const plain = true
