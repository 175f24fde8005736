// Package explain explains policy decisions. What matched, failed and changed comes from the request's trace. The
// package adds why a policy does not match, and the values of subexpressions, which cel-go evaluates.
package explain

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/taint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/evaluator"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// Explanation has the policies of a request in the order in which they are evaluated.
type Explanation struct {
	Mutating []*Policy `json:"mutatingPolicies,omitempty"`
	Policies []*Policy `json:"policies"`
}

// Policy is the explanation of a policy.
type Policy struct {
	Name string `json:"name"`
	// Unmatched is why the policy does not apply, or "".
	Unmatched string `json:"unmatched,omitempty"`
	// NotReached is true if the request ended before the policy was evaluated.
	NotReached bool `json:"notReached,omitempty"`
	// Error is why the policy cannot be used.
	Error    string     `json:"error,omitempty"`
	Bindings []*Binding `json:"bindings,omitempty"`

	// violated is true if a failure has an effect, and uneventful if there is neither a failure nor a mutation.
	violated, uneventful bool
}

// Binding is the explanation of a binding.
type Binding struct {
	Name      string   `json:"name"`
	Unmatched string   `json:"unmatched,omitempty"`
	Error     string   `json:"error,omitempty"`
	Actions   []string `json:"actions,omitempty"`
	// Params has an evaluation for each param, or one if the policy has none.
	Params []*Evaluation `json:"evaluations,omitempty"`
}

// Evaluation has the values of a policy's expressions.
type Evaluation struct {
	// Param is the name of the param, or "".
	Param string `json:"param,omitempty"`
	// Conditions are the matchConditions up to the first false one. Excluded is true if there is one.
	Conditions []*Value `json:"matchConditions,omitempty"`
	Excluded   bool     `json:"excluded,omitempty"`
	// Errors belong to no single validation or mutation.
	Errors      []string `json:"errors,omitempty"`
	Validations []*Value `json:"validations,omitempty"`
	// Mutations are the mutations of a MutatingAdmissionPolicy, and Changes their result as a JSON patch. Pruned are
	// the fields that they add to a custom resource and that the server prunes.
	Mutations []*Value            `json:"mutations,omitempty"`
	Changes   []objectdiff.Change `json:"changes,omitempty"`
	Pruned    []objectdiff.Change `json:"pruned,omitempty"`
	// Notes name the mutations that fall back to upstream's implementation in a server with celgate.
	Notes []string `json:"notes,omitempty"`

	conditionsFailed bool
}

// Explainer explains the requests of a server.
type Explainer struct {
	// Only is the name of the one policy to explain, or "".
	Only string
	// Full requests all subexpressions of all expressions.
	Full bool

	server  *apiserver.Server
	matcher generic.PolicyMatcher
	// compilers caches the compiled variables of each policy. Compiling them dominates the run time.
	compilers map[runtime.Object]*evaluator.Compiler
}

// New returns an explainer for the requests of a server.
func New(server *apiserver.Server) *Explainer {
	matcher := matching.NewMatcher(server.Informers().Core().V1().Namespaces().Lister(), server.Client())
	return &Explainer{server: server, matcher: generic.NewPolicyMatcher(matcher), compilers: map[runtime.Object]*evaluator.Compiler{}}
}

// maxUneventful is the maximum number of matching policies for which subexpressions of passing validations are shown.
const maxUneventful = 3

// Explain explains a request. The explanation is empty if the request reached no policy.
func (e *Explainer) Explain(ctx context.Context, request *apiserver.Evaluated) (*Explanation, error) {
	explanation := &Explanation{}
	if request.Request == nil {
		return explanation, nil
	}
	defer e.server.Checkpoint()()
	if err := e.server.AssumeNamespace(request.Request.GetNamespace()); err != nil {
		return nil, fmt.Errorf("adding namespace %s: %w", request.Request.GetNamespace(), err)
	}
	policies := e.server.Policies()
	redactor, err := taint.New(request, policies)
	if err != nil {
		return nil, fmt.Errorf("finding the values of Secrets: %w", err)
	}
	evaluations := lists.Index(request.Trace.Evaluations, policies.Of)
	for _, policy := range policies.Policies {
		if e.Only != "" && policy.Name != e.Only {
			continue
		}
		p := &policyExplainer{Explainer: e, ctx: ctx, request: request, policy: policy, redactor: redactor}
		explained, err := p.explain(evaluations[policy], len(evaluations) > maxUneventful)
		if err != nil {
			return nil, fmt.Errorf("%s %s: %w", policy.Kind(), policy.Name, err)
		}
		if policy.Mutating {
			explanation.Mutating = append(explanation.Mutating, explained)
		} else {
			explanation.Policies = append(explanation.Policies, explained)
		}
	}
	return explanation, nil
}

// policyExplainer holds the state for explaining one policy.
type policyExplainer struct {
	*Explainer
	ctx      context.Context
	request  *apiserver.Evaluated
	policy   *policyset.Policy
	redactor *taint.Redactor
	// brief skips the evaluation of subexpressions.
	brief bool
}

func (p *policyExplainer) explain(evaluations []*trace.Evaluation, isOneOfMany bool) (*Policy, error) {
	explained := &Policy{Name: p.policy.Name}
	if len(evaluations) == 0 {
		explained.Unmatched, explained.NotReached = p.whyNoEvaluation()
		if explained.Unmatched != "" || explained.NotReached {
			return explained, nil
		}
	}
	explained.violated = slices.ContainsFunc(evaluations, func(e *trace.Evaluation) bool {
		return slices.ContainsFunc(e.Failures, func(f trace.Failure) bool { return len(f.Actions) > 0 })
	})
	explained.uneventful = isOneOfMany && !p.Full && p.Only == "" && !slices.ContainsFunc(evaluations, func(e *trace.Evaluation) bool {
		return len(e.Failures)+len(e.Mutations) > 0 || e.State == trace.ConditionsFailed
	})
	p.brief = explained.uneventful
	if len(evaluations) > 0 && evaluations[0].Binding == "" {
		explained.Error = failureText(&evaluations[0].Failures[0])
		return explained, nil
	}
	for _, binding := range p.policy.Bindings {
		own := lists.Filter(evaluations, func(e *trace.Evaluation) bool { return e.Binding == binding.Name })
		b, err := p.explainBinding(binding, own)
		if err != nil {
			return nil, err
		}
		explained.Bindings = append(explained.Bindings, b)
	}
	return explained, nil
}

// whyNoEvaluation returns why the policy itself does not match. If it does, the reason lies with its bindings.
func (p *policyExplainer) whyNoEvaluation() (unmatched string, notReached bool) {
	if p.policy.Mutating && p.request.Request.GetOperation() == admission.Delete {
		return "there is no object to change on DELETE", false
	}
	if reason := p.whyUnmatched(p.policy.Spec.MatchConstraints); reason != "" {
		return reason, false
	}
	if len(p.policy.Bindings) == 0 {
		return "it has no binding", false
	}
	denial, _ := p.request.Trace.Denial()
	if p.policy.Mutating {
		return "", denial.Failure != nil && denial.Fatal
	}
	return "", !p.request.Validated
}

func (p *policyExplainer) explainBinding(binding *policyset.Binding, evaluations []*trace.Evaluation) (*Binding, error) {
	explained := &Binding{Name: binding.Name}
	for _, action := range binding.Spec.ValidationActions {
		explained.Actions = append(explained.Actions, string(action))
	}
	switch {
	case len(evaluations) == 0:
		explained.Unmatched = cmp.Or(p.whyUnmatched(binding.Spec.MatchResources),
			"objectSelectors read the labels that the object has before any mutation")
		return explained, nil
	case evaluations[0].State == trace.NoParams:
		explained.Unmatched = "it has no params, and parameterNotFoundAction is Allow"
		return explained, nil
	case evaluations[0].State == trace.Misconfigured:
		explained.Error = failureText(&evaluations[0].Failures[0])
		return explained, nil
	}
	for _, evaluation := range evaluations {
		first := slices.IndexFunc(explained.Params, func(e *Evaluation) bool { return e.Param == evaluation.ParamName() })
		if evaluation.Reinvocation && len(evaluation.Failures) == 0 && first >= 0 && len(explained.Params[first].Mutations) > 0 {
			if err := p.addChanges(explained.Params[first], evaluation); err != nil {
				return nil, err
			}
		} else if !evaluation.Reinvocation || len(evaluation.Failures)+len(evaluation.Mutations) > 0 {
			e, err := p.explainEvaluation(evaluation)
			if err != nil {
				return nil, err
			}
			explained.Params = append(explained.Params, e)
		}
	}
	return explained, nil
}

// failureText returns the message of an error, with a suffix if failurePolicy ignores it.
func failureText(f *trace.Failure) string {
	// The expression is printed next to the error. Both engines report the two as one string.
	_, reason, found := strings.Cut(f.Message, "' resulted in error: ")
	if !found {
		reason = f.Message
	}
	if len(f.Actions) == 0 {
		return reason + ignored
	}
	return reason
}

const ignored = " (failurePolicy Ignore)"
