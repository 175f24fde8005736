package startup

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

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
	const overhead = 32 << 20 // for stacks, the runtime's own data and fragmentation
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	ballast := int64(len(Ballast))
	live := int64(sample[0].Value.Uint64()) - ballast
	debug.SetMemoryLimit(min(ceiling, ballast+max(budget, live*3/2+overhead)))
	runtime.AddCleanup(new(*byte), func(int) { followHeap(budget, ceiling) }, 0)
}
