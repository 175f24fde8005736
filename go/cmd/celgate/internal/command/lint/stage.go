package lint

import (
	"slices"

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
	binding     *binding
	constraints []*v1.MatchResources
	// exact is true if the server has the policy's params, if it reads any.
	exact      bool
	namespaces map[string]bool
	restores   []func()
	// objects are those that were installed, in order.
	objects []*unstructured.Unstructured
}

// stage installs a policy. The caller must call clear, even after an error.
func (l *linter) stage(p *policy, b *binding) (*stage, error) {
	s := &stage{linter: l, policy: p, binding: b, constraints: []*v1.MatchResources{p.Spec.MatchConstraints}, exact: true, namespaces: map[string]bool{}}
	policyObject := inV1(p.document)
	spec := map[string]any{"policyName": p.Name}
	if len(p.Mutations) == 0 {
		spec["validationActions"] = []any{string(v1.Deny)}
	}
	if b != nil && b.valid && b.Spec.MatchResources != nil {
		s.constraints = append(s.constraints, b.Spec.MatchResources)
		spec["matchResources"], _, _ = unstructured.NestedFieldCopy(b.Document.Object.Object, "spec", "matchResources")
	}
	if p.Spec.ParamKind != nil {
		if err := s.addParam(policyObject, spec); err != nil {
			return s, err
		}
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
func (s *stage) addParam(policyObject *unstructured.Unstructured, bindingSpec map[string]any) error {
	if param := s.paramOf(s.policy, s.binding); param != nil {
		mapping, err := s.server.Find(param.GroupVersionKind())
		if err == nil {
			err = s.add(param.DeepCopy())
		}
		if err == nil {
			paramRef := map[string]any{"name": param.GetName(), "parameterNotFoundAction": string(v1.DenyAction)}
			if mapping.Scope.Name() == meta.RESTScopeNameNamespace {
				paramRef["namespace"] = namespaceOf(param)
			}
			bindingSpec["paramRef"] = paramRef
			return nil
		}
	}
	s.exact = s.binding != nil && s.binding.Spec.ParamRef == nil
	spec := policyObject.Object["spec"].(map[string]any)
	spec["paramKind"] = map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}
	if !s.exact && len(s.policy.Spec.MatchConditions) > 0 {
		spec["matchConditions"] = []any{map[string]any{"name": "any", "expression": "true"}}
	}
	return nil
}

func (s *stage) add(object *unstructured.Unstructured) error {
	object.SetUID(uuid.NewUUID()) // the server then takes a policy even if it does not serve its kind
	installed := object.DeepCopy()
	restore, err := s.server.Replace(object)
	if err == nil {
		s.restores = append(s.restores, restore)
		s.objects = append(s.objects, installed)
	}
	return err
}

func (s *stage) clear() {
	for _, restore := range slices.Backward(s.restores) {
		restore()
	}
}

// run returns the policy's result for a trial, or nil if the policy does not apply.
func (s *stage) run(t *trial) (*trialResult, error) {
	evaluated, err := s.evaluate(t)
	if err != nil || len(evaluated.Trace.Evaluations) == 0 {
		return nil, err
	}
	o := &trialResult{Evaluation: evaluated.Trace.Evaluations[0], evaluated: evaluated, exact: s.exact}
	if o.State != trace.Applied && o.State != trace.ConditionsFailed {
		return nil, nil
	}
	withoutNamespace := *t
	withoutNamespace.namespace = nil
	conditions, err := withoutNamespace.activation(s.linter, s.policy, s.binding)
	if err != nil {
		return nil, err
	}
	others, err := t.activation(s.linter, s.policy, s.binding)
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
func (s *stage) addNamespace(t *trial) error {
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
func (s *stage) evaluate(t *trial) (evaluated *apiserver.Evaluated, err error) {
	if err := s.addNamespace(t); err != nil {
		return nil, err
	}
	known := t.any()
	request := &apiserver.Admission{
		Operation: t.operation, Resource: t.resource, Subresource: t.subresource, Kind: known.GroupVersionKind(),
		Namespace: known.GetNamespace(), Name: known.GetName(), User: t.user, Equivalent: noEquivalents,
	}
	if t.object != nil {
		if request.Object, err = apiserver.Decode(t.object); err != nil {
			return nil, err
		}
	}
	if t.oldObject != nil {
		if request.OldObject, err = apiserver.Decode(t.oldObject); err != nil {
			return nil, err
		}
	}
	return s.server.Evaluate(s.ctx, request)
}

// noEquivalents is an empty registry, so that each sample is tried only in its own version.
var noEquivalents = runtime.NewEquivalentResourceRegistry()
