package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/celgate/celgate/go/benchmarks/workloads"
)

// memory is the memory that an engine needs for one small policy with its binding, and the time that it needs to load
// many policies. The memory and time of the informers are subtracted.
//
// The figures come from the difference between many policies and a tenth of them. Memory and time that do not depend on
// the number of policies thus do not count.
type memory struct {
	Engine   string `json:"engine"`
	Policies int    `json:"policies"`
	// BytesPerPolicy is the resident memory.
	BytesPerPolicy float64 `json:"bytes_per_policy"`
	// GoHeapBytesPerPolicy is the part on Go's heap after a garbage collection.
	GoHeapBytesPerPolicy float64 `json:"go_heap_bytes_per_policy"`
	// TakeUpMs is the CPU time to load all policies, in milliseconds.
	TakeUpMs float64 `json:"take_up_cpu_ms"`
}

// usage is the output of a child process.
type usage struct {
	Resident float64 `json:"resident"`
	GoHeap   float64 `json:"go_heap"`
	TakeUpMs float64 `json:"take_up_cpu_ms"`
}

// memoryRounds is the number of processes for each engine and number of policies. Their resident memory varies by a KiB
// per policy.
const memoryRounds = 7

// measureMemory measures each engine, and informers without an engine, with many and with few policies. Each
// measurement has its own process.
func measureMemory(n int) ([]memory, error) {
	withNone := append([]string{"none"}, engines...)
	few := n / 10
	usagesOfMany, usagesOfFew := map[string][]usage{}, map[string][]usage{}
	for range memoryRounds {
		for _, engine := range withNone {
			for policies, usages := range map[int]map[string][]usage{n: usagesOfMany, few: usagesOfFew} {
				u, err := childUsage(engine, policies)
				if err != nil {
					return nil, err
				}
				usages[engine] = append(usages[engine], u)
			}
		}
	}
	var all []memory
	for _, engine := range engines {
		grown := func(of func(usage) float64) float64 {
			total := median(usagesOfMany[engine], of) - median(usagesOfFew[engine], of) - median(usagesOfMany["none"], of) + median(usagesOfFew["none"], of)
			return total / float64(n-few)
		}
		all = append(all, memory{
			Engine: engine, Policies: n,
			BytesPerPolicy:       grown(func(u usage) float64 { return u.Resident }),
			GoHeapBytesPerPolicy: grown(func(u usage) float64 { return u.GoHeap }),
			TakeUpMs:             grown(func(u usage) float64 { return u.TakeUpMs }) * float64(n),
		})
	}
	return all, nil
}

func median(usages []usage, of func(usage) float64) float64 {
	var values []float64
	for _, u := range usages {
		values = append(values, of(u))
	}
	slices.Sort(values)
	return values[len(values)/2]
}

func childUsage(engine string, n int) (usage, error) {
	var u usage
	child := exec.Command(os.Args[0], "-memory-child", engine, "-memory-policies", strconv.Itoa(n))
	child.Stderr = os.Stderr
	out, err := child.Output()
	if err != nil {
		return u, fmt.Errorf("memory of %s with %d policies: %w", engine, n, err)
	}
	return u, json.Unmarshal(out, &u)
}

// memoryChild runs in a child process. It loads n policies, and prints the memory and time that this needs.
func memoryChild(engine string, n int) error {
	w := workloads.Different(n)
	var u usage
	var keep any
	if engine == "none" {
		factory := informers.NewSharedInformerFactory(fake.NewSimpleClientset(w.Objects()...), 0)
		factory.Admissionregistration().V1().ValidatingAdmissionPolicies().Informer()
		factory.Admissionregistration().V1().ValidatingAdmissionPolicyBindings().Informer()
		before := workloads.CPUTime()
		factory.Start(nil)
		factory.WaitForCacheSync(nil)
		u.TakeUpMs = (workloads.CPUTime() - before).Seconds() * 1e3
		keep = factory
	} else {
		r, err := start(engine, w)
		if err != nil {
			return err
		}
		u.TakeUpMs = r.StartedCPU.Seconds() * 1e3
		keep = r
	}
	w = nil
	for range 3 {
		debug.FreeOSMemory()
	}
	status, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return err
	}
	pages, err := strconv.ParseInt(strings.Fields(string(status))[1], 10, 64)
	if err != nil {
		return err
	}
	u.Resident = float64(pages * int64(os.Getpagesize()))
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	u.GoHeap = float64(stats.HeapAlloc)
	if keep == nil {
		return fmt.Errorf("no engine was started")
	}
	return json.NewEncoder(os.Stdout).Encode(u)
}
