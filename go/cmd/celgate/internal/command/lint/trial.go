package lint

import (
	"cmp"
	"maps"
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

// trial is a request on which a policy is tried. Its object is valid.
type trial struct {
	operation   admission.Operation
	resource    schema.GroupVersionResource
	subresource string
	// object and oldObject may be nil.
	object, oldObject *unstructured.Unstructured
	user              *user.DefaultInfo
	// removesFinalizer is true if the request only removes a finalizer.
	removesFinalizer bool
	namespace        *corev1.Namespace
}

// any returns the object, or the old one if there is none.
func (t *trial) any() *unstructured.Unstructured {
	if t.object != nil {
		return t.object
	}
	return t.oldObject
}

// kind returns the object's kind, for messages.
func (t *trial) kind() string { return t.any().GetKind() }

// aKind returns the object's kind with its indefinite article.
func (t *trial) aKind() string {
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
func (t *trial) attributes() *admission.VersionedAttributes {
	var object, oldObject runtime.Object
	if t.object != nil {
		object = t.object
	}
	if t.oldObject != nil {
		oldObject = t.oldObject
	}
	known := t.any()
	attributes := admission.NewAttributesRecord(object, oldObject, known.GroupVersionKind(), known.GetNamespace(), known.GetName(), t.resource,
		t.subresource, t.operation, nil, false, t.user)
	return &admission.VersionedAttributes{
		Attributes: attributes, VersionedKind: known.GroupVersionKind(),
		VersionedObject: admission.NewLazyObject(object), VersionedOldObject: admission.NewLazyObject(oldObject),
	}
}

// labelled returns a copy of the trial with labels that satisfy the selectors, or nil if there are none.
func (t *trial) labelled(constraints ...*v1.MatchResources) *trial {
	var objects, namespaces []*metav1.LabelSelector
	for _, c := range constraints {
		objects = append(objects, c.ObjectSelector)
		namespaces = append(namespaces, c.NamespaceSelector)
	}
	ofObject, ok := labelsFor(objects...)
	if !ok {
		return nil
	}
	ofNamespace, ok := labelsFor(namespaces...)
	if !ok {
		return nil
	}
	changed := *t
	isNamespace := t.kind() == "Namespace"
	if isNamespace {
		ofObject = labels.Merge(ofObject, ofNamespace)
	}
	changed.object = withLabels(t.object, ofObject)
	changed.oldObject = withLabels(t.oldObject, ofObject)
	name := cmp.Or(ofNamespace[corev1.LabelMetadataName], t.any().GetNamespace())
	if name == "" || isNamespace {
		return &changed
	}
	for _, object := range []*unstructured.Unstructured{changed.object, changed.oldObject} {
		if object != nil {
			object.SetNamespace(name)
		}
	}
	changed.namespace = &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelMetadataName: name}}}
	maps.Copy(changed.namespace.Labels, ofNamespace)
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
func (t *trial) isFromCluster() bool { return t.removesFinalizer || t.user == node }

// activation returns the activation for a policy's expressions. Unknown params are unknown values. Users have no
// permissions, and the permissions of cluster components are unknown.
func (t *trial) activation(l *linter, p *policy, b *binding) (*evaluator.Activation, error) {
	in := &evaluator.Input{Request: t.attributes(), Resource: t.resource, Namespace: t.namespace, Authorizer: authorizerfactory.NewAlwaysDenyAuthorizer()}
	if t.isFromCluster() {
		in.Unknown = []string{plugincel.AuthorizerVarName, plugincel.RequestResourceAuthorizerVarName}
	}
	switch param := l.paramOf(p, b); {
	case param != nil:
		in.Param = param
	case p.Spec.ParamKind != nil && (b == nil || b.Spec.ParamRef != nil):
		in.Unknown = append(in.Unknown, plugincel.ParamsVarName)
	}
	return p.compiler.NewActivation(l.ctx, in)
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
		case x.role == variable, x.role == mutation, x.role == message && (last == types.True || types.IsError(last)):
		case x.role == matchCondition:
			o.values[x] = conditions.Evaluate(x.program)
			if o.values[x] == types.False {
				return false
			}
		default:
			last = others.Evaluate(x.program)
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
	case x.role == matchCondition:
		return o.State == trace.ConditionsFailed
	case x.role == validation || x.role == message:
		return o.failure(x.index) != nil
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
		return x.role != message && fails || x.role == validation && value == types.False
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
