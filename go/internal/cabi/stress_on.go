//go:build cgo && (linux || celgate_pkgconfig) && gcstress

package cabi

import "runtime"

// stressGC runs the garbage collector between reading a handle's pointer and using it. A missing runtime.KeepAlive then
// causes a use after free, which the address sanitizer reports.
func stressGC() { runtime.GC() }
