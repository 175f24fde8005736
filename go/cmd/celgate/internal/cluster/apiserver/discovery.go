package apiserver

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// apiResource is a served resource or subresource, such as deployments or deployments/scale.
type apiResource struct {
	schema.GroupVersionResource
	// kind of a subresource may have another group.
	kind schema.GroupVersionKind
	// singular is "" if it is the kind in lower case.
	singular   string
	namespaced bool
}

func (r apiResource) isTopLevel() bool { return !strings.Contains(r.Resource, "/") }

func builtInResources(group *genericapiserver.APIGroupInfo) (all []apiResource, err error) {
	for _, version := range group.PrioritizedVersions {
		storages := group.VersionedResourcesStorageMap[version.Version]
		for _, name := range slices.Sorted(maps.Keys(storages)) {
			kind, err := endpoints.GetResourceKind(version, storages[name], group.Scheme)
			if err != nil {
				return nil, err
			}
			parent, _, _ := strings.Cut(name, "/")
			scoper, isScoped := storages[parent].(rest.Scoper)
			all = append(all, apiResource{version.WithResource(name), kind, "", isScoped && scoper.NamespaceScoped()})
		}
	}
	return all, nil
}

func customResources(custom []*apiextensionsv1.CustomResourceDefinition) (all []apiResource) {
	for _, definition := range custom {
		names := &definition.Spec.Names
		namespaced := definition.Spec.Scope == apiextensionsv1.NamespaceScoped
		for _, served := range definition.Spec.Versions {
			if !served.Served {
				continue
			}
			version := schema.GroupVersion{Group: definition.Spec.Group, Version: served.Name}
			kind := version.WithKind(names.Kind)
			all = append(all, apiResource{version.WithResource(names.Plural), kind, names.Singular, namespaced})
			if served.Subresources != nil && served.Subresources.Status != nil {
				all = append(all, apiResource{version.WithResource(names.Plural + "/status"), kind, "", namespaced})
			}
			if served.Subresources != nil && served.Subresources.Scale != nil {
				all = append(all, apiResource{version.WithResource(names.Plural + "/scale"), scaleKind, "", namespaced})
			}
		}
	}
	return all
}

var scaleKind = schema.GroupVersionKind{Group: "autoscaling", Version: "v1", Kind: "Scale"}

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

// Resources returns the resources and subresources of a version, with their name, kind and scope.
func (s *Server) Resources(version schema.GroupVersion) (found []metav1.APIResource) {
	all := customResources(s.definitionsBy(byGroup, version.Group))
	if group, _ := s.group(version.Group); group != nil { // requests for the group report its error
		all = slices.Concat(group.resources, all)
	}
	for _, r := range all {
		if r.Version == version.Version {
			found = append(found, metav1.APIResource{Name: r.Resource, Kind: r.kind.Kind, Namespaced: r.namespaced})
		}
	}
	return found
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

// Served returns all kinds that the server serves.
func (s *Server) Served() []schema.GroupVersionKind { return s.served(s.definedKinds()) }

// ServedNow returns a function for the current result of Served. Listing the built-in kinds takes long, and is often not needed.
func (s *Server) ServedNow() func() []schema.GroupVersionKind {
	custom := s.definedKinds()
	return sync.OnceValue(func() []schema.GroupVersionKind { return s.served(custom) })
}

func (s *Server) served(custom []*apiextensionsv1.CustomResourceDefinition) (all []schema.GroupVersionKind) {
	resources := customResources(custom)
	for name := range s.groups.providers {
		if group, err := s.group(name); err == nil {
			resources = append(resources, group.resources...)
		}
	}
	for _, r := range lists.Filter(resources, apiResource.isTopLevel) {
		all = append(all, r.GroupVersion().WithKind(r.kind.Kind))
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
func (s *Server) CustomKinds(group string) []string {
	return lists.Map(s.definitionsBy(byGroup, group), func(d *apiextensionsv1.CustomResourceDefinition) string { return d.Spec.Names.Kind })
}

// DefinesAny reports whether a condition holds for the group and kind of any CRD.
func (s *Server) DefinesAny(holds func(group, kind string) bool) bool {
	return slices.ContainsFunc(s.definedKinds(), func(d *apiextensionsv1.CustomResourceDefinition) bool { return holds(d.Spec.Group, d.Spec.Names.Kind) })
}

// Subresources returns the names of the subresources of a resource.
func (s *Server) Subresources(resource schema.GroupVersionResource) (names []string, err error) {
	if _, err := s.group(resource.Group); err != nil {
		return nil, err
	}
	for _, r := range s.Resources(resource.GroupVersion()) {
		if name, ok := strings.CutPrefix(r.Name, resource.Resource+"/"); ok {
			names = append(names, name)
		}
	}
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
	for _, r := range customResources(s.definedKinds()) {
		if parent, ok := strings.CutSuffix(r.Resource, "/scale"); ok {
			candidates = append(candidates, r.GroupVersion().WithResource(parent))
		}
	}
	areVersionsOfOne := func(a, b schema.GroupVersionResource) bool { return a.GroupResource() == b.GroupResource() }
	exists := func(resource schema.GroupVersionResource) bool { return s.Has(resource.GroupResource(), key) }
	return lists.Filter(slices.CompactFunc(candidates, areVersionsOfOne), exists)
}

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
