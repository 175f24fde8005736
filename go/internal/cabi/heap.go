//go:build cgo && (linux || celgate_pkgconfig)

package cabi

/*
#include <stdlib.h>
#ifdef __GLIBC__
#include <malloc.h>
static void trim(void) { malloc_trim(0); }
#if __GLIBC_PREREQ(2, 33)
static size_t in_use(void) { struct mallinfo2 all = mallinfo2(); return all.uordblks + all.hblkhd; }
#else
static size_t in_use(void) { return 0; }
#endif
#else
static void trim(void) {}
static size_t in_use(void) { return 0; }
#endif
*/
import "C"

// Trim returns free memory of the C heap, where the core's objects are, to the operating system. For Go's heap,
// [runtime/debug.FreeOSMemory] does the same. Only glibc needs this. Other C libraries return memory by themselves.
func Trim() { C.trim() }

// InUse returns how many bytes of the C heap are allocated. It is 0 with C libraries other than glibc 2.33 and newer.
func InUse() uint64 { return uint64(C.in_use()) }
