package clustergen

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/celgate/celgate/go/internal/trace"
	"github.com/celgate/celgate/go/testing/harness"
)

// Report has the results of a run.
type Report struct {
	lock     sync.Mutex
	start    time.Time
	requests int
	// kinds are the outcomes that a run classifies, and shares counts them.
	kinds  []share
	shares map[share]int
	// minShare is the share that each kind of outcome must have. With less, the clusters test too little.
	minShare float64
	// mutations counts the mutations that succeed, and fallbacks those of them that fall back, by reason.
	mutations int
	fallbacks map[trace.Fallback]int
	// calls counts upstream's calls by service, and failedCalls those that an outage has hit.
	calls, failedCalls map[harness.Service]int
	// outages are the services that must fail at times in a long run.
	outages     []harness.Service
	differences []*Found
}

// Found is a cluster with a difference.
type Found struct {
	Cluster    int
	Difference harness.Difference
	// Path is the saved case, "" if there is none.
	Path string
}

func newReport(kinds ...share) *Report {
	return &Report{
		start: time.Now(), kinds: kinds, shares: map[share]int{}, minShare: 0.05, fallbacks: map[trace.Fallback]int{},
		calls: map[harness.Service]int{}, failedCalls: map[harness.Service]int{}, outages: harness.Services,
	}
}

// save saves the script of a difference as a case.
func (f *Found) save(options Options, script *harness.Script) error {
	if options.Save == "" {
		return nil
	}
	c, err := harness.FromScript(script)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(options.Save, 0o755); err != nil {
		return err
	}
	f.Path = filepath.Join(options.Save, fmt.Sprintf("cluster-%d-%d.json", options.Seed, f.Cluster))
	return c.Save(f.Path)
}

// share is a kind of outcome.
type share int

const (
	notMatched share = iota
	allowed
	denied
	failed
	changed
	unchanged
)

func (s share) String() string {
	return [...]string{"not matched", "allowed", "denied", "errors", "changed", "unchanged"}[s]
}

// minRequestsForOutages is the size of a run in which outages must have hit each service.
const minRequestsForOutages = 20_000

// errorTexts are parts of messages by which errors differ from failed validations.
var errorTexts = []string{"resulted in error", "compilation error", "failed to configure", "cost budget", "failed messageExpression", "not found"}

func shareOf(outcome *harness.Outcome, matched bool) share {
	if !matched {
		return notMatched
	}
	// A denial counts by its own text, not by additional warnings and annotations.
	text := outcome.Status
	if text == "" {
		text = strings.Join(outcome.Warnings, "\n")
		for _, value := range outcome.Annotations {
			text += value
		}
	}
	for _, sign := range errorTexts {
		if strings.Contains(text, sign) {
			return failed
		}
	}
	if outcome.Status != "" {
		return denied
	}
	return allowed
}

func (r *Report) add(played *harness.Played) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.requests += len(played.Outcomes)
	for i := range played.Outcomes {
		r.shares[shareOf(&played.Outcomes[i], played.Matched[i])]++
		r.addCalls(&played.Outcomes[i])
	}
}

// addCalls counts the calls of a request. The caller holds the lock.
func (r *Report) addCalls(outcome *harness.Outcome) {
	for _, call := range outcome.ServiceCalls {
		r.calls[call.Service]++
		if call.Failed {
			r.failedCalls[call.Service]++
		}
	}
}

// addWebhooks counts a request to webhooks. If there were no calls, denials or annotations, no webhook matched.
func (r *Report) addWebhooks(outcome *harness.WebhookOutcome) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.requests++
	r.addCalls(&outcome.Outcome)
	switch {
	case outcome.Status == "" && len(outcome.Calls) == 0 && len(outcome.Annotations) == 0:
		r.shares[notMatched]++
	case outcome.Status == "":
		r.shares[allowed]++
	case strings.Contains(outcome.Status, "denied the request"):
		r.shares[denied]++
	default:
		r.shares[failed]++
	}
}

// addMutated counts a request that plugins may change.
func (r *Report) addMutated(seen *harness.Mutated) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.requests++
	r.addCalls(&seen.Outcome)
	for _, evaluation := range seen.Trace.Evaluations {
		for i, mutation := range evaluation.Mutations {
			if slices.ContainsFunc(evaluation.Failures, func(failure trace.Failure) bool { return failure.Index == i }) {
				continue
			}
			if r.mutations++; mutation.Fallback != "" {
				r.fallbacks[mutation.Fallback]++
			}
		}
	}
	switch {
	case seen.Outcome.Status != "":
		r.shares[denied]++
	case seen.Changed:
		r.shares[changed]++
	default:
		r.shares[unchanged]++
	}
}

// addRequests counts requests whose outcomes are not classified.
func (r *Report) addRequests(count int) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.requests += count
}

// found records a difference, and returns the number of differences.
func (r *Report) found(difference *Found) int {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.differences = append(r.differences, difference)
	return len(r.differences)
}

func (r *Report) summary() string {
	r.lock.Lock()
	defer r.lock.Unlock()
	var text strings.Builder
	fmt.Fprintf(&text, "%d requests, %.0f requests/s:", r.requests, float64(r.requests)/time.Since(r.start).Seconds())
	for _, s := range r.kinds {
		fmt.Fprintf(&text, " %s %.1f %%,", s, 100*float64(r.shares[s])/float64(max(r.requests, 1)))
	}
	if r.mutations > 0 {
		fmt.Fprintf(&text, " %.1f %% of %d successful mutations fall back %v,", 100*r.fallbackShare(), r.mutations, r.fallbacks)
	}
	for _, service := range harness.Services {
		if r.calls[service] > 0 {
			fmt.Fprintf(&text, " %d calls of the %s (%d fail),", r.calls[service], service, r.failedCalls[service])
		}
	}
	fmt.Fprintf(&text, " %d differences", len(r.differences))
	return text.String()
}

// maxFallbackShare is the share of successful mutations that may fall back, in a run with at least minMutations. Comparing a
// fallback with upstream tests little.
const maxFallbackShare, minMutations = 0.05, 10_000

func (r *Report) fallbackShare() float64 {
	total := 0
	for _, count := range r.fallbacks {
		total += count
	}
	return float64(total) / float64(max(r.mutations, 1))
}

// Print writes the report.
func (r *Report) Print(out io.Writer) {
	for _, found := range r.differences {
		fmt.Fprintf(out, "cluster %d differs in %s at request %d\n%s\n", found.Cluster, found.Difference.What, found.Difference.Step, found.Difference.Text)
		if found.Path != "" {
			fmt.Fprintf(out, "saved as %s\n", found.Path)
		}
	}
	fmt.Fprintln(out, r.summary())
}

// Err returns an error if there are differences, or if the clusters test too little.
func (r *Report) Err() error {
	if n := len(r.differences); n > 0 {
		return fmt.Errorf("%d clusters differ", n)
	}
	if r.mutations >= minMutations && r.fallbackShare() >= maxFallbackShare {
		return fmt.Errorf("%.1f %% of the successful mutations fall back, want less than %.0f %%", 100*r.fallbackShare(), 100*maxFallbackShare)
	}
	total := 0
	for _, count := range r.shares {
		total += count
	}
	for _, service := range r.outages {
		if total >= minRequestsForOutages && r.failedCalls[service] == 0 {
			return fmt.Errorf("the clusters test too little: no call of the %s has failed in %d requests", service, total)
		}
	}
	for _, s := range r.kinds {
		if float64(r.shares[s]) < r.minShare*float64(total) {
			return fmt.Errorf("the clusters test too little: only %d of %d requests have the outcome %q", r.shares[s], total, s)
		}
	}
	return nil
}
