// Package plainmode reads whether the plugins run in plain mode, with every optimization that could change an answer switched
// off (docs/server/operations.md, "Plain mode"). The mode is unrelated to plain values, which are objects read as unstructured content.
package plainmode

import (
	"fmt"
	"os"
	"sync"

	"k8s.io/klog/v2"
)

// Variable is the environment variable that selects the mode. Plain and Normal are its values.
const (
	Variable = "CELGATE_MODE"
	Plain    = "plain"
	Normal   = "normal"
)

// Enabled reports whether the environment selects the plain mode. Each plugin calls it once, when it is created.
func Enabled() (bool, error) {
	switch value := os.Getenv(Variable); value {
	case "", Normal:
		return false, nil
	case Plain:
		announce()
		return true, nil
	default:
		return false, fmt.Errorf("celgate: unknown mode %q in the environment variable %s: use %s or %s", value, Variable, Normal, Plain)
	}
}

var announce = sync.OnceFunc(func() {
	klog.InfoS("celgate runs in plain mode: its optimizations are off, and admission is slower", Variable, Plain)
})
