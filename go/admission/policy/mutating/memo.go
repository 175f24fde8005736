package mutating

import (
	"bytes"
	"slices"

	"github.com/celgate/celgate/go/internal/wire"
)

// memo is the last outcome with mutations of a plan, and the record that led to it. Requests share it, so it never changes.
//
// Many policies set fixed values in all objects that their selectors match. Requests in a row then have the same record. In
// a server, the core's code has left the processor's cache between two requests, so even a short call is worth saving.
type memo struct {
	record  []byte
	outcome outcome
}

// maxMemoBytes bounds the record and report of a memo together.
const maxMemoBytes = 32 << 10

// canRepeat reports whether a plan reads only labels and the namespace. Other records seldom repeat, params are not in
// the record, and a pass that reads objects may have to rewind the core.
func canRepeat(plan *plan) bool {
	return !plan.Needs.Object && !plan.Needs.OldObject && !plan.Needs.Request && len(plan.Params) == 0
}

// recall returns the outcome for the record of the pass, nil if the core must evaluate it. A request that has ended can
// have another outcome, as its comprehensions are interrupted.
func (p *pass) recall() *outcome {
	last, ok := p.plan.Memo.Load().(*memo)
	if !ok || !bytes.Equal(last.record, p.record.Bytes()) || p.ctx.Err() != nil {
		return nil
	}
	return &last.outcome
}

// remember keeps the first outcome of a pass if it follows from the record alone.
func (p *pass) remember() {
	if !canRepeat(p.plan) || p.work.Asked || p.ctx.Err() != nil {
		return
	}
	record := p.record.Bytes()
	isMutation := func(step wire.Entry) bool { return step.Kind == wire.EntryMutation }
	if len(record)+len(p.report) <= maxMemoBytes && slices.ContainsFunc(p.outcome.steps, isMutation) {
		p.plan.Memo.Store(&memo{record: bytes.Clone(record), outcome: p.outcome.clone()})
	}
}
