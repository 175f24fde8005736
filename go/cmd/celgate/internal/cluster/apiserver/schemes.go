package apiserver

import (
	"maps"
	"slices"
	"sync"

	apiextensions "k8s.io/apiextensions-apiserver/pkg/apiserver"
	apiextensionsopenapi "k8s.io/apiextensions-apiserver/pkg/generated/openapi"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/endpoints/openapi"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/kube-aggregator/pkg/apis/apiregistration"
	aggregator "k8s.io/kube-aggregator/pkg/apiserver/scheme"
	aggregatoropenapi "k8s.io/kube-aggregator/pkg/generated/openapi"
	"k8s.io/kube-openapi/pkg/builder3"
	"k8s.io/kube-openapi/pkg/common"
	openapiutil "k8s.io/kube-openapi/pkg/util"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	generatedopenapi "k8s.io/kubernetes/pkg/generated/openapi"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
)

// builtIn holds the types of one of the three servers that make up kube-apiserver. It is shared by all Servers in the process.
type builtIn struct {
	scheme  *runtime.Scheme
	codecs  serializer.CodecFactory
	openAPI func() *common.OpenAPIV3Config
}

func newBuiltIn(scheme *runtime.Scheme, codecs serializer.CodecFactory, definitions common.GetOpenAPIDefinitions) *builtIn {
	return &builtIn{scheme, codecs, sync.OnceValue(func() *common.OpenAPIV3Config {
		return genericapiserver.DefaultOpenAPIV3Config(definitions, openapi.NewDefinitionNamer(scheme))
	})}
}

var (
	kubernetesTypes = newBuiltIn(legacyscheme.Scheme, legacyscheme.Codecs, generatedopenapi.GetOpenAPIDefinitions)
	extensionTypes  = newBuiltIn(apiextensions.Scheme, apiextensions.Codecs, apiextensionsopenapi.GetOpenAPIDefinitions)
	aggregatorTypes = newBuiltIn(aggregator.Scheme, aggregator.Codecs, aggregatoropenapi.GetOpenAPIDefinitions)
)

func typesOf(group string) *builtIn {
	switch group {
	case definitions.Group:
		return extensionTypes
	case apiregistration.GroupName:
		return aggregatorTypes
	}
	return kubernetesTypes
}

func schemeOf(group string) *runtime.Scheme { return typesOf(group).scheme }

// IsBuiltIn reports whether Kubernetes itself has an API group. The server need not serve it.
func IsBuiltIn(group string) bool { return schemeOf(group).IsGroupRegistered(group) }

// BuiltInGroups returns the API groups for which IsBuiltIn holds.
var BuiltInGroups = sync.OnceValue(func() []string {
	groups := []string{definitions.Group, apiregistration.GroupName}
	for _, version := range legacyscheme.Scheme.PreferredVersionAllGroups() {
		groups = append(groups, version.Group)
	}
	return groups
})

// HasType reports whether Kubernetes has the Go type of a kind. The server need not serve it.
func HasType(kind schema.GroupVersionKind) bool { return schemeOf(kind.Group).Recognizes(kind) }

// CanServe reports whether a version has the API of a built-in kind, even if it is off by default. It is true for unknown kinds.
func CanServe(minor kubeversion.Minor, kind schema.GroupVersionKind) bool {
	object, _ := schemeOf(kind.Group).New(kind)
	if introduced, ok := object.(interface{ APILifecycleIntroduced() (int, int) }); ok {
		if _, since := introduced.APILifecycleIntroduced(); int(minor) < since {
			return false
		}
	}
	if removed, ok := object.(interface{ APILifecycleRemoved() (int, int) }); ok {
		_, since := removed.APILifecycleRemoved()
		return int(minor) < since
	}
	return true
}

// KindsOf returns the kinds of objects of a built-in group, in all versions that it ever had, the preferred version first.
func KindsOf(group string) (kinds []schema.GroupVersionKind) {
	scheme := schemeOf(group)
	for _, version := range scheme.PrioritizedVersionsForGroup(group) {
		for _, name := range slices.Sorted(maps.Keys(scheme.KnownTypes(version))) {
			if scheme.Recognizes(version.WithKind(name + "List")) {
				kinds = append(kinds, version.WithKind(name))
			}
		}
	}
	return kinds
}

// schemasOf returns the schemas of Go types of a group, and those that they refer to.
func schemasOf(group string, typeNames ...string) (map[string]*spec.Schema, error) {
	building.Lock()
	defer building.Unlock()
	schemas, err := builder3.BuildOpenAPIDefinitionsForResources(typesOf(group).openAPI(), typeNames...)
	for _, built := range schemas {
		built.Extensions = maps.Clone(built.Extensions)
	}
	return schemas, err
}

// building is held while schemas are built. The builder writes to its configuration and to the extensions of the definitions,
// which all servers share.
var building sync.Mutex

// typeConverter provides the schemas of built-in kinds for managedFields. It loads each schema lazily, because loading
// all of them would dominate the run time.
type typeConverter struct{}

// converters caches a managedfields.TypeConverter per kind.
var converters sync.Map

// ObjectToTyped implements managedfields.TypeConverter.
func (typeConverter) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	kind := object.GetObjectKind().GroupVersionKind()
	converter, ok := converters.Load(kind)
	if !ok {
		example, err := schemeOf(kind.Group).New(kind)
		if err != nil {
			return nil, err
		}
		schemas, err := schemasOf(kind.Group, openapiutil.GetCanonicalTypeName(example))
		if err != nil {
			return nil, err
		}
		if converter, err = managedfields.NewTypeConverter(schemas, false); err != nil {
			return nil, err
		}
		converter, _ = converters.LoadOrStore(kind, converter) // values of two converters cannot be compared
	}
	return converter.(managedfields.TypeConverter).ObjectToTyped(object, options...)
}

// TypedToObject implements managedfields.TypeConverter.
func (typeConverter) TypedToObject(value *typed.TypedValue) (runtime.Object, error) {
	return managedfields.NewDeducedTypeConverter().TypedToObject(value)
}
