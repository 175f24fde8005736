package apiserver

import (
	"fmt"
	"maps"
	"net/http"
	"strings"
	"sync"

	"github.com/emicklei/go-restful/v3"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	"k8s.io/kube-aggregator/pkg/apis/apiregistration"
	apiservicerest "k8s.io/kube-aggregator/pkg/registry/apiservice/rest"
	admissionregistrationrest "k8s.io/kubernetes/pkg/registry/admissionregistration/rest"
	appsrest "k8s.io/kubernetes/pkg/registry/apps/rest"
	authenticationrest "k8s.io/kubernetes/pkg/registry/authentication/rest"
	authorizationrest "k8s.io/kubernetes/pkg/registry/authorization/rest"
	autoscalingrest "k8s.io/kubernetes/pkg/registry/autoscaling/rest"
	batchrest "k8s.io/kubernetes/pkg/registry/batch/rest"
	certificatesrest "k8s.io/kubernetes/pkg/registry/certificates/rest"
	coordinationrest "k8s.io/kubernetes/pkg/registry/coordination/rest"
	discoveryrest "k8s.io/kubernetes/pkg/registry/discovery/rest"
	eventsrest "k8s.io/kubernetes/pkg/registry/events/rest"
	flowcontrolrest "k8s.io/kubernetes/pkg/registry/flowcontrol/rest"
	networkingrest "k8s.io/kubernetes/pkg/registry/networking/rest"
	noderest "k8s.io/kubernetes/pkg/registry/node/rest"
	policyrest "k8s.io/kubernetes/pkg/registry/policy/rest"
	resourcerest "k8s.io/kubernetes/pkg/registry/resource/rest"
	schedulingrest "k8s.io/kubernetes/pkg/registry/scheduling/rest"
	storagerest "k8s.io/kubernetes/pkg/registry/storage/rest"
	svmrest "k8s.io/kubernetes/pkg/registry/storagemigration/rest"
)

// provider builds the REST storage of an API group.
type provider func(serverstorage.APIResourceConfigSource, generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error)

// providers returns the API groups that kube-apiserver serves by default.
func (s *Server) providers() map[string]provider {
	policies := admissionregistrationrest.RESTStorageProvider{Authorizer: s.authorizer, DiscoveryClient: s.client.Discovery()}
	authorization := authorizationrest.RESTStorageProvider{Authorizer: s.authorizer, RuleResolver: s.rules}
	resource := resourcerest.RESTStorageProvider{NamespaceClient: s.client.CoreV1().Namespaces(), Authorizer: s.authorizer}
	return map[string]provider{
		"":                             s.newCoreStorage,
		"admissionregistration.k8s.io": policies.NewRESTStorage,
		"apiextensions.k8s.io":         newDefinitionStorage,
		"apiregistration.k8s.io":       newAPIServiceStorage,
		"apps":                         appsrest.StorageProvider{}.NewRESTStorage,
		"authentication.k8s.io":        authenticationrest.RESTStorageProvider{}.NewRESTStorage,
		"authorization.k8s.io":         authorization.NewRESTStorage,
		"autoscaling":                  autoscalingrest.RESTStorageProvider{}.NewRESTStorage,
		"batch":                        batchrest.RESTStorageProvider{}.NewRESTStorage,
		"certificates.k8s.io":          certificatesrest.RESTStorageProvider{Authorizer: s.authorizer}.NewRESTStorage,
		"coordination.k8s.io":          coordinationrest.RESTStorageProvider{}.NewRESTStorage,
		"discovery.k8s.io":             discoveryrest.StorageProvider{}.NewRESTStorage,
		"events.k8s.io":                eventsrest.RESTStorageProvider{TTL: eventTTL}.NewRESTStorage,
		"flowcontrol.apiserver.k8s.io": flowcontrolrest.RESTStorageProvider{InformerFactory: s.informers}.NewRESTStorage,
		"networking.k8s.io":            networkingrest.RESTStorageProvider{}.NewRESTStorage,
		"node.k8s.io":                  noderest.RESTStorageProvider{}.NewRESTStorage,
		"policy":                       policyrest.RESTStorageProvider{}.NewRESTStorage,
		"rbac.authorization.k8s.io":    s.newRBACStorage,
		"resource.k8s.io":              resource.NewRESTStorage,
		"scheduling.k8s.io":            schedulingrest.RESTStorageProvider{}.NewRESTStorage,
		"storage.k8s.io":               storagerest.RESTStorageProvider{}.NewRESTStorage,
		"storagemigration.k8s.io":      svmrest.RESTStorageProvider{}.NewRESTStorage,
	}
}

// newAPIServiceStorage is the provider of APIServices. Requests are never proxied to the aggregated servers.
func newAPIServiceStorage(_ serverstorage.APIResourceConfigSource, options generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error) {
	enabled := serverstorage.NewResourceConfig()
	enabled.EnableVersions(schema.GroupVersion{Group: apiregistration.GroupName, Version: "v1"})
	return apiservicerest.NewRESTStorage(enabled, options, false), nil
}

// apiGroup is a built-in API group.
type apiGroup struct {
	genericapiserver.APIGroupInfo
	resources []apiResource
	mapper    meta.RESTMapper
}

// apiGroups caches the API groups, which are built lazily. Plugins also request them from background goroutines.
type apiGroups struct {
	providers map[string]provider

	groupsLock sync.Mutex
	byName     map[string]*apiGroup

	handlersLock sync.Mutex
	// handlers caches the handler of each resource.
	handlers map[schema.GroupResource]http.Handler
}

// group returns a built-in API group, or nil.
func (s *Server) group(name string) (*apiGroup, error) {
	s.groups.groupsLock.Lock()
	defer s.groups.groupsLock.Unlock()
	provide := s.groups.providers[name]
	if cached := s.groups.byName[name]; cached != nil || provide == nil {
		return cached, nil
	}
	info, err := provide(s.enabled, s)
	if err == nil {
		err = s.expiration.RemoveUnavailableKinds(name, info.Scheme, info.VersionedResourcesStorageMap, s.enabled)
	}
	if err != nil {
		return nil, fmt.Errorf("API group %q: %w", name, err)
	}
	resources, err := builtInResources(&info)
	if err != nil {
		return nil, err
	}
	s.groups.byName[name] = &apiGroup{info, resources, newMapper(info.PrioritizedVersions, resources)}
	return s.groups.byName[name], nil
}

// builtInHandler returns the handler of a resource and its subresources. It installs all versions, because a policy for
// one version matches requests in another. Installing whole groups would take a fifth of a short command's run time.
func (s *Server) builtInHandler(resource schema.GroupResource) (http.Handler, error) {
	s.groups.handlersLock.Lock()
	defer s.groups.handlersLock.Unlock()
	if known := s.groups.handlers[resource]; known != nil {
		return known, nil
	}
	group, err := s.group(resource.Group)
	if err != nil || group == nil {
		return http.NotFoundHandler(), err
	}
	container := restful.NewContainer()
	for _, version := range group.PrioritizedVersions {
		storage := maps.Clone(group.VersionedResourcesStorageMap[version.Version])
		maps.DeleteFunc(storage, func(name string, _ rest.Storage) bool {
			return name != resource.Resource && !strings.HasPrefix(name, resource.Resource+"/")
		})
		if len(storage) == 0 {
			continue
		}
		if err := s.install(container, group, version, storage); err != nil {
			return nil, err
		}
	}
	s.groups.handlers[resource] = container
	return container, nil
}

func (s *Server) install(
	container *restful.Container, group *apiGroup, version schema.GroupVersion, storage map[string]rest.Storage,
) error {
	served := map[string][]string{}
	for _, r := range group.resources {
		served[r.Resource] = append(served[r.Resource], r.GroupVersion().String())
	}
	installer := &endpoints.APIGroupVersion{
		Root:                        root(version),
		Storage:                     storage,
		GroupVersion:                version,
		AllServedVersionsByResource: served,
		OptionsExternalVersion:      group.OptionsExternalVersion,
		MetaGroupVersion:            group.MetaGroupVersion,
		ParameterCodec:              group.ParameterCodec,
		Serializer:                  withCBOR{group.NegotiatedSerializer, cbor.NewSerializerInfo(group.Scheme, group.Scheme)},
		Creater:                     group.Scheme,
		Convertor:                   group.Scheme,
		ConvertabilityChecker:       group.Scheme,
		UnsafeConvertor:             runtime.UnsafeObjectConvertor(group.Scheme),
		Defaulter:                   group.Scheme,
		Typer:                       group.Scheme,
		Namer:                       runtime.Namer(meta.NewAccessor()),
		EquivalentResourceRegistry:  s.equivalent,
		Admit:                       s.admission,
		Authorizer:                  authorizer.AuthorizerFunc(s.authorizeCreation),
		TypeConverter:               typeConverter{},
		MaxRequestBodyBytes:         maxBody,
	}
	_, _, err := installer.InstallREST(container)
	return err
}
