package mutating

import (
	v1 "k8s.io/api/admissionregistration/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/admission"
)

// reinvocations tracks the policies to reinvoke when other plugins or policies change the object after them. It mirrors
// upstream's policyReinvokeContext.
type reinvocations struct {
	context admission.ReinvocationContext
	// snapshot has the policies of the first pass.
	snapshot *snapshot
	// output is the object after the plugin's last pass. It is nil if no policy is waiting.
	output runtime.Object
	// waiting policies have been invoked and must be reinvoked if the object changes. due policies must be reinvoked.
	waiting, due map[reinvocationKey]struct{}
}

// reinvocationKey identifies an invocation in all passes of a request.
type reinvocationKey struct {
	policy, binding string
	param           types.NamespacedName
}

func isReinvoked(policy *Policy) bool {
	return policy.Spec.ReinvocationPolicy == v1.IfNeededReinvocationPolicy
}

// planOfPass returns the plan for a request's current pass.
func planOfPass(s *snapshot, a admission.Attributes, o admission.ObjectInterfaces) (*plan, error) {
	context := a.GetReinvocationContext()
	if !context.IsReinvoke() {
		return s.Plan(a, o)
	}
	// A policy that was invoked with IfNeeded is still reinvoked after it has been changed to Never.
	if known, ok := context.Value(PluginName).(*reinvocations); ok && known.snapshot != s {
		return s.Plan(a, o)
	}
	return s.ReinvocationPlan(a, o)
}

// reinvocationsOf returns the state that the passes of a request share.
func reinvocationsOf(a admission.Attributes, s *snapshot) *reinvocations {
	context := a.GetReinvocationContext()
	if known, ok := context.Value(PluginName).(*reinvocations); ok {
		return known
	}
	r := &reinvocations{context: context, snapshot: s}
	context.SetValue(PluginName, r)
	return r
}

// begin starts a pass. If other plugins have changed the object, the waiting policies become due.
func (r *reinvocations) begin(a admission.Attributes) {
	if r.context.IsReinvoke() && len(r.waiting) > 0 && !apiequality.Semantic.DeepEqual(r.output, a.GetObject()) {
		r.markWaitingDue()
	}
}

// end ends a pass.
func (r *reinvocations) end(a admission.Attributes) {
	r.output = nil
	if object := a.GetObject(); object != nil && len(r.waiting) > 0 {
		r.output = object.DeepCopyObject()
	}
}

// skips reports whether a policy is not invoked in this pass.
func (r *reinvocations) skips(key reinvocationKey) bool {
	_, due := r.due[key]
	return r.context.IsReinvoke() && !due
}

// wait marks a policy for reinvocation if the object changes.
func (r *reinvocations) wait(key reinvocationKey) {
	if r.waiting == nil {
		r.waiting = map[reinvocationKey]struct{}{}
	}
	r.waiting[key] = struct{}{}
}

// changed records that the object changed, which triggers another pass of all plugins.
func (r *reinvocations) changed() {
	r.markWaitingDue()
	r.context.SetShouldReinvoke()
}

func (r *reinvocations) markWaitingDue() {
	if len(r.waiting) == 0 {
		return
	}
	if r.due == nil {
		r.due = make(map[reinvocationKey]struct{}, len(r.waiting))
	}
	for key := range r.waiting {
		r.due[key] = struct{}{}
	}
	clear(r.waiting)
}
