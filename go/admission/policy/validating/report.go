package validating

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"

	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/policies"
	"github.com/celgate/celgate/go/internal/serverversion"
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
	// uncounted is the result of isUncounted.
	uncounted bool
	canShard  bool
	plan      *plan
	work      *policies.Work
	// elapsed is the time taken per evaluated policy.
	elapsed time.Duration
	// conditions is set at the first entry about match conditions.
	conditions    dispatch.ConditionObserver
	hasConditions bool

	hook        uint32
	annotations annotations
	failures    failureList
	hasAudited  bool
	// denied is the first reason to deny the request. Others are only counted.
	denied error
}

// Witness is implemented by the attributes of a request that is only observed. Upstream's metrics do not count it. It
// is told every denial, of which Validate returns the first.
type Witness interface {
	admission.Attributes
	// Denied receives an error that Validate would return if it were the first.
	Denied(err error)
}

// isUncounted reports whether upstream's metrics leave a request out: it has a witness or a trace.
func isUncounted(a admission.Attributes) bool {
	_, isWitness := a.(Witness)
	return isWitness || trace.Of(a) != nil
}

// replay turns a report into the request's outcome.
func (d *dispatcher) replay(
	ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, p *plan, w *policies.Work, report []byte,
	elapsed time.Duration,
) error {
	r := reportReplayer{ctx: ctx, attributes: a, plan: p, work: w, elapsed: elapsed, failures: failureList{json: w.Buffer}}
	r.canShard = checkVectors().Serves(ctx)
	defer func() { w.Buffer = r.failures.json }()
	r.witness, _ = a.(Witness)
	traced := trace.Of(a)
	r.uncounted = isUncounted(a)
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
	switch {
	case entry.Kind == wire.EntryMatchConditions:
		if !r.uncounted {
			r.observeConditions(entry)
		}
	case entry.Kind == wire.EntrySkipped:
	case entry.Kind == wire.EntryConfigurationError && entry.Binding == wire.NoBinding:
		r.deny(denialPrefix(r.plan.Policies[entry.Hook], nil), entry)
	case entry.Binding == wire.NoBinding:
		return fmt.Errorf("celgate: internal error: report entry of kind %d without a binding", entry.Kind)
	case entry.Kind == wire.EntryConfigurationError:
		r.deny(stateOf(r.plan, entry).denial, entry)
	case entry.Kind == wire.EntryDecision:
		r.decision(stateOf(r.plan, entry), entry)
	case entry.Kind == wire.EntryAnnotation:
		r.annotations.add(entry.Key, entry.Text)
	case entry.Kind == wire.EntryAnnotationError:
		binding := stateOf(r.plan, entry)
		r.deny(binding.denial, entry)
		r.count(rejected, binding, entry)
	}
	return nil
}

func (r *reportReplayer) observeConditions(entry *wire.Entry) {
	if !r.hasConditions {
		r.conditions, r.hasConditions = r.plan.Conditions.Observer(r.ctx, &r.work.Work, r.attributes.GetOperation(), r.elapsed), true
	}
	r.conditions.Observe(entry)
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

func (r *reportReplayer) decision(binding *bindingState, entry *wire.Entry) {
	if !entry.Deny {
		r.count(admitted, binding, entry)
		return
	}
	for _, action := range binding.actions {
		switch action {
		case v1.Deny:
			r.deny(binding.denial, entry)
			r.count(rejected, binding, entry)
		case v1.Audit:
			r.audit(binding, entry)
			r.count(audited, binding, entry)
		case v1.Warn:
			warning.AddWarning(r.ctx, "", binding.warning+entry.Text)
			r.count(warned, binding, entry)
		}
	}
}

// audit adds a failure to the annotation. Where that has only the first one, it is published at once.
func (r *reportReplayer) audit(binding *bindingState, entry *wire.Entry) {
	switch {
	case serverversion.AuditsAllFailures():
		r.failures.add(binding, entry)
	case !r.hasAudited:
		r.hasAudited = true
		first := failureList{}
		first.add(binding, entry)
		first.publish(r.attributes)
	}
}

func (r *reportReplayer) deny(prefix string, entry *wire.Entry) {
	if r.denied == nil {
		r.denied = denial(r.attributes, metav1.StatusReason(entry.Reason), prefix+entry.Text)
	}
	if r.witness != nil {
		r.witness.Denied(denial(r.attributes, metav1.StatusReason(entry.Reason), prefix+entry.Text))
	}
}

func (r *reportReplayer) finish() error {
	r.publishAnnotations()
	r.failures.publish(r.attributes)
	return r.denied
}

// denialPrefix begins the message of a denial. binding is nil if the policy itself is invalid.
func denialPrefix(policy *Policy, binding *PolicyBinding) string {
	if binding == nil {
		return "ValidatingAdmissionPolicy '" + policy.Name + "' denied request: "
	}
	return "ValidatingAdmissionPolicy '" + policy.Name + "' with binding '" + binding.Name + "' denied request: "
}

// denial returns the status that the client gets.
func denial(a admission.Attributes, reason metav1.StatusReason, message string) error {
	forbidden := admission.NewForbidden(a, errors.New(message))
	status, ok := errors.AsType[*apierrors.StatusError](forbidden)
	if !ok {
		return forbidden
	}
	status.ErrStatus.Reason = cmp.Or(reason, metav1.StatusReasonInvalid)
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
