package sharded

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
)

// scraped returns the metrics whose names begin with prefix, without the prefix and their creation times.
func scraped(t *testing.T, prefix string) string {
	t.Helper()
	families, err := legacyregistry.DefaultGatherer.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, family := range families {
		if strings.HasPrefix(family.GetName(), prefix) {
			fmt.Fprintln(&text, family.Metric)
		}
	}
	return regexp.MustCompile(`created_timestamp:\s*\{[^}]*\}`).ReplaceAllString(text.String(), "")
}

var runs int

// The same observations go to plain vectors, and to adopted ones from several goroutines.
func TestScrapesAreUpstreams(t *testing.T) {
	runs++
	plain, adopted := fmt.Sprintf("plain%d_", runs), fmt.Sprintf("adopted%d_", runs)
	counterOpts := func(prefix string) *metrics.CounterOpts {
		return &metrics.CounterOpts{Name: prefix + "total", Help: "h"}
	}
	histogramOpts := func(prefix string) *metrics.HistogramOpts {
		return &metrics.HistogramOpts{Name: prefix + "seconds", Help: "h", Buckets: []float64{0.25, 1}}
	}
	counters, histograms := map[string]*metrics.CounterVec{}, map[string]*metrics.HistogramVec{}
	for _, prefix := range []string{plain, adopted} {
		counters[prefix] = metrics.NewCounterVec(counterOpts(prefix), []string{"policy"})
		histograms[prefix] = metrics.NewHistogramVec(histogramOpts(prefix), []string{"policy"})
		legacyregistry.MustRegister(counters[prefix], histograms[prefix])
	}
	counter, histogram := AdoptCounter(counterOpts(adopted), "policy"), AdoptHistogram(histogramOpts(adopted), "policy")
	count, seconds := counter.Series("a"), histogram.Series("a")
	counter.Series("unused")
	for range 2 {
		var group sync.WaitGroup
		for range 20 {
			group.Go(func() {
				shard := NewShard()
				for _, elapsed := range []time.Duration{0, time.Second / 4, time.Second / 2, time.Second, time.Minute} {
					count.Inc(shard)
					seconds.Observe(shard, elapsed)
					counters[plain].WithLabelValues("a").Inc()
					histograms[plain].WithLabelValues("a").Observe(elapsed.Seconds())
				}
				scraped(t, adopted)
			})
		}
		group.Wait()
		for _, prefix := range []string{plain, adopted} {
			counters[prefix].WithLabelValues("a").Inc()
			counters[prefix].WithLabelValues("only upstream").Inc()
			histograms[prefix].WithLabelValues("a").Observe(2)
		}
		if got, want := scraped(t, adopted), scraped(t, plain); got != want || !strings.Contains(got, "101") {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
		legacyregistry.Reset()
		if got := scraped(t, adopted); got != "" {
			t.Errorf("after a reset: %s", got)
		}
	}
}
