package apiserver

import (
	"cmp"
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured/unstructuredscheme"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/kubernetes/pkg/api/legacyscheme"

	"github.com/celgate/celgate/go/internal/trace"
)

// Admission is a request as it reaches admission.
type Admission struct {
	Operation       admission.Operation
	Resource        schema.GroupVersionResource
	Subresource     string
	Kind            schema.GroupVersionKind
	Namespace, Name string
	// Object and OldObject are in the registry's internal form, as returned by Decode. One of them may be nil.
	Object, OldObject runtime.Object
	// User defaults to an administrator.
	User user.Info
	// Equivalent maps resources that serve the same objects.
	Equivalent runtime.EquivalentResourceMapper
	// SkipMutations skips the mutating policies.
	SkipMutations bool
}

// Evaluate evaluates all policies for a request. It skips the other plugins and API validation, which may have become
// stricter since an object was created. Validating policies are evaluated even if a mutating policy denies the request.
// It only returns errors that no policy caused, such as an unknown namespace.
func (s *Server) Evaluate(ctx context.Context, r *Admission) (*Evaluated, error) {
	e := &Evaluated{}
	o := interfacesOf(r)
	a := r.attributes(r.Object)
	var err error
	if !r.SkipMutations && s.mutating.Handles(r.Operation) && s.hasMutatingPolicies() {
		withSchemas(func() bool {
			a = r.attributes(r.Object.DeepCopyObject())
			if err = s.mutate(ctx, e, a, o); err == nil && a.GetReinvocationContext().ShouldReinvoke() {
				a.GetReinvocationContext().SetIsReinvoke()
				err = s.mutate(ctx, e, a, o)
			}
			return e.hasFailedMutation()
		})
	}
	if _, denied := e.Trace.Denial(); err != nil && !denied {
		return nil, err
	}
	err = s.validate(ctx, e, a, o)
	_, e.DeniedByPolicy = e.Trace.Denial()
	if err != nil && !e.DeniedByPolicy {
		return nil, err
	}
	return e, nil
}

func (s *Server) hasMutatingPolicies() bool {
	return len(s.policies.Policies) > 0 && s.policies.Policies[0].Mutating
}

func (r *Admission) attributes(object runtime.Object) admission.Attributes {
	options := map[admission.Operation]runtime.Object{
		admission.Create: &metav1.CreateOptions{TypeMeta: metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "CreateOptions"}},
		admission.Update: &metav1.UpdateOptions{TypeMeta: metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "UpdateOptions"}},
		admission.Delete: &metav1.DeleteOptions{TypeMeta: metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "DeleteOptions"}},
	}[r.Operation]
	sender := cmp.Or[user.Info](r.User, administrator)
	return admission.NewAttributesRecord(object, r.OldObject, r.Kind, r.Namespace, r.Name, r.Resource, r.Subresource, r.Operation, options, false, sender)
}

// Decode converts a valid object to the registry's internal form.
func Decode(object *unstructured.Unstructured) (runtime.Object, error) {
	kind := object.GroupVersionKind()
	if !legacyscheme.Scheme.Recognizes(kind) {
		return object, nil
	}
	data, err := object.MarshalJSON()
	if err != nil {
		return nil, err
	}
	return runtime.Decode(legacyscheme.Codecs.UniversalDecoder(), data)
}

func interfacesOf(r *Admission) admission.ObjectInterfaces {
	scheme := legacyscheme.Scheme
	o := &admission.RuntimeObjectInterfaces{
		ObjectCreater: scheme, ObjectTyper: scheme, ObjectDefaulter: scheme, ObjectConvertor: scheme,
		EquivalentResourceMapper: r.Equivalent,
	}
	if !scheme.Recognizes(r.Kind) {
		o.ObjectCreater = unstructuredscheme.NewUnstructuredCreator()
		o.ObjectConvertor = customConvertor{}
	}
	return o
}

// withObject is a request with another object.
type withObject struct {
	withoutAnnotations
	object runtime.Object
}

// GetObject implements admission.Attributes.
func (w withObject) GetObject() runtime.Object { return w.object }

// Object returns the object that the validating policies have seen, or nil.
func (e *Evaluated) Object() map[string]any {
	if !e.Validated || e.Request.GetObject() == nil {
		return nil
	}
	versioned, err := admission.ConvertToGVK(e.Request.GetObject(), e.Request.GetKind(), e.Interfaces)
	if err != nil { // the policies have failed with it, too
		return nil
	}
	object, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(versioned) // nil for an error
	return object
}

// Revalidate evaluates the validating policies for a request of the current session, as if it had another object. It
// returns nil if that object cannot be decoded.
func (s *Server) Revalidate(ctx context.Context, e *Evaluated, object map[string]any) *trace.Trace {
	versioned := &unstructured.Unstructured{Object: object}
	versioned.SetGroupVersionKind(e.Request.GetKind())
	decoded, err := Decode(versioned)
	if err != nil {
		return nil
	}
	trial := &Evaluated{}
	_ = s.validate(ctx, trial, withObject{withoutAnnotations{e.Request}, decoded}, e.Interfaces) // the trace has the denial
	return &trial.Trace
}
