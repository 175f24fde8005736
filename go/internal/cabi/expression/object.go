//go:build cgo && (linux || celgate_pkgconfig)

package expression

// #include "celgate.h"
import "C"

import "fmt"

// ObjectError is the error of a JSON text that is not a policy or binding.
type ObjectError struct{ Text string }

func (e *ObjectError) Error() string { return e.Text }

// ReadObject reads a policy or binding of any API version, and returns what the core has read as JSON (docs/reference/abi.md,
// "Objects").
func ReadObject(json []byte) ([]byte, error) {
	text, status := withText(func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_object_read(pointer(json), C.size_t(len(json)), text, size, length)
	})
	switch status {
	case C.CELGATE_STATUS_OK:
		return []byte(text), nil
	case C.CELGATE_STATUS_INVALID:
		return nil, &ObjectError{Text: text}
	}
	return nil, fmt.Errorf("celgate: read object: status %d", status)
}
