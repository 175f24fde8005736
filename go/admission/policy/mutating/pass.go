package mutating

import (
	"context"
	"errors"
	"slices"
	"time"

	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/policies"
	"github.com/celgate/celgate/go/internal/trace"
	"github.com/celgate/celgate/go/internal/wire"
)

// pass is one run of a request through the policies. A second pass follows if the object was changed.
type pass struct {
	dispatcher *dispatcher
	plan       *plan
	work       *policies.Work
	ctx        context.Context
	objects    objects
	// evaluator caches the namespace as the pass first saw it.
	evaluator dispatch.Evaluator
	namespace dispatch.SeenNamespace
	evaluation
	// canShard and hasLateConditions are set before the first mutation.
	canShard, hasLateConditions bool
	policyErrors                policyErrors
	// uncounted says that upstream's metrics leave the request out: in verify mode, upstream's engine has counted it.
	uncounted bool
	// trace is nil unless the request records one. traced is the evaluation that the current step belongs to.
	trace  *trace.Trace
	traced *trace.Evaluation
	// fallback is why the current mutation has fallen back, if it has.
	fallback trace.Fallback
}

// isExcluded reports whether match conditions exclude the request from all policies without an error, and if so updates their
// metrics. Most requests end here.
func (p *pass) isExcluded() bool {
	if !p.plan.Conditions.IsExcluded(p.report) {
		return false
	}
	if !p.uncounted {
		observer := p.plan.Conditions.Observer(p.ctx, &p.work.Work, p.objects.Attributes.GetOperation(), p.elapsed)
		observer.ExcludeAll(p.report)
	}
	return true
}

// run invokes the matching policies in order. It returns an error if the request is denied.
func (p *pass) run(s *snapshot) error {
	a := p.objects.Attributes
	for i := range p.parsed.misconfigured {
		entry := &p.parsed.misconfigured[i]
		if entry.Kind == wire.EntryConfigurationError {
			p.policyErrors.add(p.plan, entry.Hook, entry.Binding, "", errors.New(entry.Text))
		}
		if p.trace != nil {
			if err := p.beginTrace(entry); err != nil {
				return err
			}
		}
	}
	if p.parsed.namespaceMissing {
		return missingNamespace(p.work.NamespaceError, a.GetNamespace())
	}
	if len(p.parsed.steps) > 0 {
		p.canShard = checkVectors().Serves(p.ctx)
		p.hasLateConditions = hasLateConditions(p.parsed.steps)
		reinvocations := reinvocationsOf(a, s)
		reinvocations.begin(a)
		defer reinvocations.end(a)
		err := p.invokeAll(reinvocations)
		if failure, ok := errors.AsType[*coreError](err); ok {
			err = p.dispatcher.applyFailurePolicy(a, p.objects.Interfaces, p.plan.View, failure.error)
		}
		if err != nil {
			return err
		}
		changed, err := p.objects.finish(p.plan.PlainMode)
		if changed {
			reinvocations.changed()
		}
		if err != nil {
			return err
		}
	}
	return p.policyErrors.status(a)
}

// invokeAll runs all steps. A returned error ends the request; errors subject to failurePolicy go to p.policyErrors.
func (p *pass) invokeAll(reinvocations *reinvocations) error {
	for {
		step, err := p.next()
		if step == nil {
			return err
		}
		switch step.Kind {
		case wire.EntryEvaluation:
			err = p.beginTrace(step)
		case wire.EntryCosts:
			p.traced.Costs = step.Costs()
		case wire.EntryMatchConditions:
			p.exclude(step)
		default:
			err = p.invoke(step, reinvocations)
		}
		if err != nil {
			return err
		}
	}
}

// exclude handles match conditions that are false or have failed.
func (p *pass) exclude(step *wire.Entry) {
	if !p.uncounted {
		observer := p.plan.Conditions.Observer(p.ctx, &p.work.Work, p.objects.Attributes.GetOperation(), p.elapsed)
		observer.Observe(step)
	}
	if step.Text != "" {
		p.policyErrors.add(p.plan, step.Hook, step.Binding, metav1.StatusReasonInvalid, errors.New(step.Text))
	}
	if p.trace != nil && !step.Excluded {
		p.traced.FailConditions(step.Text, trace.Deny)
	}
}

// invoke invokes a policy with one binding and param, starting at its first mutation. If the policy is skipped in this pass,
// only this step is consumed.
func (p *pass) invoke(step *wire.Entry, reinvocations *reinvocations) error {
	policy, binding := evaluatorOf(p.plan, step), p.plan.BindingNames[step.Binding]
	key := reinvocationKey{policy: policy.name, binding: binding, param: paramOf(step)}
	if reinvocations.skips(key) {
		return nil
	}
	object, err := p.objects.inVersion(p.plan.Matches[step.Match].Kind)
	if err != nil {
		return apierrors.NewInternalError(err)
	}
	var before runtime.Object
	if (p.plan.PlainMode || p.hasMultipleVersions()) && object.VersionedObject.Object() != nil {
		before = object.VersionedObject.Object().DeepCopyObject()
	}
	err = p.mutateAll(step, object)
	if before != nil && !apiequality.Semantic.DeepEqual(before, object.VersionedObject.Object()) {
		reinvocations.changed()
	}
	if policy.reinvoked {
		reinvocations.wait(key)
	}
	return err
}

// hasMultipleVersions reports whether policies mutate the object in more than one version. Only then can there be a relevant
// change outside the last version, which becomes the result.
func (p *pass) hasMultipleVersions() bool {
	return slices.ContainsFunc(p.plan.Matches, func(match dispatch.Match) bool { return match.Kind != p.plan.Matches[0].Kind })
}

// mutateAll applies a policy's mutations in order, starting with step.
func (p *pass) mutateAll(step *wire.Entry, object *object) (err error) {
	p.objects.last = object
	binding := step.Binding
	for i := range evaluatorOf(p.plan, step).patches {
		if i > 0 {
			if step, err = p.next(); err != nil {
				return err
			}
		}
		if step == nil || step.Binding != binding || int(step.Mutation) != i {
			return &coreError{errReport}
		}
		if object.VersionedObject.Object() == nil {
			continue
		}
		start := time.Now()
		p.fallback = ""
		var changed bool
		var err error
		p.work.Measure(step.Hook, func() { changed, err = p.mutate(step, object) })
		elapsed := time.Since(start)
		p.spent += elapsed
		p.observe(step, elapsed+p.work.TimeOf(step.Hook, p.elapsed), err)
		if p.trace != nil {
			p.traceMutation(step, object, err)
		}
		if status, ok := errors.AsType[*apierrors.StatusError](err); ok {
			return status
		}
		if err != nil {
			p.policyErrors.add(p.plan, step.Hook, step.Binding, metav1.StatusReasonInvalid, err)
		} else if changed {
			p.stale = true
		}
		if p.hasLateConditions {
			object.cacheViews(step, err != nil, p.fallback)
			p.stale = true
		}
	}
	return nil
}
