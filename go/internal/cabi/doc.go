// Package cabi calls the Rust core through its C ABI (celgate.h, docs/reference/abi.md). Only this package and its
// subpackage expression import "C".
//
// Each handle type stands for a type of the core. All handles except [Scratch] are immutable, and any number of
// goroutines may use them at once. A handle is freed when it becomes unreachable, or earlier by [Retire]. The core
// keeps the objects that a handle was made from for as long as it needs them.
//
// The #cgo noescape and nocallback directives are correct because the core keeps no Go pointer and never calls Go.
//
// Without cgo, and on systems other than Linux, the package compiles without the core, and [Available] returns an
// error. The build tag celgate_pkgconfig links an installed library on any system.
package cabi
