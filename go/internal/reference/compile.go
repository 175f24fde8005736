// Package reference compiles policies for upstream's evaluators. It mirrors the unexported compilePolicy of upstream's plugins,
// so that their sources and dispatchers can be used on their own.
package reference

import (
	"fmt"

	v1 "k8s.io/api/admissionregistration/v1"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/matchconditions"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/apiserver/pkg/cel/environment"
)

// NewCompiler returns a compiler for one policy. It keeps the policy's variables.
func NewCompiler() (*plugincel.CompositedCompiler, error) {
	return plugincel.NewCompositedCompiler(environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()))
}

// CompileObserved compiles a ValidatingAdmissionPolicy, and wraps the matcher of its match conditions, if there are any.
func CompileObserved(policy *validating.Policy, observe func(matchconditions.Matcher) matchconditions.Matcher) validating.Validator {
	return CompileValidatingMatched(policy, func(name string, conditions Conditions) matchconditions.Matcher {
		if matcher := conditions.Matcher(name); matcher != nil {
			return observe(matcher)
		}
		return nil
	})
}

// CompileValidatingMatched compiles a ValidatingAdmissionPolicy with a matcher of the caller's.
func CompileValidatingMatched(policy *validating.Policy, newMatcher MatcherFactory) validating.Validator {
	compiler, err := NewCompiler()
	if err != nil {
		return validating.NewValidator(nil, nil, nil, nil, policy.Spec.FailurePolicy, err)
	}
	return compileValidating(compiler, policy, newMatcher)
}

// CompileValidatingWith compiles a ValidatingAdmissionPolicy with a compiler that has no variables yet.
func CompileValidatingWith(compiler *plugincel.CompositedCompiler, policy *validating.Policy) validating.Validator {
	return compileValidating(compiler, policy, upstreamMatcher)
}

func compileValidating(compiler *plugincel.CompositedCompiler, policy *validating.Policy, newMatcher MatcherFactory) validating.Validator {
	spec := &policy.Spec
	options := plugincel.OptionalVariableDeclarations{HasParams: spec.ParamKind != nil, HasAuthorizer: true}
	storeVariables(compiler, spec.Variables, options)
	matcher := newMatcher(policy.Name, compileConditions(compiler, spec.MatchConditions, options, spec.FailurePolicy))

	validations := make([]plugincel.ExpressionAccessor, len(spec.Validations))
	messages := make([]plugincel.ExpressionAccessor, len(spec.Validations))
	for i, v := range spec.Validations {
		validations[i] = &validating.ValidationCondition{Expression: v.Expression, Message: v.Message, Reason: v.Reason}
		if v.MessageExpression != "" {
			messages[i] = &validating.MessageExpressionCondition{MessageExpression: v.MessageExpression}
		}
	}
	annotations := make([]plugincel.ExpressionAccessor, len(spec.AuditAnnotations))
	for i, annotation := range spec.AuditAnnotations {
		annotations[i] = &validating.AuditAnnotationCondition{Key: annotation.Key, ValueExpression: annotation.ValueExpression}
	}
	withoutAuthorizer := plugincel.OptionalVariableDeclarations{HasParams: options.HasParams}
	return validating.NewValidator(
		compiler.CompileCondition(validations, options, environment.StoredExpressions),
		matcher,
		compiler.CompileCondition(annotations, options, environment.StoredExpressions),
		compiler.CompileCondition(messages, withoutAuthorizer, environment.StoredExpressions),
		spec.FailurePolicy, nil)
}

// CompileMutating compiles a MutatingAdmissionPolicy.
func CompileMutating(policy *mutating.Policy) mutating.PolicyEvaluator {
	return CompileMutatingMatched(policy, upstreamMatcher)
}

// CompileMutatingMatched is CompileMutating with a matcher of the caller's.
func CompileMutatingMatched(policy *mutating.Policy, newMatcher MatcherFactory) mutating.PolicyEvaluator {
	compiler, err := NewCompiler()
	if err != nil {
		return mutating.PolicyEvaluator{Error: &apiservercel.Error{
			Type: apiservercel.ErrorTypeInternal, Detail: fmt.Sprintf("failed to initialize CEL compiler: %v", err),
		}}
	}
	spec := &policy.Spec
	options := plugincel.OptionalVariableDeclarations{HasParams: spec.ParamKind != nil, HasAuthorizer: true}
	storeVariables(compiler, spec.Variables, options)
	evaluator := mutating.PolicyEvaluator{
		CompositedCompiler: compiler, Matcher: newMatcher(policy.Name, compileConditions(compiler, spec.MatchConditions, options, spec.FailurePolicy)),
	}

	options.HasPatchTypes = true
	compile := func(expression plugincel.ExpressionAccessor) plugincel.MutatingEvaluator {
		return compiler.CompileMutatingEvaluator(expression, options, environment.StoredExpressions)
	}
	for _, m := range spec.Mutations {
		switch {
		case m.PatchType == v1.PatchTypeJSONPatch && m.JSONPatch != nil:
			evaluator.Mutators = append(evaluator.Mutators, patch.NewJSONPatcher(compile(&patch.JSONPatchCondition{Expression: m.JSONPatch.Expression})))
		case m.PatchType == v1.PatchTypeApplyConfiguration && m.ApplyConfiguration != nil:
			evaluator.Mutators = append(
				evaluator.Mutators,
				patch.NewApplyConfigurationPatcher(compile(&patch.ApplyConfigurationCondition{Expression: m.ApplyConfiguration.Expression})),
			)
		}
	}
	return evaluator
}

func storeVariables(compiler *plugincel.CompositedCompiler, variables []v1.Variable, options plugincel.OptionalVariableDeclarations) {
	for _, variable := range variables {
		compiler.CompileAndStoreVariable(&validating.Variable{Name: variable.Name, Expression: variable.Expression}, options, environment.StoredExpressions)
	}
}

// Conditions are the compiled match conditions of a policy.
type Conditions struct {
	// evaluator is nil if there are none.
	evaluator     plugincel.ConditionEvaluator
	failurePolicy *v1.FailurePolicyType
}

// Matcher returns upstream's matcher, nil if there are no conditions. name is a label of its metrics, which have the type "validate"
// for both kinds of policies.
func (c Conditions) Matcher(name string) matchconditions.Matcher {
	if c.evaluator == nil {
		return nil
	}
	return matchconditions.NewMatcher(c.evaluator, c.failurePolicy, "policy", "validate", name)
}

// MatcherFactory makes the matcher of the policy with a name. It may return nil.
type MatcherFactory func(policy string, conditions Conditions) matchconditions.Matcher

func upstreamMatcher(policy string, conditions Conditions) matchconditions.Matcher {
	return conditions.Matcher(policy)
}

func compileConditions(
	compiler *plugincel.CompositedCompiler, conditions []v1.MatchCondition, options plugincel.OptionalVariableDeclarations,
	failurePolicy *v1.FailurePolicyType,
) Conditions {
	if len(conditions) == 0 {
		return Conditions{}
	}
	expressions := make([]plugincel.ExpressionAccessor, len(conditions))
	for i := range conditions {
		expressions[i] = (*matchconditions.MatchCondition)(&conditions[i])
	}
	return Conditions{evaluator: compiler.CompileCondition(expressions, options, environment.StoredExpressions), failurePolicy: failurePolicy}
}
