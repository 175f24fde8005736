package dispatch

import (
	"context"
	"errors"
	"fmt"
	"time"

	admissionauthorizer "k8s.io/apiserver/pkg/admission/plugin/authorizer"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/timezone"
	"github.com/celgate/celgate/go/internal/wire"
)

// maxRounds bounds the calls that evaluate one request. Each call answers questions or spends a step budget, and
// expressions have cost limits, so only a bug can reach it.
const maxRounds = 100_000

// Evaluator has the core evaluate requests, and answers the core's questions.
type Evaluator struct {
	Authorizer authorizer.UnconditionalAuthorizer
	Namespaces Namespaces
}

// ParamAnswerer answers the core's questions for params, of the kinds AskParam and AskParamSync.
type ParamAnswerer interface {
	AnswerParam(q *Question) error
}

// Evaluate evaluates an encoded request by a plan. It returns the core's report, which is valid until the work's next use,
// and how many policies or webhooks were evaluated. The report's incidents are added to the work. The error is a failure of
// the core, not of the request. params may be nil if the plan has none.
func (v *Evaluator) Evaluate(
	ctx context.Context, w *Work, plan *Plan, r *Request, params ParamAnswerer,
) (report []byte, evaluations uint64, err error) {
	ended := false
	for range maxRounds {
		if !ended && ctx.Err() != nil {
			// Upstream keeps evaluating, too. Long comprehensions then fail as interrupted.
			ended = true
			w.Answers.End(context.Cause(ctx))
		}
		out, status := plan.Evaluate(w.Scratch, r.record.Bytes(), w.Params, w.Answers.Bytes())
		evaluations += w.Scratch.Evaluations()
		w.Answers.Reset()
		switch status {
		case cabi.OK:
			w.takeLaps()
			w.Incidents, report = wire.CutIncidents(w.Incidents, out)
			return report, evaluations, nil
		case cabi.NeedsInput:
			if err := v.answer(ctx, w, plan, r, params, out); err != nil {
				return nil, 0, err
			}
		case cabi.Yield:
		case cabi.Invalid:
			return nil, 0, fmt.Errorf("celgate: internal error: %s: %s", status, out)
		default:
			return nil, 0, fmt.Errorf("celgate: internal error: %s", status)
		}
	}
	return nil, 0, errors.New("celgate: internal error: evaluation does not end")
}

// AuthorizerOf returns the authorizer that remembers the checks of a request.
func (v *Evaluator) AuthorizerOf(w *Work) authorizer.UnconditionalAuthorizer {
	if w.authorizer == nil {
		w.authorizer = admissionauthorizer.NewCachingAuthorizer(v.Authorizer)
	}
	return w.authorizer
}

// answer answers all questions of one call into w.Answers.
func (v *Evaluator) answer(ctx context.Context, w *Work, plan *Plan, r *Request, params ParamAnswerer, data []byte) error {
	a := r.Attributes
	start := time.Now()
	defer func() { w.profile.waited += time.Since(start) }()
	questions, err := parseQuestions(data)
	if err != nil {
		return err
	}
	for i := range questions {
		q := &questions[i]
		switch {
		case q.Kind == askAuthorize:
			data, err := q.Check.Answer(v.AuthorizerOf(w), a.GetUserInfo())
			if err != nil {
				return fmt.Errorf("celgate: internal error: authorization: %w", err)
			}
			w.Answers.Add(q.ID, wire.Answered, data)
		case q.Kind == askNamespace:
			w.NamespaceError = v.Namespaces.answer(ctx, &w.Answers, q.ID, a)
		case q.Kind == askConvert && uint64(q.Version) < uint64(len(plan.versions)):
			v.convert(w, plan, r, q)
		case q.Kind == timezone.Kind:
			timezone.Answer(&w.Answers, q.ID, q.Name, q.Seconds)
		case params != nil && (q.Kind == AskParam || q.Kind == AskParamSync):
			if err := params.AnswerParam(q); err != nil {
				return err
			}
		default:
			return fmt.Errorf("celgate: internal error: unknown question %q", q.Kind)
		}
	}
	return nil
}

// convert converts the objects to the version that the core asks for, and adds them to the record.
func (v *Evaluator) convert(w *Work, plan *Plan, r *Request, q *Question) {
	if _, w.ConversionError = r.VersionedAttribute(plan.versions[q.Version].kind); w.ConversionError != nil {
		w.Answers.Add(q.ID, wire.Failed, []byte(conversionFailure(w.ConversionError)))
		return
	}
	// The core asks for all conversions in its first report, before any policy has changed the object.
	r.Encode(plan, &v.Namespaces, nil)
	w.Answers.Add(q.ID, wire.Answered, nil)
}
