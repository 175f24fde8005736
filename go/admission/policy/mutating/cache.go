package mutating

import (
	"bytes"
	"slices"

	"github.com/celgate/celgate/go/internal/wire"
)

// cachedReport is a plan's most recent report that contained mutations, with the record that produced it. It is shared between
// requests and immutable.
//
// Many policies set fixed values on every object that their selectors match, so consecutive requests have the same record. In a
// server the core's code is evicted from the CPU cache between requests, so even a short call is worth avoiding.
type cachedReport struct {
	record []byte
	parsed parsedReport
}

// maxCachedBytes limits the combined size of a cached record and report.
const maxCachedBytes = 32 << 10

// isCacheable reports whether a plan reads only labels and the namespace. Other records rarely repeat, params are not part of
// the record, and a pass that reads objects may have to rewind the core.
func isCacheable(plan *plan) bool {
	return !plan.Needs.Object && !plan.Needs.OldObject && !plan.Needs.Request && len(plan.Params) == 0
}

// loadCached returns the cached report for the pass's record, or nil if the core must evaluate it. Canceled requests bypass the
// cache: their comprehensions are interrupted, so the result may differ.
func (p *pass) loadCached() *parsedReport {
	last, ok := p.plan.Memo.Load().(*cachedReport)
	if !ok || !bytes.Equal(last.record, p.record.Bytes()) || p.ctx.Err() != nil {
		return nil
	}
	return &last.parsed
}

// storeCached caches the first report of a pass if it depends only on the record.
func (p *pass) storeCached() {
	if !isCacheable(p.plan) || p.work.Asked || p.ctx.Err() != nil {
		return
	}
	record := p.record.Bytes()
	isMutation := func(step wire.Entry) bool { return step.Kind == wire.EntryMutation }
	if len(record)+len(p.report) <= maxCachedBytes && slices.ContainsFunc(p.parsed.steps, isMutation) {
		p.plan.Memo.Store(&cachedReport{record: bytes.Clone(record), parsed: p.parsed.clone()})
	}
}
