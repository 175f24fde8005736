package growth

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
)

// Callgrind returns a command that runs this program under valgrind's callgrind, which counts instructions on any machine. The
// program calls [NewCounter] with the same directory.
func Callgrind(dir string, arguments ...string) (*exec.Cmd, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	valgrind, err := exec.LookPath("valgrind")
	if err != nil {
		return nil, err
	}
	name := func(function func()) string { return runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name() }
	command := exec.Command(valgrind, append([]string{
		"--quiet", "--tool=callgrind", "--separate-threads=yes", "--separate-recs=1", "--fair-sched=try",
		"--zero-before=" + name(beginCount), "--dump-before=" + name(endCount), "--callgrind-out-file=" + filepath.Join(dir, "count"),
		self,
	}, arguments...)...)
	// Callgrind cannot follow Go's signal handlers. It counts each byte of the instruction with which glibc copies long strings.
	command.Env = append(os.Environ(), "GODEBUG=asyncpreemptoff=1", "GOMAXPROCS=1", "GLIBC_TUNABLES=glibc.cpu.x86_rep_movsb_threshold=1073741824")
	return command, nil
}

// Callgrind acts when these functions are called.

//go:noinline
func beginCount() {}

//go:noinline
func endCount() {}

// Counter counts the instructions of the goroutine that made it.
type Counter struct {
	dir string
	// collectAt is the size of the heap at which garbage is collected between two counts.
	collectAt uint64
}

// garbage is how many bytes may be allocated between two collections.
const garbage = 1 << 30

// NewCounter turns off the garbage collector, whose work would count by chance.
func NewCounter(dir string) *Counter {
	runtime.LockOSThread()
	debug.SetGCPercent(-1)
	return &Counter{dir: dir, collectAt: garbage}
}

func heapSize() uint64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// count returns the instructions that work takes.
func (c *Counter) count(work func()) (float64, error) {
	if heapSize() > c.collectAt {
		runtime.GC()
		c.collectAt = heapSize() + garbage
	}
	beginCount()
	work()
	endCount()
	files, err := filepath.Glob(filepath.Join(c.dir, "count.*"))
	if err != nil || len(files) != 1 {
		return 0, fmt.Errorf("callgrind has written %d files instead of one: does the program have symbols?", len(files))
	}
	profile, err := os.ReadFile(files[0])
	if err != nil {
		return 0, err
	}
	_, total, _ := bytes.Cut(profile, []byte("\ntotals: "))
	instructions, err := strconv.ParseFloat(string(bytes.TrimSpace(total)), 64)
	if err != nil {
		return 0, fmt.Errorf("reading callgrind's total: %w", err)
	}
	return instructions, os.Remove(files[0])
}
