// Package processmetrics has the metrics that describe celgate in a server as a whole: its version, its mode and its memory.
package processmetrics

import (
	"fmt"
	"maps"
	"sync"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/serverversion"
)

// Mode is a value of the label mode.
type Mode string

// The modes. Upstream is for a server that contains celgate and does not use it.
const (
	Normal   Mode = "normal"
	Plain    Mode = "plain"
	Verify   Mode = "verify"
	Upstream Mode = "upstream"
)

var (
	buildDesc = metrics.NewDesc("celgate_build_info", "Always 1. The labels are celgate's version, and the version of Kubernetes whose answers it gives.",
		[]string{"version", "kubernetes"}, nil, metrics.ALPHA, "")
	modeDesc = metrics.NewDesc("celgate_mode_info", "Always 1. The label is normal, plain, verify or upstream. Verify mode can be plain, too.",
		[]string{"mode"}, nil, metrics.ALPHA, "")
	memoryDesc = metrics.NewDesc("celgate_core_memory_bytes", "Bytes allocated on the C heap, which holds the core's memory. Go's metrics leave them out.",
		nil, nil, metrics.ALPHA, "")
)

// collector has the modes of all plugins that the process has made.
type collector struct {
	metrics.BaseStableCollector

	lock  sync.Mutex
	modes map[Mode]bool
}

var process = sync.OnceValue(func() *collector {
	c := &collector{modes: map[Mode]bool{}}
	legacyregistry.CustomMustRegister(c)
	return c
})

// Register registers the metrics, once, and adds a mode.
func Register(mode Mode) { process().add(mode) }

// RegisterPlugin is Register for a plugin that calls the core.
func RegisterPlugin(plainMode bool) {
	if plainMode {
		Register(Plain)
	} else {
		Register(Normal)
	}
}

func (c *collector) add(mode Mode) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.modes[mode] = true
}

func (c *collector) currentModes() map[Mode]bool {
	c.lock.Lock()
	defer c.lock.Unlock()
	modes := maps.Clone(c.modes)
	if modes[Verify] {
		delete(modes, Normal) // verify mode contains normal plugins, which decide nothing
	}
	return modes
}

// DescribeWithStability implements metrics.StableCollector.
func (c *collector) DescribeWithStability(ch chan<- *metrics.Desc) {
	ch <- buildDesc
	ch <- modeDesc
	ch <- memoryDesc
}

// CollectWithStability implements metrics.StableCollector.
func (c *collector) CollectWithStability(ch chan<- metrics.Metric) {
	ch <- metrics.NewLazyConstMetric(buildDesc, metrics.GaugeValue, 1, version(), fmt.Sprint("1.", serverversion.Minor))
	modes := c.currentModes()
	for mode := range modes {
		ch <- metrics.NewLazyConstMetric(modeDesc, metrics.GaugeValue, 1, string(mode))
	}
	if modes[Upstream] {
		return
	}
	// glibc walks its free blocks for this, at up to 0.15 µs each. With other C libraries, no series is better than one that is always 0.
	if bytes := cabi.InUse(); bytes > 0 {
		ch <- metrics.NewLazyConstMetric(memoryDesc, metrics.GaugeValue, float64(bytes))
	}
}
