package apiserver

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/kubernetes/plugin/pkg/admission/security/podsecurity"
	"k8s.io/kubernetes/plugin/pkg/admission/storage/persistentvolume/resize"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/internal/trace"
)

// policyPlugin is the common interface of the policy plugins of both engines.
type policyPlugin interface {
	admission.Interface
	Dispatch(context.Context, admission.Attributes, admission.ObjectInterfaces) error
	Refresh(context.Context)
	SetEnabled(bool)
}

// traced is a request that records a trace.
type traced struct {
	admission.Attributes
	trace *trace.Trace
}

var (
	_ trace.Recorder      = traced{}
	_ admission.Decorator = &Server{}
)

// Trace implements trace.Recorder.
func (t traced) Trace() *trace.Trace { return t.trace }

// Decorate implements admission.Decorator.
func (s *Server) Decorate(plugin admission.Interface, name string) admission.Interface {
	switch name {
	case resize.PluginName:
		return assumingResize{plugin.(admission.ValidationInterface), s}
	case podsecurity.PluginName:
		return tracingPodSecurity{plugin.(admission.ValidationInterface), s}
	}
	return plugin
}

type tracingPodSecurity struct {
	admission.ValidationInterface
	server *Server
}

// Validate implements admission.ValidationInterface.
func (t tracingPodSecurity) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	err := t.ValidationInterface.Validate(ctx, a, o)
	current := t.server.current.Load()
	current.update(func() { current.answer.DeniedByPodSecurity = apierrors.IsForbidden(err) })
	return err
}

type tracingMutations struct {
	admission.Interface
	server *Server
}

// Admit implements admission.MutationInterface.
func (t tracingMutations) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if current := t.server.current.Load(); current != nil && !current.preparing {
		return t.server.mutate(ctx, &current.answer.Evaluated, a, o)
	}
	return nil
}

type tracingValidations struct {
	admission.Interface
	server *Server
}

// Validate implements admission.ValidationInterface.
func (t tracingValidations) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if current := t.server.current.Load(); current != nil {
		return t.server.validate(ctx, &current.answer.Evaluated, a, o)
	}
	return nil
}

// mutate runs one pass of the mutating policies.
func (s *Server) mutate(ctx context.Context, e *Evaluated, a admission.Attributes, o admission.ObjectInterfaces) error {
	if !a.GetReinvocationContext().IsReinvoke() {
		*e = Evaluated{Mutated: true, Request: a, Interfaces: o} // the server retries after a conflict
	}
	if !s.hasMutatingPolicies() || a.GetObject() == nil {
		return nil
	}
	schemasOutdated := s.schemasVersion != s.table(definitions.GroupResource()).version
	if schemasOutdated && s.definition(a.GetResource().GroupResource()) != nil {
		if err := s.startMutating(); err != nil {
			return fmt.Errorf("restarting the mutating plugin: %w", err)
		}
		s.mutating.Refresh(s.ctx)
	}
	before := a.GetObject().DeepCopyObject()
	defer noteFallbacks(&e.Trace)
	if err := s.mutating.Dispatch(ctx, traced{a, &e.Trace}, o); err != nil {
		e.DeniedByPolicy = true
		return err
	}
	if equality.Semantic.DeepEqual(before, a.GetObject()) {
		return nil
	}
	before, err := admission.ConvertToGVK(before, a.GetKind(), o)
	if err != nil {
		return err
	}
	after, err := admission.ConvertToGVK(a.GetObject(), a.GetKind(), o)
	if err != nil {
		return err
	}
	stored, _, err := s.ChangesOf(e, trace.Mutation{Before: before, After: after})
	e.Changes = append(e.Changes, stored...)
	return err
}

// validate evaluates the validating policies. The server does that twice for some deletions.
func (s *Server) validate(ctx context.Context, e *Evaluated, a admission.Attributes, o admission.ObjectInterfaces) error {
	e.Trace.Evaluations = slices.DeleteFunc(e.Trace.Evaluations, func(evaluation *trace.Evaluation) bool { return !evaluation.Mutating })
	e.Validated = true
	e.Request = a
	e.Interfaces = o
	err := s.validating.Dispatch(ctx, traced{a, &e.Trace}, o)
	e.DeniedByPolicy = err != nil
	return err
}

// withoutAnnotations is a request that discards audit annotations.
type withoutAnnotations struct{ admission.Attributes }

// AddAnnotation implements admission.Attributes.
func (withoutAnnotations) AddAnnotation(string, string) error { return nil }

// validateDenied adds the validating policies to the trace of a request that an earlier plugin, such as Pod Security,
// has denied. The answer must not change, so they are omitted if they depend on something unknown.
func (s *Server) validateDenied(ctx context.Context, current *exchange, a admission.Attributes, o admission.ObjectInterfaces) {
	trial := &exchange{answer: Answer{Evaluated: current.answer.Evaluated}}
	trial.answer.Trace.Evaluations = slices.Clone(trial.answer.Trace.Evaluations)
	s.current.Store(trial)
	defer s.current.Store(current)
	silent := warning.WithWarningRecorder(ctx, warningRecorder(func(string, string) {}))
	_ = s.validate(silent, &trial.answer.Evaluated, withoutAnnotations{a}, o) // the trace has the denial
	s.noteUnknowns(trial)
	if len(trial.answer.Unknown) == 0 {
		current.answer.Evaluated = trial.answer.Evaluated
		current.answer.DeniedByPolicy = false
	}
}

// ChangesOf returns the changes that a mutation makes to the stored object. pruned are the fields that it adds to a
// custom resource but that the CRD does not declare: later policies see them, but the server prunes them.
func (s *Server) ChangesOf(e *Evaluated, m trace.Mutation) (stored, pruned []objectdiff.Change, err error) {
	before, isCustom := m.Before.(*unstructured.Unstructured)
	resource := e.Request.GetResource().GroupResource()
	if !isCustom || s.definition(resource) == nil {
		stored, err = objectdiff.Of(m.Before, m.After, e.Interfaces)
		return stored, nil, err
	}
	before = before.DeepCopy()
	after := m.After.(*unstructured.Unstructured).DeepCopy()
	for _, object := range []*unstructured.Unstructured{before, after} {
		if err := s.setDefaults(object, resource); err != nil {
			return nil, nil, err
		}
	}
	earlier := objectdiff.Compare(before.Object, m.Before.(*unstructured.Unstructured).Object)
	pruned = slices.DeleteFunc(objectdiff.Compare(after.Object, m.After.(*unstructured.Unstructured).Object), func(c objectdiff.Change) bool {
		return c.Op != objectdiff.Add || slices.ContainsFunc(earlier, func(other objectdiff.Change) bool { return slices.Equal(other.Path, c.Path) })
	})
	stored, err = objectdiff.Of(before, after, e.Interfaces)
	return stored, pruned, err
}
