//go:build cgo && (linux || celgate_pkgconfig) && !gcstress

package cabi

func stressGC() {}
