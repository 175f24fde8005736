package lint

import (
	"cmp"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/uuid"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/internal/trace"
)

// stage is the server with exactly one policy and one binding installed.
type stage struct {
	*linter
	policy *policy
	// binding is nil if the policy has none. The server then has one that matches everything.
	binding *binding
	// param is nil if it is not known. exact is true if the server has the policy's params, if it reads any.
	param      *unstructured.Unstructured
	exact      bool
	namespaces map[string]bool
	rollback   func()
	// objects are those that were installed, in order.
	objects []*unstructured.Unstructured
}

// stage installs a policy. The caller must call clear, even after an error.
func (l *linter) stage(p *policy, b *binding, param *unstructured.Unstructured) (*stage, error) {
	s := &stage{linter: l, policy: p, binding: b, param: param, exact: true, namespaces: map[string]bool{}}
	s.rollback = l.server.Checkpoint()
	policyObject := inV1(p.document)
	// The server drops validationActions from the binding of a mutating policy.
	spec := map[string]any{"policyName": p.Name, "validationActions": []any{string(v1.Deny)}}
	if b != nil && b.valid {
		spec, _, _ = unstructured.NestedMap(b.Document.Object.Object, "spec")
		delete(spec, "paramRef")
	}
	if p.Spec.ParamKind != nil {
		s.addParam(policyObject, spec)
	}
	bindingObject := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	bindingObject.SetGroupVersionKind(v1.SchemeGroupVersion.WithKind(policyObject.GetKind() + "Binding"))
	bindingObject.SetName(p.Name)
	if err := s.add(policyObject); err != nil {
		return s, err
	}
	return s, s.add(bindingObject)
}

// addParam adds the binding's param and a paramRef to it. If the param cannot be added, params is null on the server,
// so matchConditions are left to cel-go. One placeholder condition remains, because its presence changes how mutations
// read the object.
func (s *stage) addParam(policyObject *unstructured.Unstructured, bindingSpec map[string]any) {
	if s.param != nil {
		if mapping, err := s.server.Find(s.param.GroupVersionKind()); err == nil && s.add(s.param.DeepCopy()) == nil {
			paramRef := map[string]any{"name": s.param.GetName(), "parameterNotFoundAction": string(v1.DenyAction)}
			if mapping.Scope.Name() == meta.RESTScopeNameNamespace {
				paramRef["namespace"] = namespaceOf(s.param)
			}
			bindingSpec["paramRef"] = paramRef
			return
		}
	}
	s.exact = s.binding != nil && s.binding.Spec.ParamRef == nil
	spec := policyObject.Object["spec"].(map[string]any)
	spec["paramKind"] = map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}
	if !s.exact && len(s.policy.Spec.MatchConditions) > 0 {
		spec["matchConditions"] = []any{map[string]any{"name": "any", "expression": "true"}}
	}
}

func (s *stage) add(object *unstructured.Unstructured) error {
	object.SetUID(uuid.NewUUID()) // the server then takes a policy even if it does not serve its kind
	installed := object.DeepCopy()
	if err := s.server.Add(object); err != nil {
		return err
	}
	s.server.Refresh()
	s.objects = append(s.objects, installed)
	return nil
}

func (s *stage) clear() {
	s.rollback()
	s.server.Refresh()
}

// selected returns the requests with labels that satisfy the selectors, or none if these contradict each other.
func (s *stage) selected(trials []*Request) (selected []*Request) {
	ofPolicy := s.policy.Spec.MatchConstraints
	ofBinding := &v1.MatchResources{}
	if s.binding != nil && s.binding.valid {
		ofBinding = cmp.Or(s.binding.Spec.MatchResources, ofBinding)
	}
	ofObject, hasObject := labelsFor(ofPolicy.ObjectSelector, ofBinding.ObjectSelector)
	ofNamespace, hasNamespace := labelsFor(ofPolicy.NamespaceSelector, ofBinding.NamespaceSelector)
	if !hasObject || !hasNamespace {
		return nil
	}
	for _, t := range trials {
		selected = append(selected, t.labelled(ofObject, ofNamespace))
	}
	return selected
}

// run returns the policy's result for a trial, or nil if the policy does not apply.
func (s *stage) run(t *Request) (*trialResult, error) {
	evaluated, err := s.evaluate(t)
	if err != nil || len(evaluated.Trace.Evaluations) == 0 {
		return nil, err
	}
	o := &trialResult{Evaluation: evaluated.Trace.Evaluations[0], evaluated: evaluated, exact: s.exact}
	if o.State != trace.Applied && o.State != trace.ConditionsFailed {
		return nil, nil
	}
	conditions, err := s.activation(t, nil)
	if err != nil {
		return nil, err
	}
	others, err := s.activation(t, t.namespace)
	if err != nil {
		return nil, err
	}
	applies := o.evaluate(s.policy, conditions, others)
	if !applies && !s.exact {
		return nil, nil
	}
	return o, nil
}

// addNamespace installs the namespace of a trial.
func (s *stage) addNamespace(t *Request) error {
	if t.namespace == nil || s.namespaces[t.namespace.Name] {
		return nil
	}
	s.namespaces[t.namespace.Name] = true
	namespace := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace"}}
	namespace.SetName(t.namespace.Name)
	namespace.SetLabels(t.namespace.Labels)
	return s.add(namespace)
}

// evaluate evaluates a trial with the server's engine.
func (s *stage) evaluate(t *Request) (*apiserver.Evaluated, error) {
	if err := s.addNamespace(t); err != nil {
		return nil, err
	}
	request, err := t.Decode(noEquivalents)
	if err != nil {
		return nil, err
	}
	return s.server.Evaluate(s.ctx, request)
}

// noEquivalents is an empty registry, so that each sample is tried only in its own version.
var noEquivalents = runtime.NewEquivalentResourceRegistry()
