package verifying

import (
	"io"
	"strconv"
	"strings"
	"sync"
	"testing"

	"k8s.io/klog/v2"
)

// capturedLog has klog's output.
type capturedLog struct {
	lock sync.Mutex
	text strings.Builder
}

// captureLog captures the log until the test ends. The plugin still logs then, so klog's whole state cannot be restored.
func captureLog(t *testing.T, verbosity int) *capturedLog {
	t.Helper()
	setVerbosity := func(value int) {
		if err := new(klog.Level).Set(strconv.Itoa(value)); err != nil {
			t.Fatal(err)
		}
	}
	log := &capturedLog{}
	klog.SetOutput(io.Discard)
	klog.SetOutputBySeverity("INFO", log) // this output also gets the errors
	klog.LogToStderr(false)
	setVerbosity(verbosity)
	t.Cleanup(func() {
		setVerbosity(0)
		klog.LogToStderr(true)
	})
	return log
}

func (l *capturedLog) Write(line []byte) (int, error) {
	l.lock.Lock()
	defer l.lock.Unlock()
	return l.text.Write(line)
}

// take returns what has been logged since the last call.
func (l *capturedLog) take() string {
	l.lock.Lock()
	defer l.lock.Unlock()
	defer l.text.Reset()
	return l.text.String()
}

// checkLog checks that a log has all wanted texts, and nothing of the tests' objects.
func checkLog(t *testing.T, log string, wanted ...string) {
	t.Helper()
	for _, text := range wanted {
		if !strings.Contains(log, text) {
			t.Errorf("the log lacks %s:\n%s", text, log)
		}
	}
	if strings.Contains(log, "secret") {
		t.Errorf("the log quotes the object:\n%s", log)
	}
}
