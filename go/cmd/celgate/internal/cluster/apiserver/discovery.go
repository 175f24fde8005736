package apiserver

import (
	"maps"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
)

// Discover returns the discovery document at a path, or nil.
func (s *Server) Discover(path string) any {
	switch path {
	case "/version":
		return kubeversion.Info()
	case "/api":
		return &metav1.APIVersions{Versions: []string{"v1"}}
	case "/apis":
		return s.groupList()
	}
	_, name, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	version, err := schema.ParseGroupVersion(name)
	if err != nil || path != root(version)+"/"+name {
		return nil
	}
	resources := s.Resources(version)
	if len(resources) == 0 {
		return nil
	}
	return &metav1.APIResourceList{GroupVersion: name, APIResources: resources}
}

// Resources returns the resources and subresources of a version, with their name, kind and scope. They must not be changed.
func (s *Server) Resources(version schema.GroupVersion) []metav1.APIResource {
	resources := s.builtInResources(version)
	for _, definition := range s.definitionsBy(byGroup, version.Group) {
		resources = append(resources, customResources(definition, version.Version)...)
	}
	return resources
}

// Discovered returns the kinds in all discovery documents. Unlike Served, it has those of subresources.
func (s *Server) Discovered() (kinds []schema.GroupVersionKind) {
	haveSameVersion := func(a, b schema.GroupVersionKind) bool { return a.GroupVersion() == b.GroupVersion() }
	for _, first := range slices.CompactFunc(s.Served(), haveSameVersion) {
		for _, resource := range s.Resources(first.GroupVersion()) {
			kinds = append(kinds, first.GroupVersion().WithKind(resource.Kind))
		}
	}
	return kinds
}

func (s *Server) groupList() *metav1.APIGroupList {
	list := &metav1.APIGroupList{}
	var last schema.GroupVersion
	for _, kind := range s.Served() {
		if kind.Group == "" || kind.GroupVersion() == last {
			continue
		}
		if kind.Group != last.Group {
			list.Groups = append(list.Groups, metav1.APIGroup{Name: kind.Group})
		}
		last = kind.GroupVersion()
		group := &list.Groups[len(list.Groups)-1]
		group.Versions = append(group.Versions, metav1.GroupVersionForDiscovery{GroupVersion: last.String(), Version: last.Version})
	}
	return list
}

func (s *Server) builtInResources(version schema.GroupVersion) (resources []metav1.APIResource) {
	group, err := s.group(version.Group)
	if err != nil || group == nil {
		return nil
	}
	if cached, ok := s.groups.resources.Load(version); ok {
		return slices.Clip(cached.([]metav1.APIResource))
	}
	storages := group.VersionedResourcesStorageMap[version.Version]
	for _, name := range slices.Sorted(maps.Keys(storages)) {
		parent, _, _ := strings.Cut(name, "/")
		scoper, isScoped := storages[parent].(rest.Scoper)
		if kind, err := endpoints.GetResourceKind(version, storages[name], group.Scheme); err == nil {
			resources = append(resources, metav1.APIResource{Name: name, Kind: kind.Kind, Namespaced: isScoped && scoper.NamespaceScoped()})
		}
	}
	s.groups.resources.Store(version, resources)
	return slices.Clip(resources)
}

func customResources(definition *apiextensionsv1.CustomResourceDefinition, version string) (resources []metav1.APIResource) {
	names := definition.Spec.Names
	namespaced := definition.Spec.Scope == apiextensionsv1.NamespaceScoped
	for _, served := range definition.Spec.Versions {
		if served.Name != version || !served.Served {
			continue
		}
		resources = append(resources, metav1.APIResource{Name: names.Plural, Kind: names.Kind, Namespaced: namespaced})
		if served.Subresources != nil && served.Subresources.Scale != nil {
			resources = append(resources, metav1.APIResource{Name: names.Plural + "/scale", Kind: "Scale", Namespaced: namespaced})
		}
	}
	return resources
}
