package mutating

import (
	"slices"
	"time"

	"github.com/celgate/celgate/go/internal/wire"
)

// evaluation tracks a pass's position in the core's report.
//
// A report is valid until a mutation changes something that policies read. The core then continues after that mutation, with the
// changed object. It also stops by itself where it expects such a change.
type evaluation struct {
	// report is the core's most recent output.
	report []byte
	parsed *parsedReport
	// elapsed is the core's evaluation time per policy.
	elapsed time.Duration
	// spent is the time of all evaluations and mutations so far.
	spent time.Duration
	// consumed counts the report's steps that the pass has consumed, and mutations counts the mutations among them.
	consumed, mutations int
	// stale is true if the object may have changed since the record was encoded.
	stale bool
}

// coreError is a failure of the core after an object has been changed.
type coreError struct{ error }

// encode encodes a record with the current state of the object, and reports whether it differs from the previous one.
func (p *pass) encode() bool {
	return p.objects.Encode(&p.plan.Plan, &p.evaluator.Namespaces, p.objects.views)
}

// evaluate passes the record to the core.
func (p *pass) evaluate() error {
	start := time.Now()
	report, evaluations, err := p.evaluator.Evaluate(p.ctx, &p.work.Work, &p.plan.Plan, &p.objects.Request, p.work)
	elapsed := time.Since(start)
	p.report, p.elapsed = report, elapsed/time.Duration(max(evaluations, 1))
	p.spent += elapsed
	return err
}

// next returns the next step for the current object, or nil after the last. The step is valid until the next call.
func (p *pass) next() (*wire.Entry, error) {
	parsed := p.parsed
	hasMore := p.consumed < len(parsed.steps)
	hasStopped := !hasMore && parsed.hasStopped
	if hasStopped || hasMore && !p.isIndependent(&parsed.steps[p.consumed]) {
		if differs := p.updateRecord(); differs || hasStopped {
			if err := p.rewind(); err != nil {
				return nil, &coreError{err}
			}
		}
	}
	if p.consumed == len(parsed.steps) {
		return nil, nil
	}
	step := &parsed.steps[p.consumed]
	p.consumed++
	if step.Kind == wire.EntryMutation {
		p.mutations++
	}
	return step, nil
}

// isIndependent reports whether a step is valid whatever the object is.
func (p *pass) isIndependent(step *wire.Entry) bool {
	_, found := slices.BinarySearch(p.plan.Independent, step.Hook)
	return found
}

// updateRecord re-encodes a stale record and reports whether anything that policies read has changed. The plain
// mode assumes that it has.
func (p *pass) updateRecord() bool {
	if !p.stale || !p.plan.Needs.Object && !p.plan.Needs.OldObject {
		return false
	}
	p.stale = false
	var differs bool
	// The time belongs to the policy that has changed the object.
	p.work.Measure(p.parsed.steps[p.consumed-1].Hook, func() { differs = p.encode() })
	return p.plan.PlainMode || differs
}

// rewind makes the core resume after the last consumed mutation.
func (p *pass) rewind() error {
	if err := p.work.Scratch.Rewind(p.mutations - 1); err != nil {
		return err
	}
	p.consumed, p.mutations = 0, 0
	if err := p.evaluate(); err != nil {
		return err
	}
	return p.parsed.readNext(p.report, p.plan)
}
