package verifying

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/internal/answer"
	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/processmetrics"
)

// patience is how long a comparison may take. After that it has failed.
const patience = 30 * time.Second

// maxReplays bounds the replays of a request that differs. Go iterates over a map with two entries in the rarer order one time in
// eight, so that this many replays miss it in two of a million cases.
const maxReplays = 100

// comparisons has celgate's engine decide requests after upstream's engine, and compares both answers.
type comparisons struct {
	results *results
	// free limits the comparisons that run at the same time. Requests beyond the limit are not compared.
	free chan struct{}
	// replaying keeps requests that really differ from taking more than one processor.
	replaying sync.Mutex
	// lastVerdictLog is the second in which a verdict that depends on the order was last logged. Each request can have one.
	lastVerdictLog atomic.Int64
}

func newComparisons(results *results) comparisons {
	results.register()
	dispatch.AdoptConditionMetrics()
	processmetrics.Register(processmetrics.Verify)
	return comparisons{results: results, free: make(chan struct{}, 4*runtime.GOMAXPROCS(0))}
}

// comparison is a request that upstream's engine has decided.
type comparison struct {
	// passes has one element for validations.
	passes     passes
	interfaces admission.ObjectInterfaces
	// theirs is upstream's answer in the last pass.
	theirs *observed
	// celgate is celgate's engine.
	celgate decide
	// mutates says that the objects are part of the answers.
	mutates bool
}

// request is a copy of the request in the last pass, as the API server may change its objects once it is answered.
func (c *comparison) request() admission.Attributes { return c.passes[len(c.passes)-1].request }

// policyNames returns the policies that match the request in the last pass.
func (c *comparison) policyNames() []string {
	return c.theirs.recording.policyNames(c.request(), c.interfaces)
}

// replay returns the last answer of upstream's engine with the recorded inputs in celgate's order.
func (c *comparison) replay(ctx context.Context) *observed {
	answers := c.repeat(ctx, func(r recording) decide { return r.replay })
	return answers[len(answers)-1]
}

// inSync reports whether both engines had the same inputs in all passes that celgate's has answered.
func (c *comparison) inSync(answers []*observed) bool {
	for i, ours := range answers {
		if pass := c.passes[i]; !pass.theirs.agreesWith(&ours.inputs, pass.request, c.interfaces) {
			return false
		}
	}
	return true
}

// reserve reports whether a request that upstream has decided is to be compared. If it is, start must follow.
func (c *comparisons) reserve(ctx context.Context) bool {
	if ctx.Err() == nil { // otherwise upstream may have been interrupted anywhere
		select {
		case c.free <- struct{}{}:
			return true
		default:
		}
	}
	c.results.count(skipped)
	return false
}

// start compares in another goroutine.
func (c *comparisons) start(ctx context.Context, next *comparison) {
	go func() {
		defer func() { <-c.free }()
		c.results.count(c.compare(context.WithoutCancel(ctx), next))
	}()
}

func (c *comparisons) compare(ctx context.Context, next *comparison) (result result) {
	defer func() {
		if reason := recover(); reason != nil {
			logFailure(next.request(), reason)
			result = failed
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	answers := next.repeat(ctx, func(recording) decide { return next.celgate })
	theirs, ours := next.theirs, answers[len(answers)-1]
	defer func() {
		if result != outOfSync { // the engines have done different work
			c.results.observe(theirs.elapsed, ours.elapsed)
		}
	}()
	if ctx.Err() != nil {
		logFailure(next.request(), ctx.Err())
		return failed
	}
	if isNotReady(ours.err) || isNotReady(theirs.err) {
		// Either may know its policies a moment before the other does.
		return notReady
	}
	if len(differencesOf(theirs, ours)) == 0 {
		if theirs.isUnmatched() {
			return unmatched
		}
		return same
	}
	if lacksSchema(ours.err) != lacksSchema(theirs.err) {
		return notReady
	}
	if !next.inSync(answers) {
		return outOfSync
	}
	inOrder, differences := c.differencesInOrder(ctx, next, ours)
	switch {
	case ctx.Err() != nil:
		return skipped
	case !next.inSync(answers): // the namespace may have changed meanwhile
		return outOfSync
	case len(differences) == 0:
		c.reportOrder(next, ours)
		return order
	}
	klog.ErrorS(nil, "celgate decides otherwise than upstream", next.describe(inOrder, ours, differences)...)
	return different
}

// reportOrder tells how celgate's answer differs from the one that the client got, as that is what a switch of engines would change.
func (c *comparisons) reportOrder(next *comparison, ours *observed) {
	theirs := next.theirs
	details := func() []any { return next.describe(theirs, ours, differencesOf(theirs, ours)) }
	if log := klog.V(2); log.Enabled() {
		log.InfoS("Upstream's answer depends on its random order", details()...)
	}
	if theirs.isAllowed() == ours.isAllowed() {
		return
	}
	c.results.countOrderVerdict(ours)
	if now := time.Now().Unix(); c.lastVerdictLog.Swap(now) != now {
		klog.ErrorS(nil, "celgate's order changes the verdict", details()...)
	}
}

// differencesInOrder returns upstream's answer in celgate's order, and those of its differences to celgate's answer whose fields do not
// vary from replay to replay.
func (c *comparisons) differencesInOrder(ctx context.Context, next *comparison, ours *observed) (theirs *observed, differences []answer.Difference) {
	theirs = next.replay(ctx)
	if differences = differencesOf(theirs, ours); len(differences) == 0 {
		return theirs, nil
	}
	c.replaying.Lock()
	defer c.replaying.Unlock()
	for i := 1; i < maxReplays && len(differences) > 0 && ctx.Err() == nil; i++ {
		again := next.replay(ctx)
		if theirs.isAllowed() != ours.isAllowed() && again.isAllowed() == ours.isAllowed() {
			// Objects and errors can be compared only between answers with the same verdict.
			theirs = again
			differences = differencesOf(theirs, ours)
			continue
		}
		differences = answer.Without(differences, differencesOf(theirs, again))
	}
	return theirs, differences
}

// Wait waits for all running comparisons. Requests that come meanwhile may not be compared.
func (c *comparisons) Wait() {
	for range cap(c.free) {
		c.free <- struct{}{}
	}
	for range cap(c.free) {
		<-c.free
	}
}
