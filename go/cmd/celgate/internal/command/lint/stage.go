package lint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/google/cel-go/common/types"
	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/uuid"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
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
func (s *stage) selected(trials []*Request) []*Request {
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
	return lists.Map(trials, func(t *Request) *Request { return t.labelled(ofObject, ofNamespace) })
}

// meetingConditions returns copies of the trials of a mutating policy that are edited to meet its match conditions.
func (s *stage) meetingConditions(trials []*Request) []*Request {
	edited := lists.Filter(trials, func(t *Request) bool {
		return s.policy.Mutating && t.Object != nil && t.Subresource == "" && !t.isFromCluster() &&
			s.policy.matches(t.Resource.GroupResource(), "", v1.OperationType(t.Operation))
	})
	for _, condition := range s.policy.Spec.MatchConditions {
		// Each operand of && may need an edit of its own. The server decides in the end whether the whole is true.
		for _, text := range slices.Compact(append(strings.Split(condition.Expression, "&&"), condition.Expression)) {
			edited = s.meet(edited, text)
		}
	}
	return slices.DeleteFunc(edited, func(t *Request) bool { return slices.Contains(trials, t) })
}

// meet replaces each request for which a condition is not true by a valid one for which it is, if one edit suffices.
func (s *stage) meet(trials []*Request, condition string) []*Request {
	program, err := s.policy.compiler.Compile(condition)
	if err != nil {
		return trials // the && was within parentheses
	}
	isMet := func(t *Request) bool {
		activation, err := s.activation(t, nil)
		return err == nil && activation.Evaluate(program) == types.True
	}
	return lists.Map(trials, func(t *Request) *Request {
		if isMet(t) {
			return t
		}
		for _, edited := range s.editsFor(t, condition) {
			if edited.Object.GroupVersionKind() != t.Object.GroupVersionKind() || !isMet(edited) || s.addNamespace(edited) != nil {
				continue
			}
			answer, err := s.update(edited.Object, edited.Object) // it validates, adds defaults and drops unknown fields
			if err == nil && answer.Status == nil && edited.Object.UnmarshalJSON(answer.Object) == nil && isMet(edited) {
				return edited
			}
		}
		return t
	})
}

// editsFor returns copies of a request in which one value that a condition reads is derived from its literals.
func (s *stage) editsFor(t *Request, condition string) (edited []*Request) {
	// The element is a valid toleration, volume, variable or reference once the server has dropped the other field.
	values := []any{true, int64(1), int64(1000), map[string]any{}, []any{map[string]any{"name": "example", "operator": "Exists"}}}
	for _, text := range literalsIn(condition) {
		values = append(values, text, text+"example", "example"+text, []any{text}, map[string]any{text: "example"})
	}
	paths, _ := s.policy.ReadsOf(strings.ReplaceAll(condition, "request.name", "object.metadata.name")).Below(plugincel.ObjectVarName)
	for _, path := range paths {
		for _, value := range values {
			other := *t
			other.Object = t.Object.DeepCopy()
			setAll(other.Object.Object, path, value)
			if other.Object.GetNamespace() != t.Object.GetNamespace() {
				other = *other.labelled(nil, nil)
			}
			other.isSelectedByName = t.isSelectedByName || other.Object.GetName() != t.Object.GetName()
			if t.OldObject != nil {
				other.OldObject = other.Object
			}
			edited = append(edited, &other)
		}
	}
	return edited
}

// setAll sets a value at a path, which leads through all elements of a list. It returns the new parent.
func setAll(parent any, path []string, value any) any {
	if len(path) == 0 {
		return runtime.DeepCopyJSONValue(value)
	}
	if list, ok := parent.([]any); ok {
		return lists.Map(list, func(element any) any { return setAll(element, path, value) })
	}
	fields, ok := parent.(map[string]any)
	if !ok {
		fields = map[string]any{}
	}
	fields[path[0]] = setAll(fields[path[0]], path[1:], value)
	return fields
}

// literalsIn returns an arbitrary string and the first string literals of a text, which are few enough to try them all.
func literalsIn(text string) []string {
	return lists.AppendNew([]string{"example"}, lists.Map(stringLiteral.FindAllString(text, 16), func(s string) string { return s[1 : len(s)-1] })...)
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
