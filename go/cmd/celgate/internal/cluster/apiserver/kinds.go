package apiserver

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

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
