package validating

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	admissionmetrics "k8s.io/apiserver/pkg/admission/metrics"
	celmetrics "k8s.io/apiserver/pkg/admission/plugin/policy/validating/metrics"
	"k8s.io/apiserver/pkg/warning"

	"github.com/celgate/celgate/go/internal/policies"
	"github.com/celgate/celgate/go/internal/trace"
	"github.com/celgate/celgate/go/internal/wire"
)

// reportReplayer turns the entries of a report into the effects of upstream's dispatcher.Dispatch. Warnings and metrics come
// at once, audit annotations at the end of each policy, and the failures' annotation and the first denial at the end.
type reportReplayer struct {
	ctx        context.Context
	attributes admission.Attributes
	// witness is the attributes if they implement Witness.
	witness Witness
	// uncounted says that upstream's metrics leave the request out: it has a witness or a trace.
	uncounted bool
	plan      *plan
	// elapsed is the time taken per evaluated policy.
	elapsed time.Duration

	hook        uint32
	annotations annotations
	failures    []ValidationFailureValue
	denied      *denial
}

// Witness is implemented by the attributes of a request that is only observed. Upstream's metrics do not count it. It
// is told every denial, of which Validate returns the first.
type Witness interface {
	admission.Attributes
	// Denied receives an error that Validate would return if it were the first.
	Denied(err error)
}

// denial is the first reason to deny the request. Others are only counted.
type denial struct {
	policy *Policy
	// binding is nil if the policy itself is invalid.
	binding *PolicyBinding
	reason  metav1.StatusReason
	message string
}

// replay turns a report into the request's outcome.
func (d *dispatcher) replay(
	ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, p *plan, w *policies.Work, report []byte,
	elapsed time.Duration,
) error {
	r := reportReplayer{ctx: ctx, attributes: a, plan: p, elapsed: elapsed}
	r.witness, _ = a.(Witness)
	traced := trace.Of(a)
	r.uncounted = r.witness != nil || traced != nil
	reader := wire.NewReport(report)
	var entry wire.Entry
	for reader.Next(&entry) {
		if entry.Kind == wire.EntryNamespaceError {
			if w.NamespaceError == nil {
				return d.applyFailurePolicy(a, o, p.View, errors.New("celgate: internal error: a namespace is missing that was not looked up"))
			}
			r.leave(entry.Hook)
			return w.NamespaceError
		}
		if err := r.add(&entry); err != nil {
			return d.applyFailurePolicy(a, o, p.View, err)
		}
		if traced != nil {
			if err := record(traced, p, w, &entry); err != nil {
				return d.applyFailurePolicy(a, o, p.View, err)
			}
		}
	}
	if err := reader.Err(); err != nil {
		return d.applyFailurePolicy(a, o, p.View, fmt.Errorf("celgate: internal error: %w", err))
	}
	return r.finish()
}

// add handles one entry.
func (r *reportReplayer) add(entry *wire.Entry) error {
	if uint64(entry.Hook) >= uint64(len(r.plan.Policies)) || entry.Binding != wire.NoBinding && uint64(entry.Binding) >= uint64(len(r.plan.Bindings)) {
		return fmt.Errorf("celgate: internal error: report about policy %d, binding %d", entry.Hook, entry.Binding)
	}
	r.leave(entry.Hook)
	policy := r.plan.Policies[entry.Hook]
	var binding *PolicyBinding
	if entry.Binding != wire.NoBinding {
		binding = r.plan.Bindings[entry.Binding]
	}
	switch entry.Kind {
	case wire.EntryConfigurationError:
		r.deny(policy, binding, "", entry.Text)
		return nil
	case wire.EntryMatchConditions:
		r.matchConditions(policy, entry)
		return nil
	case wire.EntrySkipped:
		return nil
	}
	if binding == nil {
		return fmt.Errorf("celgate: internal error: report entry of kind %d without a binding", entry.Kind)
	}
	switch entry.Kind {
	case wire.EntryDecision:
		r.decision(policy, binding, entry)
	case wire.EntryAnnotation:
		r.annotations.add(entry.Key, entry.Text)
	case wire.EntryAnnotationError:
		r.deny(policy, binding, "", entry.Text)
		r.count(rejected, policy, binding, errorType(entry.Text))
	}
	return nil
}

// leave ends the current policy if the next entry belongs to another.
func (r *reportReplayer) leave(hook uint32) {
	if hook != r.hook {
		r.publishAnnotations()
		r.hook = hook
	}
}

func (r *reportReplayer) publishAnnotations() {
	if len(r.annotations.keys) > 0 {
		r.annotations.publish(r.plan.Policies[r.hook].Name, r.attributes)
	}
}

func (r *reportReplayer) decision(policy *Policy, binding *PolicyBinding, entry *wire.Entry) {
	kind := errorType(entry.Text)
	if !entry.Deny {
		r.count(admitted, policy, binding, kind)
		return
	}
	for _, action := range binding.Spec.ValidationActions {
		switch action {
		case v1.Deny:
			r.deny(policy, binding, metav1.StatusReason(entry.Reason), entry.Text)
			r.count(rejected, policy, binding, kind)
		case v1.Audit:
			r.failures = append(r.failures, ValidationFailureValue{
				ExpressionIndex:   int(entry.Expression),
				Message:           entry.Text,
				ValidationActions: binding.Spec.ValidationActions,
				Binding:           binding.Name,
				Policy:            binding.Spec.PolicyName,
			})
			r.count(audited, policy, binding, kind)
		case v1.Warn:
			warning.AddWarning(
				r.ctx, "",
				fmt.Sprintf("Validation failed for ValidatingAdmissionPolicy '%s' with binding '%s': %s", policy.Name, binding.Name, entry.Text),
			)
			r.count(warned, policy, binding, kind)
		}
	}
}

// What upstream's metrics count of decisions.
var (
	admitted = (*celmetrics.ValidatingAdmissionPolicyMetrics).ObserveAdmission
	rejected = (*celmetrics.ValidatingAdmissionPolicyMetrics).ObserveRejection
	audited  = (*celmetrics.ValidatingAdmissionPolicyMetrics).ObserveAudit
	warned   = (*celmetrics.ValidatingAdmissionPolicyMetrics).ObserveWarn
)

func (r *reportReplayer) count(
	observe func(*celmetrics.ValidatingAdmissionPolicyMetrics, context.Context, time.Duration, string, string, celmetrics.ValidationErrorType),
	policy *Policy, binding *PolicyBinding, kind celmetrics.ValidationErrorType) {
	if !r.uncounted {
		observe(celmetrics.Metrics, r.ctx, r.elapsed, policy.Name, binding.Name, kind)
	}
}

func (r *reportReplayer) matchConditions(policy *Policy, entry *wire.Entry) {
	if r.uncounted {
		return
	}
	const kind, step = "policy", "validate"
	operation := string(r.attributes.GetOperation())
	for range entry.EvaluationErrors {
		admissionmetrics.Metrics.ObserveMatchConditionEvalError(r.ctx, policy.Name, kind, step, operation)
	}
	if entry.Observed {
		admissionmetrics.Metrics.ObserveMatchConditionEvaluationTime(r.ctx, r.elapsed, policy.Name, kind, step, operation)
	}
}

func (r *reportReplayer) deny(policy *Policy, binding *PolicyBinding, reason metav1.StatusReason, message string) {
	if r.denied != nil && r.witness == nil {
		return
	}
	denied := &denial{policy: policy, binding: binding, reason: reason, message: message}
	if r.denied == nil {
		r.denied = denied
	}
	if r.witness != nil {
		r.witness.Denied(denied.error(r.attributes))
	}
}

func (r *reportReplayer) finish() error {
	r.publishAnnotations()
	publishFailures(r.attributes, r.failures)
	if r.denied == nil {
		return nil
	}
	return r.denied.error(r.attributes)
}

// error is the status that the client gets.
func (d *denial) error(a admission.Attributes) error {
	message := fmt.Sprintf("ValidatingAdmissionPolicy '%s' denied request: %s", d.policy.Name, d.message)
	if d.binding != nil {
		message = fmt.Sprintf("ValidatingAdmissionPolicy '%s' with binding '%s' denied request: %s", d.policy.Name, d.binding.Name, d.message)
	}
	forbidden := admission.NewForbidden(a, errors.New(message))
	var status *apierrors.StatusError
	if !errors.As(forbidden, &status) {
		return forbidden
	}
	status.ErrStatus.Reason = d.reason
	if d.reason == "" {
		status.ErrStatus.Reason = metav1.StatusReasonInvalid
	}
	status.ErrStatus.Code = codeOf(status.ErrStatus.Reason)
	if status.ErrStatus.Details == nil {
		status.ErrStatus.Details = &metav1.StatusDetails{}
	}
	status.ErrStatus.Details.Causes = append(status.ErrStatus.Details.Causes, metav1.StatusCause{Message: message})
	return status
}

func codeOf(reason metav1.StatusReason) int32 {
	switch reason {
	case metav1.StatusReasonForbidden:
		return http.StatusForbidden
	case metav1.StatusReasonUnauthorized:
		return http.StatusUnauthorized
	case metav1.StatusReasonRequestEntityTooLarge:
		return http.StatusRequestEntityTooLarge
	default:
		return http.StatusUnprocessableEntity
	}
}

// errorType returns the error type for upstream's metrics. Upstream derives it from the start of the message, too.
func errorType(message string) celmetrics.ValidationErrorType {
	switch {
	case strings.HasPrefix(message, "compilation"):
		return celmetrics.ValidationCompileError
	case strings.HasPrefix(message, "validation failed due to running out of cost budget"):
		return celmetrics.ValidatingOutOfBudget
	default:
		return celmetrics.ValidatingInvalidError
	}
}
