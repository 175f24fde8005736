package upstream

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/matchconditions"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/client-go/kubernetes"

	"github.com/celgate/celgate/go/internal/reference"
	"github.com/celgate/celgate/go/internal/trace"
)

// Validating is the plugin for ValidatingAdmissionPolicies.
type Validating struct {
	*validating.Plugin
	*source[*validating.Policy, *validating.PolicyBinding, validating.Validator]
}

// NewValidating returns the plugin, which must be initialized as upstream's.
func NewValidating() *Validating {
	policies := &source[*validating.Policy, *validating.PolicyBinding, validating.Validator]{compile: func(policy *validating.Policy) validating.Validator {
		return reference.CompileObserved(policy, func(m matchconditions.Matcher) matchconditions.Matcher { return keepingMatcher{m} })
	}}
	plugin := generic.NewPlugin(admission.NewHandler(admission.Connect, admission.Create, admission.Delete, admission.Update), policies.initialize,
		func(authz authorizer.UnconditionalAuthorizer, m *matching.Matcher, _ kubernetes.Interface) generic.Dispatcher[validating.PolicyHook] {
			matcher := generic.NewPolicyMatcher(m)
			return &tracer[*validating.Policy, *validating.PolicyBinding, validating.Validator]{
				Dispatcher: validating.NewDispatcher(authz, matcher), matcher: matcher,
				policyAccessor: validating.NewValidatingAdmissionPolicyAccessor, bindingAccessor: validating.NewValidatingAdmissionPolicyBindingAccessor,
				observe: func(hook *validating.PolicyHook, next func() *trace.Evaluation) validating.Validator {
					return &validator{Validator: hook.Evaluator, policy: hook.Policy, bindings: hook.Bindings, next: next}
				},
			}
		})
	plugin.SetEnabled(true)
	return &Validating{&validating.Plugin{Plugin: plugin}, policies}
}

// keepingMatcher saves its result in the context, because a validator's result does not distinguish an excluded request
// from a policy without validations.
type keepingMatcher struct{ matchconditions.Matcher }

type matchResultKey struct{}

// Match implements matchconditions.Matcher.
func (m keepingMatcher) Match(
	ctx context.Context, a *admission.VersionedAttributes, param runtime.Object, authz authorizer.UnconditionalAuthorizer,
) matchconditions.MatchResult {
	result := m.Matcher.Match(ctx, a, param, authz)
	if kept, ok := ctx.Value(matchResultKey{}).(*matchconditions.MatchResult); ok {
		*kept = result
	}
	return result
}

// validator records the results of a policy.
type validator struct {
	validating.Validator
	policy   *validating.Policy
	bindings []*validating.PolicyBinding
	next     func() *trace.Evaluation
}

// Validate implements validating.Validator.
func (v *validator) Validate(ctx context.Context, resource schema.GroupVersionResource, a *admission.VersionedAttributes, param runtime.Object,
	namespace *corev1.Namespace, budget int64, authz authorizer.UnconditionalAuthorizer,
) validating.ValidateResult {
	e := v.next()
	conditions := &matchconditions.MatchResult{Matches: true}
	result := v.Validator.Validate(context.WithValue(ctx, matchResultKey{}, conditions), resource, a, param, namespace, budget, authz)
	recordConditions(e, *conditions, v.policy.Spec.MatchConditions)
	binding := v.bindings[slices.IndexFunc(v.bindings, func(b *validating.PolicyBinding) bool { return b.Name == e.Binding })]
	for i, decision := range result.Decisions {
		failure := trace.Failure{Index: i, Message: decision.Message, IsError: decision.Evaluation == validating.EvalError}
		if decision.Action == validating.ActionDeny {
			failure.Actions = binding.Spec.ValidationActions
		}
		if decision.Evaluation != validating.EvalAdmit {
			e.AddDecision(failure)
		}
	}
	for _, annotation := range result.AuditAnnotations {
		switch annotation.Action {
		case validating.AuditAnnotationActionPublish:
			e.Annotations = append(e.Annotations, trace.Annotation{Key: annotation.Key, Value: annotation.Value})
		case validating.AuditAnnotationActionError:
			e.FailAnnotation(annotation.Error)
		}
	}
	return result
}
