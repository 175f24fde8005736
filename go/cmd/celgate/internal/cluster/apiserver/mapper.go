package apiserver

import (
	"cmp"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// restMapper maps the kinds that the server serves. It builds a group's storage on first use.
type restMapper struct {
	meta.RESTMapper // nil: methods that are not overridden must not be called

	server *Server
}

// of returns the mapper of a built-in group, or else of some CRDs.
func (m restMapper) of(name string, custom []*apiextensionsv1.CustomResourceDefinition) (meta.RESTMapper, error) {
	group, err := m.server.group(name)
	if group == nil {
		return newMapper(nil, customResources(custom)), err
	}
	return group.mapper, nil
}

func newMapper(preferred []schema.GroupVersion, resources []apiResource) meta.RESTMapper {
	mapper := meta.NewDefaultRESTMapper(preferred)
	for _, r := range lists.Filter(resources, apiResource.isTopLevel) {
		scope := meta.RESTScopeRoot
		if r.namespaced {
			scope = meta.RESTScopeNamespace
		}
		singular := r.GroupVersion().WithResource(cmp.Or(r.singular, strings.ToLower(r.kind.Kind)))
		mapper.AddSpecific(r.kind, r.GroupVersionResource, singular, scope)
	}
	return mapper
}

// KindFor implements meta.RESTMapper.
func (m restMapper) KindFor(resource schema.GroupVersionResource) (schema.GroupVersionKind, error) {
	mapper, err := m.of(resource.Group, m.server.definitionsBy(byGroup, resource.Group))
	if err != nil {
		return schema.GroupVersionKind{}, err
	}
	return mapper.KindFor(resource)
}

// RESTMapping implements meta.RESTMapper.
func (m restMapper) RESTMapping(kind schema.GroupKind, versions ...string) (*meta.RESTMapping, error) {
	mapper, err := m.of(kind.Group, m.server.definitionsBy(byKind, kind.String()))
	if err != nil {
		return nil, err
	}
	return mapper.RESTMapping(kind, versions...)
}
