package upstream

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/matchconditions"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/client-go/kubernetes"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/ordered"
	"github.com/celgate/celgate/go/internal/trace"
)

// Mutating is the plugin for MutatingAdmissionPolicies.
type Mutating struct {
	*mutating.Plugin
	*source[*mutating.Policy, *mutating.PolicyBinding, mutating.PolicyEvaluator]
}

// NewMutating returns the plugin, which must be initialized as upstream's.
func NewMutating() *Mutating {
	policies := &source[*mutating.Policy, *mutating.PolicyBinding, mutating.PolicyEvaluator]{compile: ordered.Compile, isFirst: ordered.IsFirst}
	plugin := generic.NewPlugin(admission.NewHandler(admission.Create, admission.Update, admission.Connect), policies.initialize,
		func(authz authorizer.UnconditionalAuthorizer, m *matching.Matcher, client kubernetes.Interface) generic.Dispatcher[mutating.PolicyHook] {
			return &tracer[*mutating.Policy, *mutating.PolicyBinding, mutating.PolicyEvaluator]{
				Dispatcher: mutating.NewDispatcher(authz, m, patch.NewTypeConverterManager(nil, client.Discovery().OpenAPIV3())),
				mutating:   true, matcher: generic.NewPolicyMatcher(m), observe: observeMutations,
				policyAccessor: mutating.NewMutatingAdmissionPolicyAccessor, bindingAccessor: mutating.NewMutatingAdmissionPolicyBindingAccessor,
			}
		})
	return &Mutating{&mutating.Plugin{Plugin: plugin}, policies}
}

func observeMutations(hook *mutating.PolicyHook, next func() *trace.Evaluation) mutating.PolicyEvaluator {
	evaluator := hook.Evaluator
	current := &invocation{conditions: evaluator.Matcher, policy: hook.Policy, next: next}
	evaluator.Matcher = current
	evaluator.Mutators = lists.Map(evaluator.Mutators, func(p patch.Patcher) patch.Patcher { return patcher{p, current} })
	return evaluator
}

// invocation is the matcher of a policy, which the dispatcher calls at the beginning of each evaluation.
type invocation struct {
	// conditions is nil if the policy has none.
	conditions matchconditions.Matcher
	policy     *mutating.Policy
	next       func() *trace.Evaluation
	evaluation *trace.Evaluation
}

// Match implements matchconditions.Matcher.
func (i *invocation) Match(
	ctx context.Context, a *admission.VersionedAttributes, param runtime.Object, authz authorizer.UnconditionalAuthorizer,
) matchconditions.MatchResult {
	i.evaluation = i.next()
	if object := a.VersionedObject.Object(); object != nil {
		i.evaluation.Object = object.DeepCopyObject()
	}
	if i.conditions == nil {
		return matchconditions.MatchResult{Matches: true}
	}
	result := i.conditions.Match(ctx, a, param, authz)
	recordConditions(i.evaluation, result, i.policy.Spec.MatchConditions)
	if result.Error != nil {
		i.evaluation.Fail(result.Error.Error(), trace.Deny)
	}
	return result
}

// patcher records one mutation.
type patcher struct {
	patch.Patcher
	*invocation
}

// Patch implements patch.Patcher.
func (p patcher) Patch(ctx context.Context, r patch.Request, budget int64) (runtime.Object, error) {
	before := r.VersionedAttributes.VersionedObject.Object()
	//lint:ignore SA1019 upstream's match conditions set it
	mutation := trace.Mutation{Before: before.DeepCopyObject(), Plain: !r.VersionedAttributes.VersionedObject.UseSchemalessTypeRef}
	result, err := p.Patcher.Patch(ctx, r, budget)
	failure := err
	if err == nil {
		// The dispatcher takes the same steps with the result, and can fail in them.
		mutation.After = result.DeepCopyObject()
		if _, custom := before.(runtime.Unstructured); !custom {
			mutation.After, failure = r.ObjectInterfaces.GetObjectConvertor().ConvertToVersion(mutation.After, r.VersionedAttributes.GetKind().GroupVersion())
		}
	}
	if failure == nil {
		r.ObjectInterfaces.GetObjectDefaulter().Default(mutation.After)
	}
	p.evaluation.AddMutation(mutation, failure, p.policy.Spec.FailurePolicy)
	return result, err
}
