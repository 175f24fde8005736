package mutating

import (
	"errors"
	"fmt"
	"slices"

	"github.com/celgate/celgate/go/internal/wire"
)

// outcome is a report in parts. Its memory is reused.
type outcome struct {
	// steps are mutations, and match conditions that do not hold, in upstream's order. The text of such conditions is their
	// error under failurePolicy Fail. In a trace, the beginning of each evaluation is a step, too.
	steps []wire.Entry
	// misconfigured are policies and bindings that cannot be used, under failurePolicy Fail. A trace also has the skipped ones.
	misconfigured []wire.Entry
	// lacksNamespace says that the request's namespace could not be looked up.
	lacksNamespace bool
}

var errReport = errors.New("celgate: internal error: the report does not fit the policies")

func (o *outcome) reset() {
	clear(o.steps)
	*o = outcome{steps: o.steps[:0], misconfigured: o.misconfigured[:0]}
}

func (o *outcome) clone() outcome {
	return outcome{steps: slices.Clone(o.steps), misconfigured: slices.Clone(o.misconfigured), lacksNamespace: o.lacksNamespace}
}

// read takes the first report of a pass apart.
func (o *outcome) read(report []byte, plan *plan) error {
	reader := wire.NewReport(report)
	var entry wire.Entry
	for reader.Next(&entry) {
		hasBinding := uint64(entry.Binding) < uint64(len(plan.Bindings))
		if uint64(entry.Hook) >= uint64(len(plan.Policies)) || !hasBinding && (entry.Binding != wire.NoBinding || entry.Kind != wire.EntryConfigurationError && entry.Kind != wire.EntrySkipped) {
			return errReport
		}
		if err := o.add(&entry, plan); err != nil {
			return err
		}
	}
	return reader.Err()
}

// readNext replaces the steps by those of a later report. What a policy matches does not depend on changes, so the first
// report has had all errors of matching.
func (o *outcome) readNext(report []byte, plan *plan) error {
	clear(o.steps)
	o.steps = o.steps[:0]
	known := o.misconfigured
	if err := o.read(report, plan); err != nil {
		return err
	}
	isNew := func(entry wire.Entry) bool { return !slices.Contains(known, entry) }
	if o.lacksNamespace || slices.ContainsFunc(o.misconfigured[len(known):], isNew) {
		return errReport
	}
	o.misconfigured = known
	return nil
}

func (o *outcome) add(entry *wire.Entry, plan *plan) error {
	switch entry.Kind {
	case wire.EntryConfigurationError, wire.EntrySkipped:
		o.misconfigured = append(o.misconfigured, *entry)
	case wire.EntryNamespaceError:
		o.lacksNamespace = true
	case wire.EntryMatchConditions, wire.EntryEvaluation:
		o.steps = append(o.steps, *entry)
	case wire.EntryDecision:
		if len(o.steps) == 0 {
			return errReport
		}
		last := &o.steps[len(o.steps)-1]
		if last.Kind != wire.EntryMatchConditions || last.Hook != entry.Hook || last.Binding != entry.Binding {
			return errReport
		}
		last.Text = entry.Text
	case wire.EntryMutation:
		if uint64(entry.Match) >= uint64(len(plan.Matches)) || uint64(entry.Mutation) >= uint64(len(evaluatorOf(plan, entry).patches)) {
			return errReport
		}
		o.steps = append(o.steps, *entry)
	default:
		return fmt.Errorf("%w: an entry of kind %d", errReport, entry.Kind)
	}
	return nil
}
