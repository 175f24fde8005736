package harness

import (
	"context"
	"fmt"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
)

// ClusterSpec describes the content of a cluster.
type ClusterSpec struct {
	Policies []*v1.ValidatingAdmissionPolicy
	Bindings []*v1.ValidatingAdmissionPolicyBinding
	// Mutating has the MutatingAdmissionPolicies.
	Mutating         []*v1.MutatingAdmissionPolicy
	MutatingBindings []*v1.MutatingAdmissionPolicyBinding
	Namespaces       []*corev1.Namespace
	Webhooks         []*v1.ValidatingWebhookConfiguration
	// Static has the policies of manifests, nil if the server has none configured.
	Static *Static
	// Params are of types that client-go knows, or unstructured objects of one of Kinds.
	Params []runtime.Object
	// Kinds are the custom kinds that are served.
	Kinds []Kind
	// Mapper is the plugin's RESTMapper. If it is nil, a default one knows Kinds and a few built-in kinds.
	Mapper meta.RESTMapper
	// Authorize answers authorization checks. If it is nil, everything is allowed.
	Authorize func(authorizer.Attributes) (authorizer.Decision, string, error)
}

// Kind is a custom kind.
type Kind struct {
	Kind       schema.GroupVersionKind
	Resource   schema.GroupVersionResource
	Namespaced bool
}

// Request is an admission request.
type Request struct {
	Object, OldObject runtime.Object
	Kind              schema.GroupVersionKind
	Resource          schema.GroupVersionResource
	Subresource       string
	Namespace, Name   string
	Operation         admission.Operation
	Options           runtime.Object
	DryRun            bool
	User              user.Info
	// Ended means that the request's context has ended before the request is sent, as if the client had disconnected.
	Ended bool
	// Reinvocation is only for plugins that change requests.
	Reinvocation Reinvocation
	// Outage may be nil. It takes effect only in State.Record.
	Outage *Outage
}

// attributes returns new attributes for the request. Attributes collect annotations, so each attempt needs its own.
func (r *Request) attributes() admission.Attributes {
	subject := r.User
	if subject == nil {
		subject = &user.DefaultInfo{Name: "alice", Groups: []string{"developers", "system:authenticated"}}
	}
	return admission.NewAttributesRecord(r.Object, r.OldObject, r.Kind, r.Namespace,
		r.Name, r.Resource, r.Subresource, r.Operation, r.Options, r.DryRun, subject)
}

// Default sets the defaults that the API server sets before it stores policies and bindings.
func (spec *ClusterSpec) Default() {
	for _, policy := range spec.Policies {
		defaultStored(policy)
	}
	for _, binding := range spec.Bindings {
		defaultStored(binding)
	}
	if spec.Static != nil {
		spec.Static.Default()
	}
}

// setVersions sets the resourceVersions of policies and bindings. Engines notice changes by them.
func (spec *ClusterSpec) setVersions() {
	for i, policy := range spec.Policies {
		policy.ResourceVersion = fmt.Sprintf("1%d", i)
	}
	for i, binding := range spec.Bindings {
		binding.ResourceVersion = fmt.Sprintf("2%d", i)
	}
}

func defaultStored(object runtime.Object) {
	switch object := object.(type) {
	case *v1.ValidatingAdmissionPolicy:
		if object.Spec.FailurePolicy == nil {
			object.Spec.FailurePolicy = pointer(v1.Fail)
		}
		defaultMatch(object.Spec.MatchConstraints)
	case *v1.ValidatingAdmissionPolicyBinding:
		defaultMatch(object.Spec.MatchResources)
		if ref := object.Spec.ParamRef; ref != nil && ref.ParameterNotFoundAction == nil {
			ref.ParameterNotFoundAction = pointer(v1.DenyAction)
		}
	}
}

func defaultMatch(match *v1.MatchResources) {
	if match == nil {
		return
	}
	if match.MatchPolicy == nil {
		match.MatchPolicy = pointer(v1.Equivalent)
	}
	if match.NamespaceSelector == nil {
		match.NamespaceSelector = &metav1.LabelSelector{}
	}
	if match.ObjectSelector == nil {
		match.ObjectSelector = &metav1.LabelSelector{}
	}
	for _, rules := range [][]v1.NamedRuleWithOperations{match.ResourceRules, match.ExcludeResourceRules} {
		for i := range rules {
			if rules[i].Scope == nil {
				rules[i].Scope = pointer(v1.AllScopes)
			}
		}
	}
}

func pointer[T any](value T) *T { return &value }

// specAuthorizer answers with ClusterSpec.Authorize.
type specAuthorizer struct{ spec *ClusterSpec }

func (a specAuthorizer) Authorize(_ context.Context, attributes authorizer.Attributes) (authorizer.Decision, string, error) {
	if a.spec.Authorize == nil {
		return authorizer.DecisionAllow, "", nil
	}
	return a.spec.Authorize(attributes)
}

// AuthorizeByVerb answers authorization checks by their verb: allow, deny, explode (an error), or no opinion for
// others.
func AuthorizeByVerb(a authorizer.Attributes) (authorizer.Decision, string, error) {
	switch a.GetVerb() {
	case "allow":
		return authorizer.DecisionAllow, "allowed " + a.GetResource(), nil
	case "deny":
		return authorizer.DecisionDeny, "denied " + a.GetUser().GetName(), nil
	case "explode":
		return authorizer.DecisionNoOpinion, "", fmt.Errorf("no answer for %s%s", a.GetResource(), a.GetPath())
	}
	return authorizer.DecisionNoOpinion, "", nil
}
