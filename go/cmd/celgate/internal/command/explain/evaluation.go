package explain

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	admissionauthorizer "k8s.io/apiserver/pkg/admission/plugin/authorizer"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/evaluator"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/internal/serverversion"
	"github.com/celgate/celgate/go/internal/trace"
)

// explainEvaluation explains one evaluation of the trace.
func (p *policyExplainer) explainEvaluation(e *trace.Evaluation) (*Evaluation, error) {
	explained := &Evaluation{Param: e.ParamName(), Excluded: e.State == trace.Excluded, conditionsFailed: e.State == trace.ConditionsFailed}
	if err := p.addConditions(explained, e); err != nil {
		return nil, err
	}
	for i := range e.Failures {
		if e.Failures[i].Index < 0 {
			explained.Errors = append(explained.Errors, failureText(p.redactor.Failure(p.policy, e, &e.Failures[i])))
		}
	}
	if e.State != trace.Applied || p.failureOf(e, trace.Whole) != nil {
		return explained, nil
	}
	w, err := p.newWalker(e, input{withNamespace: true})
	if err != nil {
		return nil, err
	}
	for i, validation := range p.policy.Spec.Validations {
		explained.Validations = append(explained.Validations, w.explain(validation.Expression, "true").setResult(p.failureOf(e, i), "true"))
	}
	for i, mutation := range e.Mutations {
		if w, err = p.newWalker(e, input{object: mutation.Before, withNamespace: true, ofMutation: true, plain: mutation.Plain}); err != nil {
			return nil, err
		}
		value := w.explain(policyset.ExpressionOf(p.policy.Mutations[i]), "")
		explained.Mutations = append(explained.Mutations, value.setResult(p.failureOf(e, i), value.Text))
		if mutation.Fallback != "" {
			explained.Notes = append(explained.Notes,
				fmt.Sprintf("in a server with celgate, mutations[%d] falls back to upstream's slower implementation: %s", i, mutation.Fallback.Cause()))
		}
	}
	return explained, p.addChanges(explained, e)
}

// addConditions explains the matchConditions. They get no namespaceObject.
func (p *policyExplainer) addConditions(explained *Evaluation, e *trace.Evaluation) error {
	conditions := p.policy.Spec.MatchConditions
	if len(conditions) == 0 {
		return nil
	}
	w, err := p.newWalker(e, input{object: e.Object})
	if err != nil {
		return err
	}
	if explained.Excluded {
		conditions = conditions[:e.FalseCondition+1]
	}
	for i, condition := range conditions {
		value := w.explain(condition.Expression, "true")
		value.Name = condition.Name
		if e.State == trace.Applied {
			value.setResult(nil, "true")
		} else if explained.Excluded && i == e.FalseCondition {
			value.setResult(nil, "false")
		}
		explained.Conditions = append(explained.Conditions, value)
	}
	return nil
}

func (p *policyExplainer) addChanges(explained *Evaluation, e *trace.Evaluation) error {
	for _, mutation := range e.Mutations {
		stored, pruned, err := p.server.ChangesOf(p.request, mutation)
		if err != nil {
			return fmt.Errorf("listing the changes of a mutation: %w", err)
		}
		explained.Changes = append(explained.Changes, p.redactor.Changes(stored)...)
		explained.Pruned = append(explained.Pruned, p.redactor.Changes(pruned)...)
	}
	return nil
}

// failureOf returns the redacted failure with an index, or nil.
func (p *policyExplainer) failureOf(e *trace.Evaluation, index int) *trace.Failure {
	if at := slices.IndexFunc(e.Failures, func(f trace.Failure) bool { return f.Index == index }); at >= 0 {
		return p.redactor.Failure(p.policy, e, &e.Failures[at])
	}
	return nil
}

// setResult sets the result of a top-level expression from the trace: failure, or the text otherwise if failure is nil.
// Errors in subexpressions are kept only if the expression itself has one.
func (v *Value) setResult(failure *trace.Failure, otherwise string) *Value {
	v.failed = failure != nil
	switch {
	case failure == nil:
		v.Text = otherwise
	case failure.IsError:
		v.Text = ""
		v.Error = failureText(failure)
		return v
	default:
		v.Text = "false"
		v.Message = failure.Message
	}
	v.Error = ""
	v.dropErrors()
	return v
}

func (v *Value) dropErrors() {
	v.Parts = slices.DeleteFunc(v.Parts, func(part *Value) bool { return part.Error != "" })
	for _, part := range v.Parts {
		part.dropErrors()
	}
}

// input describes the activation for one kind of expression.
type input struct {
	// object replaces the request's if it is not nil.
	object        runtime.Object
	withNamespace bool
	// ofMutation passes the whole Namespace, as the mutating plugin does. plain reads objects as unstructured content.
	ofMutation, plain bool
}

// newWalker returns a walker for expressions of an evaluation.
func (p *policyExplainer) newWalker(e *trace.Evaluation, in input) (*walker, error) {
	w := &walker{policyExplainer: p, evaluation: e}
	if p.brief {
		return w, nil
	}
	key := p.policy.Object
	if p.compilers[key] == nil {
		compiled, err := evaluator.NewCompiler(p.policy.Spec.Variables)
		if err != nil {
			return nil, err
		}
		p.compilers[key] = compiled
	}
	a := p.request.Request
	versioned, err := admission.NewVersionedAttributes(a, e.Kind, p.request.Interfaces)
	if err != nil {
		return nil, fmt.Errorf("converting the request to %s: %w", e.Kind.GroupVersion(), err)
	}
	if in.object != nil {
		versioned.UpdateObject(in.object)
	}
	typed := !in.plain && serverversion.HasTypedValues()
	for _, object := range []*admission.LazyObject{&versioned.VersionedObject, &versioned.VersionedOldObject} {
		//lint:ignore SA1019 upstream's match conditions set it, too
		object.UseSchemalessTypeRef = typed
	}
	values := &evaluator.Input{
		Request: versioned, Resource: e.Resource, Param: e.Param,
		Authorizer: admissionauthorizer.NewCachingAuthorizer(p.server.Authorizer()),
	}
	if in.withNamespace && a.GetNamespace() != "" && a.GetKind().GroupKind() != (schema.GroupKind{Kind: "Namespace"}) {
		if values.Namespace, err = p.matcher.GetNamespace(p.ctx, a.GetNamespace()); err != nil {
			return nil, fmt.Errorf("reading namespace %s: %w", a.GetNamespace(), err)
		}
		if !in.ofMutation {
			values.Namespace = plugincel.CreateNamespaceObject(values.Namespace)
		}
	}
	w.compiler = p.compilers[key]
	w.activation, err = w.compiler.NewActivation(p.ctx, values)
	return w, err
}
