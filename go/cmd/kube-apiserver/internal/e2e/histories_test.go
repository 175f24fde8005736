package e2e

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

var (
	historyCount  = flag.Int("histories", 0, "the number of histories that TestHistories runs")
	historyRounds = flag.Int("rounds", 2, "how often each history changes its CRDs")
	onlyHistory   = flag.Int("history", -1, "the number of the only history to run")
)

const (
	// historiesPerPair run together on one pair of servers, so that they share the waits for upstream's discovery.
	historiesPerPair = 200
	historyWorkers   = 16
	// stepsPerRound change other objects after each change of the CRDs. Two can unbind a policy and bind it again.
	stepsPerRound = 2
	// maxAttempts is how often a request is sent while its answers differ. No marker shows that a change of a param or a namespace
	// has arrived.
	maxAttempts = 8
)

// Two servers, one with each engine, go through the same generated changes of CRDs, params, policies, bindings, webhooks, namespaces
// and static manifests. Whenever both have settled after a step, they must give the same answers and watch the same params.
//
// Where upstream stays stale, celgate must be stale in the same way: a paramKind keeps its resource and scope while a bound policy
// names it. Where upstream depends on chance, nothing is generated:
//   - No request has two policies or bindings of the API in one plugin (historyobjects_test.go).
//   - No policy is bound between a change of a CRD and the next reading of discovery (awaitDiscovery).
//   - No step leaves a stale paramKind unused for only a moment (dependsOnTiming). The test logs how many steps that has dropped.
//   - No CRD is deleted with its objects (changeCRDs), and ConfigMaps always are the params of some policy (startHistoryServers).
func TestHistories(t *testing.T) {
	if *historyCount == 0 {
		t.Skip("each round waits 30 seconds for upstream's discovery; run make test-histories")
	}
	numbers := []int{*onlyHistory}
	if *onlyHistory < 0 {
		numbers = make([]int, *historyCount)
		for i := range numbers {
			numbers[i] = i
		}
	}
	for batch := range slices.Chunk(numbers, historiesPerPair) {
		t.Run(fmt.Sprint("from-", batch[0]), func(t *testing.T) {
			r := &historyRun{start: time.Now(), historyServers: startHistoryServers(t), counts: map[string]int{}, differences: map[*history][]string{}}
			for _, number := range batch {
				r.histories = append(r.histories, newHistory(*seed, number, r.webhooks))
			}
			defer r.report()
			for range *historyRounds {
				r.round()
			}
		})
	}
}

// historyRun takes several histories through their steps together.
type historyRun struct {
	*historyServers
	histories []*history
	step      int
	start     time.Time

	lock        sync.Mutex
	counts      map[string]int
	differences map[*history][]string
}

func (r *historyRun) round() {
	first, crds := map[*history][]historyChange{}, map[*history][]historyChange{}
	for _, h := range r.histories {
		first[h], crds[h] = h.changeCRDs()
	}
	r.step++
	r.apply(first)
	r.awaitConfiguration(r.manifests()) // gives the informers of params time
	r.apply(crds)
	r.awaitDiscovery()
	r.compare()
	for range stepsPerRound {
		changes := map[*history][]historyChange{}
		for _, h := range r.histories {
			changes[h] = h.changeObjects()
		}
		r.step++
		r.apply(changes)
		r.compare()
	}
}

// each runs a function for each of some histories, several at a time.
func each(histories []*history, run func(*history)) {
	var all sync.WaitGroup
	workers := make(chan struct{}, historyWorkers)
	for _, h := range histories {
		workers <- struct{}{}
		all.Go(func() {
			run(h)
			<-workers
		})
	}
	all.Wait()
}

func (r *historyRun) apply(changes map[*history][]historyChange) {
	each(r.histories, func(h *history) {
		for _, change := range changes[h] {
			if change.remove != nil {
				h.log = append(h.log, fmt.Sprintf("step %d: delete %s", r.step, change.remove.path))
			}
			if change.put != nil {
				h.log = append(h.log, fmt.Sprintf("step %d: apply %s", r.step, change.put.json()))
			}
			r.count("changes")
			if cmp.Or(change.put, change.remove).static {
				continue // awaitConfiguration writes those of all histories
			}
			if err := r.change(change); err != nil {
				r.differ(h, "a change failed on %v", err)
				return
			}
		}
	})
}

func (r *historyRun) manifests() (objects []fields) {
	for _, h := range r.histories {
		if list := h.objects["static"]; list != nil {
			objects = append(objects, list.content["items"].([]fields)...)
		}
	}
	return objects
}

// compare waits until the servers have settled, and compares them.
func (r *historyRun) compare() {
	r.awaitConfiguration(r.manifests())
	r.compareWatches()
	each(r.histories, func(h *history) {
		r.count("states")
		if h.isStale() {
			r.count("states with a stale paramKind")
		}
		probes := h.probes()
		for attempt := 1; attempt <= maxAttempts && len(probes) > 0; attempt++ {
			if attempt > 1 {
				time.Sleep(time.Second)
			}
			probes = slices.DeleteFunc(probes, func(p historyProbe) bool { return r.compareAnswers(h, p, attempt) })
		}
	})
	r.t.Logf("step %d: %d histories have a difference after %v", r.step, len(r.differences), time.Since(r.start).Round(time.Second))
}

// compareAnswers sends a request to both servers, and reports whether their answers are the same.
func (r *historyRun) compareAnswers(h *history, probe historyProbe, attempt int) bool {
	var answers [2]response
	r.onBoth(func(i int, c *cluster) {
		answers[i] = probe.send(c)
		// Both engines give up on reading a param after a second, which a busy machine can exceed.
		for deadline := time.Now().Add(settleTimeout); answers[i].timedOut() && time.Now().Before(deadline); answers[i] = probe.send(c) {
			r.count("requests that were repeated after a timeout")
		}
		slices.Sort(answers[i].warnings) // those of several params come in random order
	})
	if !reflect.DeepEqual(answers[0].comparable(), answers[1].comparable()) || answers[1].code == 0 {
		text := fmt.Sprintf("%v\nupstream: %v\ncelgate:  %v", probe, answers[1], answers[0])
		switch attempt {
		case 1:
			r.t.Logf("step %d: repeating %s", r.step, text)
		case maxAttempts:
			r.differ(h, "the answers differ: %s", text)
		}
		return false
	}
	r.count("requests")
	r.count("requests as " + probe.contentType)
	if attempt > 1 {
		r.count("requests that were repeated until the answers agreed")
	}
	for _, outcome := range answers[1].outcomes() {
		r.count("answers: " + outcome)
	}
	return true
}

// compareWatches waits until the informers of params have caught up with their CRDs. celgate must have no other watches than upstream.
func (r *historyRun) compareWatches() {
	var watches [2]map[string]map[string]int
	isLate := func(h *history) bool {
		for resource, want := range h.watches() {
			if watches[0][h.group()][resource] < want || watches[1][h.group()][resource] < want {
				return true
			}
		}
		return false
	}
	differs := func(h *history) bool {
		return !maps.Equal(watches[0][h.group()], h.watches()) || !maps.Equal(watches[1][h.group()], h.watches())
	}
	deadline := time.Now().Add(settleTimeout)
	for attempt := 1; ; time.Sleep(time.Second) {
		r.onBoth(func(i int, c *cluster) { watches[i] = c.watches() })
		if !slices.ContainsFunc(r.histories, differs) || attempt == maxAttempts || time.Now().After(deadline) {
			break
		}
		if !slices.ContainsFunc(r.histories, isLate) {
			attempt++
		}
	}
	for _, h := range r.histories {
		if differs(h) {
			r.differ(h, "the watches differ: upstream %v, celgate %v, expected %v", watches[1][h.group()], watches[0][h.group()], h.watches())
		}
	}
}

func (r *historyRun) count(what string) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.counts[what]++
}

// differ records a difference. The history goes on.
func (r *historyRun) differ(h *history, format string, args ...any) {
	text := fmt.Sprintf("step %d: %s", r.step, fmt.Sprintf(format, args...))
	r.lock.Lock()
	defer r.lock.Unlock()
	summary, _, _ := strings.Cut(text, "{")
	r.t.Logf("%s, %s", h.name, summary) // the report may be minutes away
	r.differences[h] = append(r.differences[h], text)
}

// report prints the counts and all differences, and the changes of the first histories that have one.
func (r *historyRun) report() {
	const maxPrinted = 3
	printed := 0
	for _, h := range r.histories {
		r.counts["steps dropped, as upstream's result depends on timing"] += h.dropped
		if len(r.differences[h]) == 0 {
			continue
		}
		r.t.Errorf("make test-histories SEED=%d ROUNDS=%d HISTORY=%s\n%s",
			*seed, *historyRounds, strings.TrimPrefix(h.name, "h"), strings.Join(r.differences[h], "\n"))
		if printed++; printed <= maxPrinted {
			r.t.Logf("the history %s:\n%s", h.name, strings.Join(h.log, "\n"))
		}
	}
	r.t.Logf("%d of %d histories have a difference", len(r.differences), len(r.histories))
	for _, what := range slices.Sorted(maps.Keys(r.counts)) {
		r.t.Logf("%7d %s", r.counts[what], what)
	}
	// Smaller runs can lack an outcome by chance.
	if r.counts["states"] >= 200 {
		for outcome := range probeOutcomes {
			if r.counts["answers: "+outcome] == 0 {
				r.t.Errorf("no answer has the outcome %q", outcome)
			}
		}
	}
}
