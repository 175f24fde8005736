package mutating

import (
	"errors"
	"fmt"
	"slices"

	"github.com/celgate/celgate/go/internal/serverversion"
	"github.com/celgate/celgate/go/internal/wire"
)

// parsedReport is a report from the core, with its entries grouped by kind. Its slices are reused.
type parsedReport struct {
	// steps are the mutations and the unsatisfied match conditions, in upstream's order. The Text of a match condition entry is
	// its error under failurePolicy Fail. When tracing, the start of each evaluation and its costs are also steps.
	steps []wire.Entry
	// misconfigured are the unusable policies and bindings under failurePolicy Fail. When tracing, it includes skipped ones.
	misconfigured []wire.Entry
	// namespaceMissing is true if the lookup of the request's namespace failed.
	namespaceMissing bool
	// hasStopped is true if the request may have more steps. The steps then end with a mutation.
	hasStopped bool
}

var errReport = errors.New("celgate: internal error: the report does not fit the policies")

func (r *parsedReport) reset() {
	clear(r.steps)
	*r = parsedReport{steps: r.steps[:0], misconfigured: r.misconfigured[:0]}
}

// read parses the first report of a pass.
func (r *parsedReport) read(report []byte, plan *plan) error {
	reader := wire.NewReport(report)
	var entry wire.Entry
	for reader.Next(&entry) {
		hasBinding := uint64(entry.Binding) < uint64(len(plan.Bindings))
		if uint64(entry.Hook) >= uint64(len(plan.Policies)) ||
			!hasBinding && (entry.Binding != wire.NoBinding || entry.Kind != wire.EntryConfigurationError && entry.Kind != wire.EntrySkipped) {
			return errReport
		}
		if err := r.add(&entry, plan); err != nil {
			return err
		}
	}
	return reader.Err()
}

// readNext replaces the steps with those of a later report. Matching does not depend on mutations, so the first report already
// contained all matching errors.
func (r *parsedReport) readNext(report []byte, plan *plan) error {
	clear(r.steps)
	r.steps, r.hasStopped = r.steps[:0], false
	known := r.misconfigured
	if err := r.read(report, plan); err != nil {
		return err
	}
	isNew := func(entry wire.Entry) bool { return !slices.Contains(known, entry) }
	if r.namespaceMissing || slices.ContainsFunc(r.misconfigured[len(known):], isNew) {
		return errReport
	}
	r.misconfigured = known
	r.hasStopped = r.hasStopped || !plan.Lazy && slices.ContainsFunc(r.steps, isMutation)
	return nil
}

func isMutation(entry wire.Entry) bool { return entry.Kind == wire.EntryMutation }

// stop removes the steps after the last mutation, because the next report repeats them.
func (r *parsedReport) stop() error {
	for last, step := range slices.Backward(r.steps) {
		if isMutation(step) {
			r.steps, r.hasStopped = slices.Delete(r.steps, last+1, len(r.steps)), true
			return nil
		}
	}
	return errReport
}

func (r *parsedReport) add(entry *wire.Entry, plan *plan) error {
	switch entry.Kind {
	case wire.EntryConfigurationError, wire.EntrySkipped:
		r.misconfigured = append(r.misconfigured, *entry)
	case wire.EntryNamespaceError:
		r.namespaceMissing = true
	case wire.EntryStopped:
		return r.stop()
	case wire.EntryMatchConditions, wire.EntryEvaluation, wire.EntryCosts:
		r.steps = append(r.steps, *entry)
	case wire.EntryDecision:
		if len(r.steps) == 0 {
			return errReport
		}
		last := &r.steps[len(r.steps)-1]
		if last.Kind != wire.EntryMatchConditions || last.Hook != entry.Hook || last.Binding != entry.Binding {
			return errReport
		}
		last.Text = entry.Text
	case wire.EntryMutation:
		if uint64(entry.Match) >= uint64(len(plan.Matches)) || uint64(entry.Mutation) >= uint64(len(evaluatorOf(plan, entry).patches)) {
			return errReport
		}
		entry.Plain = entry.Plain || !serverversion.HasTypedValues()
		r.steps = append(r.steps, *entry)
	default:
		return fmt.Errorf("%w: an entry of kind %d", errReport, entry.Kind)
	}
	return nil
}
