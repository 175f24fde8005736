package mutating

import (
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"

	"github.com/celgate/celgate/go/internal/wire"
)

// paramOf returns the param with which a mutation is evaluated. Its name is empty if there is none.
func paramOf(m *wire.Entry) types.NamespacedName {
	return types.NamespacedName{Namespace: m.ParamNamespace, Name: m.ParamName}
}

// mutate applies a mutation, using the fallback if necessary. It reports whether the object may have changed.
func (p *pass) mutate(m *wire.Entry, object *object) (changed bool, err error) {
	if object.converter == nil {
		object.converter = p.dispatcher.converters.GetTypeConverter(object.VersionedKind)
		object.convertible = object.isConvertible()
	}
	if object.converter == nil {
		return false, apierrors.NewServiceUnavailable(fmt.Sprintf(
			"Resource kind %s not found. There can be a delay between when CustomResourceDefinitions are created and when they are available.",
			object.VersionedKind,
		))
	}
	if m.Failed {
		return false, errors.New(m.Text)
	}
	if m.Patched && object.convertible {
		if change := evaluatorOf(p.plan, m).patches[m.Mutation].prepare(m.Text, object); change != nil {
			if changed, supported := object.apply(change); supported {
				return changed, nil
			}
		}
	}
	return true, p.mutateWithFallback(m, object)
}

// mutateWithFallback applies a mutation that the core or the patch packages do not support, using upstream's evaluator.
func (p *pass) mutateWithFallback(m *wire.Entry, object *object) error {
	var err error
	request := patch.Request{
		MatchedResource:     p.plan.Matches[m.Match].Resource,
		VersionedAttributes: object.VersionedAttributes,
		ObjectInterfaces:    p.objects.interfaces,
		TypeConverter:       object.converter,
	}
	if request.Namespace, err = p.namespaceObject(); err != nil {
		return err
	}
	request.OptionalVariables = plugincel.OptionalVariableBindings{Authorizer: p.evaluator.AuthorizerOf(&p.work.Work)}
	if m.ParamName != "" {
		if request.OptionalVariables.VersionedParams, err = p.plan.Param(p.work, m.Hook, paramOf(m)); err != nil {
			return err
		}
	}
	if !m.Plain {
		//lint:ignore SA1019 upstream's match conditions set it, too
		object.VersionedObject.UseSchemalessTypeRef, object.VersionedOldObject.UseSchemalessTypeRef = true, true
	}
	result, err := evaluatorOf(p.plan, m).fallbackPatch(p.ctx, int(m.Mutation), request)
	if err != nil {
		return err
	}
	return object.replace(result)
}

// namespaceObject returns the request's namespace, nil if it has none. It returns nil for Namespace requests.
func (p *pass) namespaceObject() (*corev1.Namespace, error) {
	a := p.objects.attributes
	name := a.GetNamespace()
	if name == "" || a.GetKind() == corev1.SchemeGroupVersion.WithKind("Namespace") {
		return nil, nil
	}
	namespace, err := p.evaluator.Namespaces.Find(p.ctx, name)
	if err != nil {
		return nil, missingNamespace(err, name)
	}
	return namespace, nil
}

// missingNamespace returns upstream's error for a failed namespace lookup.
func missingNamespace(err error, name string) error {
	if status := (*apierrors.StatusError)(nil); errors.As(err, &status) {
		return status
	}
	return apierrors.NewNotFound(schema.GroupResource{Resource: "namespaces"}, name)
}
