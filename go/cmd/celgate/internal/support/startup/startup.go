// Package startup reduces process startup time, most of which goes to initializing Kubernetes' packages, and tunes the
// garbage collector.
//
// Go initializes packages in the order of their paths, each once its imports are ready. So this one runs before those of
// k8s.io as long as it imports few of them.
package startup

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"

	"k8s.io/kubectl/pkg/util/i18n"
)

// Ballast makes garbage collections rare while the heap is small. A short command would spend a third of its time on them.
// Nothing touches it, so it takes no memory.
var Ballast = make([]byte, 48<<20)

func init() {
	// Kubectl's packages would unpack translations for their help texts. It fails only if they have done so already.
	_ = i18n.SetLoadTranslationsFunc(func() error { return nil })
}

var economizing sync.Once

// Economize makes garbage collections rarer while the process needs less than budget bytes, and more frequent beyond that. It is
// for work with much garbage and short peaks, such as a chart with large CRDs: by default, Go doubles each peak. Only the first
// call counts.
func Economize(budget int64) {
	economizing.Do(func() {
		followHeap(budget, debug.SetMemoryLimit(-1))
		if os.Getenv("GOGC") == "" {
			debug.SetGCPercent(200)
		}
	})
}

// followHeap sets a soft limit after each collection. A fixed one would make a large heap collect without a pause.
func followHeap(budget, ceiling int64) {
	const overhead = 32 << 20 // for stacks and the runtime's own data
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/unused:bytes"}}
	metrics.Read(sample)
	fragmentation := int64(sample[1].Value.Uint64()) // it counts against the limit, and grows with the heap
	ballast := int64(len(Ballast))
	live := int64(sample[0].Value.Uint64()) - ballast
	debug.SetMemoryLimit(min(ceiling, ballast+max(budget, live*3/2+fragmentation+overhead)))
	runtime.AddCleanup(new(*byte), func(int) { followHeap(budget, ceiling) }, 0)
}
