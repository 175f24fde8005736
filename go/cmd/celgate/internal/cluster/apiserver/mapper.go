package apiserver

import (
	"cmp"
	"strings"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/rest"
)

// restMapper maps the kinds that the server serves. It builds a group's storage on first use.
type restMapper struct {
	meta.RESTMapper // nil: methods that are not overridden must not be called

	server *Server
	// builtIn caches the mappers of built-in groups by group name.
	builtIn *sync.Map
}

// of returns the mapper of a built-in group, or else of some CRDs.
func (m restMapper) of(name string, custom []*apiextensionsv1.CustomResourceDefinition) (*meta.DefaultRESTMapper, error) {
	group, err := m.server.group(name)
	if err != nil {
		return nil, err
	}
	if group == nil {
		return customMapper(custom), nil
	}
	if known, ok := m.builtIn.Load(name); ok {
		return known.(*meta.DefaultRESTMapper), nil
	}
	mapper := meta.NewDefaultRESTMapper(group.PrioritizedVersions)
	for _, version := range group.PrioritizedVersions {
		resources := group.VersionedResourcesStorageMap[version.Version]
		for resource, storage := range resources {
			if strings.Contains(resource, "/") {
				continue
			}
			kind, err := endpoints.GetResourceKind(version, storage, group.Scheme)
			if err != nil {
				return nil, err
			}
			singular := strings.ToLower(kind.Kind)
			if provider, ok := storage.(rest.SingularNameProvider); ok {
				singular = provider.GetSingularName()
			}
			scope := meta.RESTScopeRoot
			if scoper, ok := storage.(rest.Scoper); ok && scoper.NamespaceScoped() {
				scope = meta.RESTScopeNamespace
			}
			mapper.AddSpecific(kind, version.WithResource(resource), version.WithResource(singular), scope)
		}
	}
	m.builtIn.Store(name, mapper)
	return mapper, nil
}

func customMapper(custom []*apiextensionsv1.CustomResourceDefinition) *meta.DefaultRESTMapper {
	mapper := meta.NewDefaultRESTMapper(nil)
	for _, definition := range custom {
		scope := meta.RESTScopeRoot
		if definition.Spec.Scope == apiextensionsv1.NamespaceScoped {
			scope = meta.RESTScopeNamespace
		}
		for _, served := range definition.Spec.Versions {
			if !served.Served {
				continue
			}
			version := schema.GroupVersion{Group: definition.Spec.Group, Version: served.Name}
			names := definition.Spec.Names
			singular := cmp.Or(names.Singular, strings.ToLower(names.Kind))
			mapper.AddSpecific(version.WithKind(names.Kind), version.WithResource(names.Plural), version.WithResource(singular), scope)
		}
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
