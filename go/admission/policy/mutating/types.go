package mutating

import (
	v1 "k8s.io/api/admissionregistration/v1"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	celmetrics "k8s.io/apiserver/pkg/admission/plugin/policy/mutating/metrics"

	"github.com/celgate/celgate/go/internal/policies"
)

// PluginName is the plugin's name. It replaces upstream's plugin of the same name.
const PluginName = upstream.PluginName

// Policy is the API type of a policy.
type Policy = v1.MutatingAdmissionPolicy

// PolicyBinding is the API type of a binding.
type PolicyBinding = v1.MutatingAdmissionPolicyBinding

// PolicyEvaluator is a compiled policy.
type PolicyEvaluator = *policies.Evaluator

// PolicyHook is a policy with its bindings, params and compiled form.
type PolicyHook = policies.Hook[*Policy, *PolicyBinding]

// Variable is a variable of a policy, for upstream's compiler.
type Variable = upstream.Variable

// Mutator is upstream's type of this name. Neither plugin uses it.
type Mutator = upstream.Mutator

// MutationEvaluationFunc is upstream's type of this name. Neither plugin uses it.
type MutationEvaluationFunc = upstream.MutationEvaluationFunc

// ErrorType returns the metric label for a mutation's error.
func ErrorType(err error) celmetrics.MutationErrorType { return upstream.ErrorType(err) }

type (
	snapshot  = policies.Snapshot[*Policy, *PolicyBinding]
	plan      = policies.Plan[*Policy, *PolicyBinding]
	publisher = policies.Publisher[*Policy, *PolicyBinding]
)
