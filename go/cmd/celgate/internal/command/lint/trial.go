package lint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/admission"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/evaluator"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// Request is a request as it reaches admission. In a trial of a policy, its object is valid.
type Request struct {
	Operation   admission.Operation
	Resource    schema.GroupVersionResource
	Subresource string
	// Either Object or OldObject may be nil.
	Object, OldObject *unstructured.Unstructured
	// User defaults to an administrator.
	User *user.DefaultInfo

	// removesFinalizer is true if the request only removes a finalizer.
	removesFinalizer bool
	// isOfCollection is true if the request deletes a collection, and so has no name.
	isOfCollection bool
	// isSelectedByName is true if the object was renamed for a match condition.
	isSelectedByName bool
	namespace        *corev1.Namespace
}

// Subject returns the object, or the old one if there is none.
func (t *Request) Subject() *unstructured.Unstructured { return cmp.Or(t.Object, t.OldObject) }

// Decode returns the request in the form that a server evaluates.
func (t *Request) Decode(equivalent runtime.EquivalentResourceMapper) (a *apiserver.Admission, err error) {
	a = &apiserver.Admission{
		Operation: t.Operation, Resource: t.Resource, Subresource: t.Subresource, Equivalent: equivalent,
		Kind: t.Subject().GroupVersionKind(), Namespace: t.Subject().GetNamespace(), Name: t.Subject().GetName(),
	}
	if t.User != nil {
		a.User = t.User
	}
	if t.Object != nil {
		a.Object, err = apiserver.Decode(t.Object)
	}
	if t.OldObject != nil && err == nil {
		a.OldObject, err = apiserver.Decode(t.OldObject)
	}
	return a, err
}

// kind returns the object's kind, for messages.
func (t *Request) kind() string { return t.Subject().GetKind() }

// aKind returns the object's kind with its indefinite article.
func (t *Request) aKind() string {
	if strings.ContainsAny(t.kind()[:1], "AEIOU") {
		return "an " + t.kind()
	}
	return "a " + t.kind()
}

var (
	someone = &user.DefaultInfo{Name: "alice", Groups: []string{"developers", user.AllAuthenticated}}
	// controller removes the finalizers of pods.
	controller = &user.DefaultInfo{
		Name:   "system:serviceaccount:kube-system:job-controller",
		Groups: []string{"system:serviceaccounts", "system:serviceaccounts:kube-system", user.AllAuthenticated},
	}
	node = &user.DefaultInfo{Name: "system:node:example", Groups: []string{user.NodesGroup, user.AllAuthenticated}}
)

// attributes describe the request to cel-go.
func (t *Request) attributes() *admission.VersionedAttributes {
	var object, oldObject runtime.Object
	if t.Object != nil {
		object = t.Object
	}
	if t.OldObject != nil {
		oldObject = t.OldObject
	}
	known := t.Subject()
	name := known.GetName()
	if t.isOfCollection {
		name = ""
	}
	attributes := admission.NewAttributesRecord(object, oldObject, known.GroupVersionKind(), known.GetNamespace(), name, t.Resource,
		t.Subresource, t.Operation, nil, false, t.User)
	return &admission.VersionedAttributes{
		Attributes: attributes, VersionedKind: known.GroupVersionKind(),
		VersionedObject: admission.NewLazyObject(object), VersionedOldObject: admission.NewLazyObject(oldObject),
	}
}

// labelled returns a copy of the request whose objects and namespace have labels.
func (t *Request) labelled(ofObject, ofNamespace labels.Set) *Request {
	changed := *t
	isNamespace := t.kind() == "Namespace"
	if isNamespace {
		ofObject = labels.Merge(ofObject, ofNamespace)
	}
	changed.Object = withLabels(t.Object, ofObject)
	changed.OldObject = withLabels(t.OldObject, ofObject)
	name := cmp.Or(ofNamespace[corev1.LabelMetadataName], t.Subject().GetNamespace())
	if name == "" || isNamespace {
		return &changed
	}
	for _, object := range []*unstructured.Unstructured{changed.Object, changed.OldObject} {
		if object != nil {
			object.SetNamespace(name)
		}
	}
	ofNamespace = labels.Merge(labels.Set{corev1.LabelMetadataName: name}, ofNamespace)
	changed.namespace = &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: ofNamespace}}
	return &changed
}

func withLabels(object *unstructured.Unstructured, wanted map[string]string) *unstructured.Unstructured {
	if object == nil {
		return nil
	}
	object = object.DeepCopy()
	if len(wanted) > 0 {
		object.SetLabels(labels.Merge(object.GetLabels(), wanted))
	}
	return object
}

// isFromCluster reports whether a cluster component sends the request, rather than a user.
func (t *Request) isFromCluster() bool { return t.removesFinalizer || t.User == node }

// activation returns the activation for a policy's expressions. Unknown params are unknown values. Users have no
// permissions, and the permissions of cluster components are unknown.
func (s *stage) activation(t *Request, namespace *corev1.Namespace) (*evaluator.Activation, error) {
	in := &evaluator.Input{Request: t.attributes(), Resource: t.Resource, Namespace: namespace, Authorizer: authorizerfactory.NewAlwaysDenyAuthorizer()}
	if t.isFromCluster() {
		in.Unknown = []string{plugincel.AuthorizerVarName, plugincel.RequestResourceAuthorizerVarName}
	}
	if s.param != nil {
		in.Param = s.param
	} else if !s.exact {
		in.Unknown = append(in.Unknown, plugincel.ParamsVarName)
	}
	return s.policy.compiler.NewActivation(s.ctx, in)
}

// trialResult is the result of a trial.
type trialResult struct {
	// Evaluation is the server's evaluation in the first pass.
	*trace.Evaluation
	evaluated *apiserver.Evaluated
	// exact is true if the server had the policy's real params. Otherwise only values holds for all possible params.
	exact bool
	// values are cel-go's results for matchConditions, validations, audit annotations, and the messages that would be needed.
	values map[*expression]ref.Val
}

// failure returns the failure of a validation or mutation, or nil.
func (o *trialResult) failure(index int) *trace.Failure {
	if at := slices.IndexFunc(o.Failures, func(f trace.Failure) bool { return f.Index == index }); at >= 0 {
		return &o.Failures[at]
	}
	return nil
}

// evaluate fills in the values, in the server's order. It reports whether no match condition is false.
func (o *trialResult) evaluate(p *policy, conditions, others *evaluator.Activation) bool {
	o.values = map[*expression]ref.Val{}
	var last ref.Val
	for _, x := range p.expressions {
		switch {
		case x.Role == variable, x.Role == mutation, x.Role == message && (last == types.True || types.IsError(last)):
		case x.Role == matchCondition:
			o.values[x] = conditions.Evaluate(x.Program)
			if o.values[x] == types.False {
				return false
			}
		default:
			last = others.Evaluate(x.Program)
			o.values[x] = last
		}
	}
	return true
}

// confirms reports whether the server failed where cel-go did. The server only logs errors in messageExpressions.
func (o *trialResult) confirms(x *expression) bool {
	switch {
	case !o.exact:
		return true
	case x.Role == matchCondition:
		return o.State == trace.ConditionsFailed
	case x.Role == validation || x.Role == message:
		return o.failure(x.Index) != nil
	}
	return o.State == trace.Applied
}

// denies reports whether the policy denies the request, regardless of unknown values.
func (o *trialResult) denies(p *policy) bool {
	if o.exact {
		return o.evaluated.DeniedByPolicy
	}
	return slices.ContainsFunc(p.expressions, func(x *expression) bool {
		value, ok := o.values[x]
		fails := ok && types.IsError(value) && p.Spec.FailurePolicy != nil && *p.Spec.FailurePolicy == v1.Fail
		return x.Role != message && fails || x.Role == validation && value == types.False
	})
}

// labelsFor returns a minimal set of labels that matches all selectors, or false if there is none.
func labelsFor(selectors ...*metav1.LabelSelector) (map[string]string, bool) {
	byKey := map[string]labels.Requirements{}
	for _, selector := range selectors {
		parsed, err := metav1.LabelSelectorAsSelector(selector)
		if err != nil {
			return nil, false
		}
		requirements, _ := parsed.Requirements() // nil is no selector, and not one that matches nothing
		for _, requirement := range requirements {
			byKey[requirement.Key()] = append(byKey[requirement.Key()], requirement)
		}
	}
	chosen := map[string]string{}
	for key, requirements := range byKey {
		selector := labels.NewSelector().Add(requirements...)
		if selector.Matches(labels.Set{}) {
			continue // the label need not exist
		}
		candidates := sets.New("example", "other-example")
		for _, requirement := range requirements {
			candidates.Insert(requirement.ValuesUnsorted()...)
		}
		isAccepted := func(value string) bool { return selector.Matches(labels.Set{key: value}) }
		accepted := lists.Filter(sets.List(candidates), isAccepted)
		if len(accepted) == 0 {
			return nil, false
		}
		chosen[key] = accepted[0]
	}
	return chosen, true
}
