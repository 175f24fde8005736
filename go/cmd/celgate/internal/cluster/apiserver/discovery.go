package apiserver

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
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

// Served returns all kinds that the server serves.
func (s *Server) Served() []schema.GroupVersionKind { return s.served(s.definedKinds()) }

// ServedNow returns a function for the current result of Served. Listing the built-in kinds takes long, and is often not needed.
func (s *Server) ServedNow() func() []schema.GroupVersionKind {
	custom := s.definedKinds()
	return sync.OnceValue(func() []schema.GroupVersionKind { return s.served(custom) })
}

func (s *Server) served(custom []*apiextensionsv1.CustomResourceDefinition) (all []schema.GroupVersionKind) {
	for _, provider := range s.providers() {
		group, err := s.group(provider.GroupName())
		if err != nil || group == nil {
			continue
		}
		for _, version := range group.PrioritizedVersions {
			for _, resource := range s.builtInResources(version) {
				if !strings.Contains(resource.Name, "/") {
					all = append(all, version.WithKind(resource.Kind))
				}
			}
		}
	}
	for _, definition := range custom {
		for _, version := range definition.Spec.Versions {
			if version.Served {
				all = append(all, schema.GroupVersionKind{Group: definition.Spec.Group, Version: version.Name, Kind: definition.Spec.Names.Kind})
			}
		}
	}
	slices.SortFunc(all, func(a, b schema.GroupVersionKind) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Version, b.Version), cmp.Compare(a.Kind, b.Kind))
	})
	return all
}

// Defines reports whether there is a CRD for a kind.
func (s *Server) Defines(kind schema.GroupKind) bool {
	return len(s.definitionsBy(byKind, kind.String())) > 0
}

// CustomKinds returns the kinds of the CRDs of a group.
func (s *Server) CustomKinds(group string) (all []string) {
	for _, definition := range s.definitionsBy(byGroup, group) {
		all = append(all, definition.Spec.Names.Kind)
	}
	return all
}

// Subresources returns the names of the subresources of a resource.
func (s *Server) Subresources(resource schema.GroupVersionResource) (names []string, err error) {
	if definition := s.definition(resource.GroupResource()); definition != nil {
		for _, version := range definition.Spec.Versions {
			if version.Name != resource.Version || version.Subresources == nil {
				continue
			}
			if version.Subresources.Status != nil {
				names = append(names, "status")
			}
			if version.Subresources.Scale != nil {
				names = append(names, "scale")
			}
		}
		return names, nil
	}
	group, err := s.group(resource.Group)
	if err != nil || group == nil {
		return nil, err
	}
	for name := range group.VersionedResourcesStorageMap[resource.Version] {
		if parent, subresource, ok := strings.Cut(name, "/"); ok && parent == resource.Resource {
			names = append(names, subresource)
		}
	}
	slices.Sort(names)
	return names, nil
}

// CanGet reports whether the objects of a resource can be read. Reviews can only be created.
func (s *Server) CanGet(resource schema.GroupVersionResource) bool {
	group, err := s.group(resource.Group)
	if err != nil || group == nil {
		return err == nil
	}
	_, ok := group.VersionedResourcesStorageMap[resource.Version][resource.Resource].(rest.Getter)
	return ok
}

// Scaled returns the resources with a scale subresource that have an object under key.
func (s *Server) Scaled(key string) []schema.GroupVersionResource {
	candidates := []schema.GroupVersionResource{
		{Group: "apps", Version: "v1", Resource: "deployments"},
		{Group: "apps", Version: "v1", Resource: "statefulsets"},
		{Group: "apps", Version: "v1", Resource: "replicasets"},
		{Version: "v1", Resource: "replicationcontrollers"},
	}
	for _, definition := range s.definedKinds() {
		for _, version := range definition.Spec.Versions {
			if version.Served && version.Subresources != nil && version.Subresources.Scale != nil {
				candidates = append(candidates, schema.GroupVersionResource{
					Group: definition.Spec.Group, Version: version.Name, Resource: definition.Spec.Names.Plural,
				})
				break
			}
		}
	}
	exists := func(resource schema.GroupVersionResource) bool { return s.Has(resource.GroupResource(), key) }
	return lists.Filter(candidates, exists)
}
