package mutating

import (
	"bytes"
	"time"

	"github.com/celgate/celgate/go/internal/wire"
)

// evaluation is how far a pass has come in what the core has evaluated.
//
// The core first evaluates all policies with the object of the request. That result holds until a mutation changes what
// policies read. From there on the core evaluates one mutation at a time.
type evaluation struct {
	// record is what the core has evaluated last, and report its answer.
	record *wire.Encoder
	report []byte
	// outcome is the report in parts, or that of a memo.
	outcome *outcome
	// elapsed is the time that the core took for each policy.
	elapsed time.Duration
	// taken is the number of the report's steps that the pass has taken, and mutations that of the mutations among them.
	taken, mutations int
	// stale says that the object may have changed since the record was written.
	stale bool
	// rewound says that the report ends with its first mutation.
	rewound bool
}

// coreError is a failure of the core after an object has been changed.
type coreError struct{ error }

// encode writes a record with the object as it is now.
func (p *pass) encode() *wire.Encoder {
	record := p.plan.Encoder()
	if canRepeat(p.plan) {
		record.SortLabels()
	}
	p.plan.EncodeChanged(record, &p.evaluator.Namespaces, p.objects.attributes, p.objects.interfaces, p.objects.current)
	return record
}

// evaluate has the core evaluate the record.
func (p *pass) evaluate() error {
	start := time.Now()
	report, evaluations, err := p.evaluator.Evaluate(p.ctx, &p.work.Work.Work, &p.plan.Plan, p.objects.attributes, p.record.Bytes(), p.work)
	p.report, p.elapsed = report, time.Since(start)/time.Duration(max(evaluations, 1))
	return err
}

// next returns the next step for the object as it is now, nil after the last. The step is valid until the next call.
func (p *pass) next() (*wire.Entry, error) {
	outcome := p.outcome
	hasMore := p.taken < len(outcome.steps)
	hasStopped := p.rewound && p.mutations > 0
	if hasMore || hasStopped {
		if differs := p.updateRecord(); differs || hasStopped {
			if err := p.rewind(); err != nil {
				return nil, &coreError{err}
			}
		}
	}
	if p.taken == len(outcome.steps) {
		return nil, nil
	}
	step := &outcome.steps[p.taken]
	p.taken++
	if step.Kind == wire.EntryMutation {
		p.mutations++
	}
	return step, nil
}

// updateRecord writes a stale record again, and reports whether policies would read something else than before.
func (p *pass) updateRecord() bool {
	if !p.stale || !p.plan.Needs.Object && !p.plan.Needs.OldObject {
		return false
	}
	before := p.record
	p.record, p.stale = p.encode(), false
	defer before.Put()
	return !bytes.Equal(before.Bytes(), p.record.Bytes())
}

// rewind has the core continue after the mutation that was taken last.
func (p *pass) rewind() error {
	if err := p.work.Scratch.Rewind(p.mutations - 1); err != nil {
		return err
	}
	p.taken, p.mutations, p.rewound = 0, 0, true
	if err := p.evaluate(); err != nil {
		return err
	}
	return p.outcome.readNext(p.report, p.plan)
}
