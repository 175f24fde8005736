//go:build cgo && linux && !mutants && !celgate_pkgconfig

package cabi

/*
#cgo linux,amd64 LDFLAGS: ${SRCDIR}/libcelgate_linux_amd64.a
#cgo linux,arm64 LDFLAGS: ${SRCDIR}/libcelgate_linux_arm64.a
#cgo LDFLAGS: -lm -ldl -lpthread

#if !(defined __x86_64__ || defined __aarch64__)
#error "celgate has no library for this system: install one with 'make install' in celgate's checkout, and build with -tags celgate_pkgconfig"
#elif defined __x86_64__ && __has_include("libcelgate_linux_amd64.a")
#elif defined __aarch64__ && __has_include("libcelgate_linux_arm64.a")
#else
#error "celgate's library is missing: require a release (go get github.com/celgate/celgate/go@latest), or run 'make lib' in celgate's checkout"
#endif
*/
import "C"
