// Package apiserver is an in-process Kubernetes API server. It runs upstream's decoding, defaulting, validation, REST
// storage and admission plugins on in-memory objects. It opens no port and calls no webhook.
package apiserver

import (
	"context"
	"maps"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/endpoints/filters/impersonation"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	genericapiserver "k8s.io/apiserver/pkg/server"
	serveroptions "k8s.io/apiserver/pkg/server/options"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	restclient "k8s.io/client-go/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/capabilities"
	"k8s.io/kubernetes/pkg/controlplane"
	"k8s.io/kubernetes/pkg/kubeapiserver"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

// Server answers API requests.
type Server struct {
	// Complete is true if all objects of the cluster are known. Otherwise a request that refers to an unknown object
	// cannot be decided.
	Complete bool
	// Upstream selects upstream's policy engine. It is set in builds without the core.
	Upstream bool

	objects        *objects
	storageFactory *serverstorage.DefaultStorageFactory
	enabled        *serverstorage.ResourceConfig
	expiration     genericapiserver.ResourceExpirationEvaluator
	client         kubernetes.Interface
	dynamic        dynamic.Interface
	informers      *informerFactory
	authorizer     authorizer.Authorizer
	rules          authorizer.RuleResolver
	mapper         meta.RESTMapper
	equivalent     runtime.EquivalentResourceRegistry
	admission      admission.Interface
	// mutating and validating are the policy plugins, which are also part of the admission chain.
	mutating, validating policyPlugin
	custom               customHandler
	policies             *policyset.Set
	inputs               map[runtime.Object]*inputs
	// assumedNamespaces are the namespaces of which only the name is known.
	assumedNamespaces map[string]bool
	// initializers returns what plugins get, with the channel that stops their goroutines.
	initializers func(stop <-chan struct{}) admission.PluginInitializers
	// schemasVersion is the version of the table of CRDs when the mutating plugin has started. stopMutating may be nil.
	schemasVersion uint64
	stopMutating   context.CancelFunc
	// serviceRanges are the known ranges of Service IPs.
	serviceRanges []netip.Prefix
	// arbitrary has the addresses and ports that the server has picked for stored Services.
	arbitrary map[types.UID][]string
	// ctx stops the plugins' background goroutines.
	ctx    context.Context
	cancel context.CancelFunc

	// busy is held during a session.
	busy    sync.Mutex
	session atomic.Pointer[Session]
	// current is the in-flight request.
	current atomic.Pointer[exchange]

	groups      apiGroups
	handler     http.Handler
	acceptsCBOR bool
}

// maxBody is the largest object that kube-apiserver accepts.
const maxBody = 3 * 1024 * 1024

// New returns a server without objects.
func New() (*Server, error) {
	kubeversion.Fix()
	s := &Server{
		Upstream: Engine() == "upstream", enabled: controlplane.DefaultAPIResourceConfigSource(), assumedNamespaces: map[string]bool{},
		inputs: map[runtime.Object]*inputs{}, arbitrary: map[types.UID][]string{}, acceptsCBOR: enableCBOR(),
	}
	s.objects = &objects{tables: map[string]*table{}, version: 1}
	s.groups.byName = map[string]*apiGroup{}
	s.groups.handlers = map[schema.GroupResource]http.Handler{}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	etcd := serveroptions.NewEtcdOptions(storagebackend.NewDefaultConfig("/registry", nil))
	etcd.DefaultStorageMediaType = runtime.ContentTypeProtobuf // as in kube-apiserver
	config := kubeapiserver.NewStorageFactoryConfig()
	config.APIResourceConfig = s.enabled
	var err error
	if s.storageFactory, err = config.Complete(etcd).New(); err != nil {
		return nil, err
	}
	if s.expiration, err = newExpiration(); err != nil {
		return nil, err
	}
	s.equivalent = runtime.NewEquivalentResourceRegistryWithIdentity(s.prefix)
	s.informers = &informerFactory{server: s, byKind: map[schema.GroupVersionKind]*informer{}}
	if err := s.definitions().AddIndexers(definitionIndexes); err != nil {
		return nil, err
	}
	client := &restclient.Config{Host: "http://in-process", Transport: transportFunc(s.servePlugin), QPS: -1}
	if s.client, err = kubernetes.NewForConfig(client); err != nil {
		return nil, err
	}
	if s.dynamic, err = dynamic.NewForConfig(client); err != nil {
		return nil, err
	}
	s.mapper = restMapper{server: s}
	if s.authorizer, err = s.newAuthorizer(); err != nil {
		return nil, err
	}
	s.groups.providers = s.providers()
	impersonating := impersonation.WithImpersonation(s.authorized(), s.authorizer, legacyscheme.Codecs)
	s.handler = filters.WithRequestInfo(filters.WithWarningRecorder(s.withAllWarnings(impersonating)), requestInfos)
	return s, nil
}

// init applies the settings that kube-apiserver takes from flags. Distributions allow privileged pods.
func init() { capabilities.Setup(true, 0) }

// prefix returns the etcd key prefix of a resource.
func (s *Server) prefix(resource schema.GroupResource) string {
	if !IsBuiltIn(resource.Group) { // as in CRDRESTOptionsGetter. Groups may share a plural
		return resource.Group + "/" + resource.Resource
	}
	return s.storageFactory.ResourcePrefix(resource)
}

func (s *Server) table(resource schema.GroupResource) *table {
	return s.objects.table(s.prefix(resource))
}

// GetRESTOptions implements generic.RESTOptionsGetter.
func (s *Server) GetRESTOptions(resource schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	if schemeOf(resource.Group) != legacyscheme.Scheme {
		codec := typesOf(resource.Group).codecs.LegacyCodec(schema.GroupVersion{Group: resource.Group, Version: "v1"})
		return s.restOptions(storagebackend.NewDefaultConfig("/registry", codec).ForResource(resource)), nil
	}
	config, err := s.storageFactory.NewConfig(resource, example)
	if err != nil {
		return generic.RESTOptions{}, err
	}
	return s.restOptions(config), nil
}

// restOptions backs the storage of a resource with an in-memory table.
func (s *Server) restOptions(config *storagebackend.ConfigForResource) generic.RESTOptions {
	prefix := s.prefix(config.GroupResource)
	return generic.RESTOptions{
		StorageConfig: config, Decorator: s.decorator(s.objects.table(prefix)), EnableGarbageCollection: true, DeleteCollectionWorkers: 1,
		ResourcePrefix: prefix,
	}
}

// authorized returns the handler that authorizes and serves requests. Roles and bindings are usually unknown, so
// authorization is skipped unless the cluster is complete.
func (s *Server) authorized() http.Handler {
	all := http.HandlerFunc(s.serve)
	permitted := filters.WithAuthorization(all, s.authorizer, legacyscheme.Codecs)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.Complete {
			permitted.ServeHTTP(w, r)
		} else {
			all.ServeHTTP(w, r)
		}
	})
}

// authorizeCreation is for an apply or an update that turns out to create its object. It is skipped like the request's own authorization.
func (s *Server) authorizeCreation(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	if !s.Complete {
		return authorizer.DecisionAllow, "", nil
	}
	return s.authorizer.Authorize(ctx, a)
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	info, _ := request.RequestInfoFrom(r.Context())
	if !info.IsResourceRequest {
		http.NotFound(w, r)
		return
	}
	handler, err := s.handlerFor(schema.GroupResource{Group: info.APIGroup, Resource: info.Resource}, info.APIVersion)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	handler.ServeHTTP(w, r)
}

func (s *Server) handlerFor(resource schema.GroupResource, version string) (http.Handler, error) {
	if s.definition(resource) != nil {
		return s.customHandlerFor(resource, version)
	}
	if resource == (schema.GroupResource{Resource: "services"}) {
		if err := s.useServiceCIDRs(); err != nil {
			return nil, err
		}
	}
	if resource.Resource == "events" { // installing both groups registers their events as equivalent
		for _, group := range []string{"", "events.k8s.io"} {
			if _, err := s.builtInHandler(schema.GroupResource{Group: group, Resource: resource.Resource}); err != nil {
				return nil, err
			}
		}
	}
	return s.builtInHandler(resource)
}

// Informers returns the informers of the server's objects.
func (s *Server) Informers() informers.SharedInformerFactory { return s.informers }

// Client returns a client of the server.
func (s *Server) Client() kubernetes.Interface { return s.client }

// Policies returns the policies and bindings that the server has now.
func (s *Server) Policies() *policyset.Set {
	if s.policies == nil {
		return policyset.Read(s.informers)
	}
	return s.policies
}

// Authorizer returns the authorizer of the server.
func (s *Server) Authorizer() authorizer.Authorizer { return s.authorizer }

// Start starts the admission plugins with the objects added so far. The server can then answer requests.
func (s *Server) Start() (err error) {
	if s.admission, err = s.newAdmission(); err != nil {
		return err
	}
	s.Refresh()
	return nil
}

// Clone returns a started server with the same objects. Neither sees the later changes of the other.
func (s *Server) Clone() (*Server, error) {
	clone, err := New()
	if err != nil {
		return nil, err
	}
	clone.Complete = s.Complete
	clone.Upstream = s.Upstream
	clone.assumedNamespaces = maps.Clone(s.assumedNamespaces)
	clone.arbitrary = maps.Clone(s.arbitrary)
	s.objects.copyTo(clone.objects)
	return clone, clone.Start()
}

// Refresh makes changes to policies and params take effect immediately.
func (s *Server) Refresh() {
	s.policies = policyset.Read(s.informers)
	s.refreshPlugins()
}

func (s *Server) refreshPlugins() {
	s.mutating.Refresh(s.ctx)
	s.validating.Refresh(s.ctx)
}

// Close stops the plugins' background goroutines, which would keep the server in memory.
func (s *Server) Close() { s.cancel() }

// newExpiration returns the evaluator that removes the kinds that the emulated version does not serve.
func newExpiration() (genericapiserver.ResourceExpirationEvaluator, error) {
	return genericapiserver.NewResourceExpirationEvaluatorFromOptions(genericapiserver.ResourceExpirationEvaluatorOptions{
		CurrentVersion: kubeversion.Effective().EmulationVersion(), Prerelease: kubeversion.Effective().BinaryVersion().PreRelease(),
	})
}
