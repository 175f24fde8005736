package validating

import (
	"errors"

	"github.com/celgate/celgate/go/internal/policies"
	"github.com/celgate/celgate/go/internal/trace"
	"github.com/celgate/celgate/go/internal/wire"
)

// record adds an entry of the core's report to a trace. The entry's hook and binding exist.
func record(t *trace.Trace, p *plan, w *policies.Work, entry *wire.Entry) error {
	switch entry.Kind {
	case wire.EntryEvaluation, wire.EntrySkipped, wire.EntryConfigurationError:
		e, err := p.NewEvaluation(w, entry)
		t.Evaluations = append(t.Evaluations, e)
		return err
	}
	if len(t.Evaluations) == 0 {
		return errors.New("celgate: internal error: a trace has a result without an evaluation")
	}
	e := t.Evaluations[len(t.Evaluations)-1]
	switch entry.Kind {
	case wire.EntryCosts:
		e.Costs = entry.Costs()
	case wire.EntryMatchConditions:
		if !entry.Excluded {
			e.State = trace.ConditionsFailed
		}
	case wire.EntryDecision:
		failure := trace.Failure{Index: int(entry.Expression), Message: entry.Text, IsError: entry.Failed}
		if entry.Deny {
			failure.Actions = p.Bindings[entry.Binding].Spec.ValidationActions
		}
		e.AddDecision(failure)
	case wire.EntryAnnotation:
		e.Annotations = append(e.Annotations, trace.Annotation{Key: entry.Key, Value: entry.Text})
	case wire.EntryAnnotationError:
		e.FailAnnotation(entry.Text)
	}
	return nil
}
