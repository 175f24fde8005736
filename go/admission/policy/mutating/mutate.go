package mutating

import (
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"

	"github.com/celgate/celgate/go/internal/serverversion"
	"github.com/celgate/celgate/go/internal/trace"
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
	if !m.Patched {
		reason := trace.Fallback(m.Text)
		if strings.HasPrefix(m.Text, "{") {
			reason = trace.FallbackValue
			if !p.plan.PlainMode {
				if err := rejection(m.Text, object); err != nil {
					return false, err
				}
			}
		}
		return true, p.mutateWithFallback(m, object, reason)
	}
	var prepared *preparedPatch
	if cache := &evaluatorOf(p.plan, m).patches[m.Mutation]; p.plan.PlainMode {
		prepared = &preparedPatch{general: parsePatch(cache.patchType, m.Text)}
	} else {
		prepared = cache.prepare(m.Text, object)
	}
	if prepared.general == nil {
		return true, p.mutateWithFallback(m, object, trace.FallbackValue)
	}
	if _, merges := prepared.general.(configuration); merges && !serverversion.MergesDuplicateKeys() {
		if _, err := object.converter.ObjectToTyped(object.VersionedObject.Object()); err != nil {
			return false, fmt.Errorf("error applying patch: failed to convert original object to typed object: %w", err)
		}
	}
	if !p.plan.PlainMode {
		if changed, supported, err := object.apply(prepared); supported {
			return changed, err
		}
		p.noteFallback(m, trace.FallbackObject)
	}
	result, err := prepared.general.patch(object, object.VersionedObject.Object())
	if err != nil {
		return false, err
	}
	return true, object.replace(result)
}

// noteFallback makes a fallback visible in the metrics, the log and the trace. The plain mode has fallbacks that the normal mode
// avoids, so only the trace shows them.
func (p *pass) noteFallback(m *wire.Entry, reason trace.Fallback) {
	p.fallback = reason
	if !p.plan.PlainMode {
		evaluatorOf(p.plan, m).noteFallback(p.ctx, int(m.Mutation), reason)
	}
}

// mutateWithFallback evaluates and applies a mutation with upstream's evaluator.
func (p *pass) mutateWithFallback(m *wire.Entry, object *object, reason trace.Fallback) error {
	p.noteFallback(m, reason)
	var err error
	request := patch.Request{
		MatchedResource:     p.plan.Matches[m.Match].Resource,
		VersionedAttributes: object.VersionedAttributes,
		ObjectInterfaces:    p.objects.Interfaces,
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
		object.readTyped()
	}
	result, err := evaluatorOf(p.plan, m).fallbackPatch(p.ctx, int(m.Mutation), request)
	if err != nil {
		return err
	}
	return object.replace(result)
}

// namespaceObject returns the request's namespace, nil if it has none. It returns nil for Namespace requests.
func (p *pass) namespaceObject() (*corev1.Namespace, error) {
	a := p.objects.Attributes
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
