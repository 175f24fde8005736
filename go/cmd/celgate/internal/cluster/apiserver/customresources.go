package apiserver

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	googleuuid "github.com/google/uuid"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	crdlisters "k8s.io/apiextensions-apiserver/pkg/client/listers/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/registry/customresourcedefinition"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/client-go/tools/cache"
	openapiutil "k8s.io/kube-openapi/pkg/util"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

var definitions = apiextensionsv1.SchemeGroupVersion.WithResource("customresourcedefinitions")

// newDefinitionStorage is the provider of CRDs.
func newDefinitionStorage(_ serverstorage.APIResourceConfigSource, options generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error) {
	group := genericapiserver.NewDefaultAPIGroupInfo(definitions.Group, apiserver.Scheme, metav1.ParameterCodec, apiserver.Codecs)
	storage, err := customresourcedefinition.NewREST(apiserver.Scheme, options)
	if err != nil {
		return group, err
	}
	group.VersionedResourcesStorageMap[definitions.Version] = map[string]rest.Storage{
		definitions.Resource:             storage,
		definitions.Resource + "/status": customresourcedefinition.NewStatusREST(apiserver.Scheme, storage),
	}
	return group, nil
}

// customHandler has upstream's handlers of custom resources, with the resources that they have served.
type customHandler struct {
	lock sync.Mutex
	// byVersion has a handler for each name of a version, as one compiles the rules of all versions that it serves.
	byVersion map[string]http.Handler
	served    sets.Set[schema.GroupResource]
}

// maxServed is the number of resources after which the handlers are replaced. A handler keeps the compiled schemas of each, and
// copies its whole index to add one.
const maxServed = 256

func (s *Server) customHandlerFor(resource schema.GroupResource, version string) (http.Handler, error) {
	s.custom.lock.Lock()
	defer s.custom.lock.Unlock()
	if s.custom.byVersion == nil || len(s.custom.served) == maxServed && !s.custom.served.Has(resource) {
		s.custom.byVersion = map[string]http.Handler{}
		s.custom.served = sets.New[schema.GroupResource]()
	}
	if s.custom.byVersion[version] == nil {
		handler, err := s.newCustomResources(version)
		if err != nil {
			return nil, fmt.Errorf("creating the handler of custom resources: %w", err)
		}
		s.custom.byVersion[version] = handler
	}
	s.custom.served.Insert(resource)
	return s.custom.byVersion[version], nil
}

// ForgetSchemas frees the compiled schemas of custom resources.
func (s *Server) ForgetSchemas() {
	s.custom.lock.Lock()
	defer s.custom.lock.Unlock()
	s.custom.byVersion = nil
}

// newCustomResources returns the handler of all custom resources in a version.
func (s *Server) newCustomResources(version string) (http.Handler, error) {
	schemas, err := schemasOf(definitions.Group, openapiutil.GetCanonicalTypeName(&apiextensionsv1.CustomResourceDefinition{}))
	if err != nil {
		return nil, err
	}
	return apiserver.NewCustomResourceDefinitionHandler(nil, nil, definitionInformer{s.definitions(), version}, http.NotFoundHandler(), customOptions{s},
		s.admission, nil, webhookAnswers{s}, webhookAnswers{s}.wrap, 1, authorizer.AuthorizerFunc(s.authorizeCreation), time.Minute, time.Minute, schemas, maxBody)
}

func (s *Server) definitions() *informer {
	return s.informers.informer(definitions.GroupVersion().WithKind("CustomResourceDefinition"), definitions.GroupResource())
}

// definition returns the CRD of a resource, or nil.
func (s *Server) definition(resource schema.GroupResource) *apiextensionsv1.CustomResourceDefinition {
	found, _, _ := s.definitions().indexer.GetByKey(resource.String())
	definition, _ := found.(*apiextensionsv1.CustomResourceDefinition)
	return definition
}

// convertsByWebhook reports whether a custom resource needs a conversion webhook. Such objects are stored in the
// version in which they arrive.
func (s *Server) convertsByWebhook(resource schema.GroupResource) bool {
	definition := s.definition(resource)
	return definition != nil && definition.Spec.Conversion != nil && definition.Spec.Conversion.Strategy == apiextensionsv1.WebhookConverter
}

// byKind and byGroup are the indexes of CRDs. Clusters with cloud providers have thousands.
const (
	byKind  = "kind"
	byGroup = "group"
)

var definitionIndexes = cache.Indexers{
	byKind: func(object any) ([]string, error) {
		spec := &object.(*apiextensionsv1.CustomResourceDefinition).Spec
		return []string{schema.GroupKind{Group: spec.Group, Kind: spec.Names.Kind}.String()}, nil
	},
	byGroup: func(object any) ([]string, error) {
		return []string{object.(*apiextensionsv1.CustomResourceDefinition).Spec.Group}, nil
	},
}

// definitionsBy returns the CRDs with a key in one of the indexes.
func (s *Server) definitionsBy(index, key string) (all []*apiextensionsv1.CustomResourceDefinition) {
	found, _ := s.definitions().indexer.ByIndex(index, key) // New has added the index
	for _, object := range found {
		all = append(all, object.(*apiextensionsv1.CustomResourceDefinition))
	}
	return all
}

// definedKinds returns all CRDs.
func (s *Server) definedKinds() []*apiextensionsv1.CustomResourceDefinition {
	lister := crdlisters.NewCustomResourceDefinitionLister(s.definitions().indexer)
	all, _ := lister.List(labels.Everything()) // each has metadata
	return all
}

// establish sets the status that the server's controllers give a CRD without name conflicts. The conditions are
// backdated because requests for the custom resources of a new CRD are delayed.
func establish(definition *apiextensions.CustomResourceDefinition) {
	definition.Status.AcceptedNames = definition.Spec.Names
	since := metav1.NewTime(time.Now().Add(-time.Hour).Truncate(time.Second))
	holds := func(condition apiextensions.CustomResourceDefinitionConditionType, reason, message string) apiextensions.CustomResourceDefinitionCondition {
		return apiextensions.CustomResourceDefinitionCondition{
			Type: condition, Status: apiextensions.ConditionTrue, LastTransitionTime: since, Reason: reason, Message: message,
		}
	}
	definition.Status.Conditions = []apiextensions.CustomResourceDefinitionCondition{
		holds(apiextensions.NamesAccepted, "NoConflicts", "no conflicts found"),
		holds(apiextensions.Established, "InitialNamesAccepted", "the initial names have been accepted"),
	}
	for _, version := range definition.Spec.Versions {
		if version.Storage {
			definition.Status.StoredVersions = lists.AppendNew(definition.Status.StoredVersions, version.Name)
		}
	}
}

// customOptions backs the storage of custom resources with the server's tables.
type customOptions struct{ server *Server }

// GetRESTOptions implements generic.RESTOptionsGetter.
func (o customOptions) GetRESTOptions(resource schema.GroupResource, _ runtime.Object) (generic.RESTOptions, error) {
	codec := runtime.NewCodec(unstructured.UnstructuredJSONScheme, unstructured.UnstructuredJSONScheme)
	return o.server.restOptions(storagebackend.NewDefaultConfig("/registry", codec).ForResource(resource)), nil
}

// definitionInformer implements the informer interface of the apiextensions client.
type definitionInformer struct {
	*informer
	version string
}

// Informer implements CustomResourceDefinitionInformer.
func (i definitionInformer) Informer() cache.SharedIndexInformer { return i }

// AddEventHandler implements cache.SharedInformer, and ignores the handler. The custom resource handler would not be
// ready for events yet, and only needs changes to CRDs that it has already served.
func (definitionInformer) AddEventHandler(cache.ResourceEventHandler) (cache.ResourceEventHandlerRegistration, error) {
	return synced{}, nil
}

// Lister implements CustomResourceDefinitionInformer.
func (i definitionInformer) Lister() crdlisters.CustomResourceDefinitionLister {
	return listerBySpec{crdlisters.NewCustomResourceDefinitionLister(i.informer.indexer), i.version, &sync.Map{}}
}

// listerBySpec derives the UID of a CRD from its spec. The handler keeps a storage for each UID and gets no events, so a
// changed CRD needs a new UID, and equal CRDs of many overlays share one storage.
type listerBySpec struct {
	crdlisters.CustomResourceDefinitionLister
	version string
	// last has a definitionBySpec for each name.
	last *sync.Map
}

type definitionBySpec struct {
	stored, derived *apiextensionsv1.CustomResourceDefinition
}

// Get implements CustomResourceDefinitionLister.
func (l listerBySpec) Get(name string) (*apiextensionsv1.CustomResourceDefinition, error) {
	stored, err := l.CustomResourceDefinitionLister.Get(name)
	if err != nil {
		return nil, err
	}
	if last, ok := l.last.Load(name); ok && last.(definitionBySpec).stored == stored {
		return last.(definitionBySpec).derived, nil
	}
	spec, err := stored.Spec.Marshal()
	if err != nil {
		return nil, fmt.Errorf("encoding CRD %s: %w", name, err)
	}
	derived := *stored
	derived.UID = types.UID(googleuuid.NewSHA1(googleuuid.Nil, spec).String())
	derived.Spec.Versions = servingOnly(l.version, stored.Spec.Versions)
	l.last.Store(name, definitionBySpec{stored, &derived})
	return &derived, nil
}

// servingOnly stops serving all versions but one. Objects are still converted to the others, and policies match them.
func servingOnly(name string, all []apiextensionsv1.CustomResourceDefinitionVersion) []apiextensionsv1.CustomResourceDefinitionVersion {
	versions := slices.Clone(all)
	for i, version := range versions {
		if version.Name != name {
			versions[i].Served = false
		} else if version.Deprecated { // its warning names another served version
			return all
		}
	}
	return versions
}

// schemaOf returns the schema of a custom resource, which may be nil, and whether the server prunes by it.
func (s *Server) schemaOf(resource schema.GroupResource, version string) (_ *structuralschema.Structural, prunes bool, err error) {
	found, ok := s.table(definitions.GroupResource()).get(resource.String()).(*apiextensions.CustomResourceDefinition)
	if !ok {
		return nil, false, fmt.Errorf("there is no CustomResourceDefinition %s", resource)
	}
	validation, err := apiextensions.GetSchemaForVersion(found, version)
	if err != nil || validation == nil || validation.OpenAPIV3Schema == nil {
		return nil, false, err
	}
	structural, err := structuralschema.NewStructural(validation.OpenAPIV3Schema)
	return structural, found.Spec.PreserveUnknownFields == nil || !*found.Spec.PreserveUnknownFields, err
}

// setDefaults defaults and prunes a custom resource, as the server does when it reads one.
func (s *Server) setDefaults(object *unstructured.Unstructured, resource schema.GroupResource) error {
	structural, prunes, err := s.schemaOf(resource, object.GroupVersionKind().Version)
	if err != nil || structural == nil {
		return err
	}
	if prunes {
		pruning.Prune(object.Object, structural, true)
	}
	defaulting.Default(object.Object, structural)
	return nil
}

// customConvertor converts custom resources whose versions differ only in their name. The server would call a webhook
// for others.
type customConvertor struct{ runtime.ObjectConvertor }

// Convert implements runtime.ObjectConvertor.
func (customConvertor) Convert(in, out, _ any) error {
	source, sourceOK := in.(*unstructured.Unstructured)
	target, targetOK := out.(*unstructured.Unstructured)
	if !sourceOK || !targetOK {
		return fmt.Errorf("%T is not a custom resource", in)
	}
	kind := target.GroupVersionKind()
	target.Object = runtime.DeepCopyJSON(source.Object)
	target.SetGroupVersionKind(kind)
	return nil
}
