package harness

import (
	"log/slog"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/klog/v2"
)

// Quiet turns off the process's logs. Many policies here have configuration errors on purpose, and logging them takes
// time.
func Quiet() {
	klog.SetSlogLogger(slog.New(slog.DiscardHandler))
	utilruntime.ErrorHandlers = nil
}
