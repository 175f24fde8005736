package policies

import (
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/celgate/celgate/go/internal/trace"
	"github.com/celgate/celgate/go/internal/wire"
)

// NewEvaluation returns the evaluation that an entry of a trace begins. The entry's kind is EntryEvaluation, EntrySkipped
// or EntryConfigurationError, and its hook and binding exist.
func (p *Plan[P, B]) NewEvaluation(w *Work, entry *wire.Entry) (e *trace.Evaluation, err error) {
	e = &trace.Evaluation{Policy: p.Policies[entry.Hook].GetName()}
	if entry.Binding != wire.NoBinding {
		e.Binding = p.BindingNames[entry.Binding]
	}
	switch {
	case entry.Kind == wire.EntryConfigurationError:
		e.State = trace.Misconfigured
		e.Fail(entry.Text, trace.Deny)
	case entry.Kind == wire.EntrySkipped && entry.Text == "":
		e.State = trace.NoParams
	case entry.Kind == wire.EntrySkipped:
		e.State = trace.Misconfigured
		e.Fail(entry.Text, nil)
	case uint64(entry.Match) >= uint64(len(p.Matches)):
		err = fmt.Errorf("celgate: internal error: there is no match %d", entry.Match)
	default:
		e.Resource, e.Kind = p.Matches[entry.Match].Resource, p.Matches[entry.Match].Kind
		if entry.Excluded {
			e.State, e.FalseCondition = trace.Excluded, int(entry.Expression)
		}
		if entry.ParamName != "" {
			e.Param, err = p.Param(w, entry.Hook, types.NamespacedName{Namespace: entry.ParamNamespace, Name: entry.ParamName})
		}
	}
	return e, err
}
