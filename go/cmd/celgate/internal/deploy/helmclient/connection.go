package helmclient

import (
	"net/http"
	"strconv"
	"strings"
	"sync"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/resource"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/kubectl/pkg/validation"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
)

// connection leads to the parent process, in place of a kubeconfig.
type connection struct {
	config *rest.Config
	mapper *mapper
}

var _ genericclioptions.RESTClientGetter = connection{}

// objectHeader has the number of the object that a request is for.
const objectHeader = "Celgate-Object"

// newConnection returns a connection whose requests have a subject, unless they are for an object.
func newConnection(subject int) connection {
	var known absences
	transport := kubeclient.RawTransport(func(raw kubeclient.RawRequest) kubeclient.RawResponse {
		request := Request{raw, subject}
		if number, err := strconv.Atoi(raw.Header.Get(objectHeader)); err == nil {
			request.Subject = number
			return known.serve(request)
		}
		return Serve.Call(request)
	})
	return connection{&rest.Config{
		Host: "http://in-process", Transport: transport, QPS: -1, ContentConfig: rest.ContentConfig{ContentType: runtime.ContentTypeJSON},
		UserAgent: "Helm/" + strings.TrimPrefix(common.DefaultCapabilities.HelmVersion.Version, "v"),
	}, &mapper{}}
}

// absences has the responses for the objects that were not found since the last write. Both checkOwnership and Helm ask for each.
type absences struct{ sync.Map }

func (a *absences) serve(r Request) kubeclient.RawResponse {
	if r.Method != http.MethodGet {
		a.Clear()
		return Serve.Call(r)
	}
	key := [2]any{r.Subject, r.URI}
	if response, ok := a.LoadAndDelete(key); ok {
		return response.(kubeclient.RawResponse)
	}
	response := Serve.Call(r)
	if response.Code == http.StatusNotFound {
		a.Store(key, response)
	}
	return response
}

// ToRESTConfig implements genericclioptions.RESTClientGetter.
func (c connection) ToRESTConfig() (*rest.Config, error) { return rest.CopyConfig(c.config), nil }

// ToDiscoveryClient implements genericclioptions.RESTClientGetter.
func (c connection) ToDiscoveryClient() (discovery.CachedDiscoveryInterface, error) {
	client, err := discovery.NewDiscoveryClientForConfig(c.config)
	return memory.NewMemCacheClient(client), err
}

// ToRESTMapper implements genericclioptions.RESTClientGetter.
func (c connection) ToRESTMapper() (meta.RESTMapper, error) { return c.mapper, nil }

// ToRawKubeConfigLoader implements genericclioptions.RESTClientGetter.
func (connection) ToRawKubeConfigLoader() clientcmd.ClientConfig {
	return clientcmd.NewDefaultClientConfig(clientcmdapi.Config{}, &clientcmd.ConfigOverrides{})
}

// mapper discovers one version for each kind. Helm's own also repeats discovery when it misses a kind.
type mapper struct {
	meta.RESTMapper // nil: methods that are not overridden must not be called

	missed []schema.GroupVersionKind
	// last is used again while isSteady, which is while nothing changes the cluster. A manifest is sorted by kind.
	last     *meta.RESTMapping
	isSteady bool
}

// RESTMapping implements meta.RESTMapper. A resource.Builder passes one version.
func (m *mapper) RESTMapping(kind schema.GroupKind, versions ...string) (*meta.RESTMapping, error) {
	versioned := kind.WithVersion(versions[0])
	if m.isSteady && m.last != nil && m.last.GroupVersionKind == versioned {
		return m.last, nil
	}
	mapping, err := restmapper.NewDiscoveryRESTMapper([]*restmapper.APIGroupResources{{
		Group:              metav1.APIGroup{Name: kind.Group, Versions: []metav1.GroupVersionForDiscovery{{Version: versioned.Version}}},
		VersionedResources: map[string][]metav1.APIResource{versioned.Version: Find.Call(versioned)},
	}}).RESTMapping(kind, versions...)
	if err != nil {
		m.missed = append(m.missed, versioned)
	}
	m.last = mapping
	return mapping, err
}

// factory spares Helm the download of all OpenAPI schemas, from which it would learn that the server validates fields itself.
type factory struct{ kube.Factory }

// Validator implements kube.Factory.
func (f factory) Validator(directive string) (validation.Schema, error) {
	if directive == metav1.FieldValidationIgnore {
		return validation.NullSchema{}, nil
	}
	return validation.NewParamVerifyingSchema(validation.NullSchema{}, f, directive), nil
}

// HasSupport implements resource.Verifier.
func (factory) HasSupport(schema.GroupVersionKind) error { return nil }

// objectClient marks the requests for one object.
type objectClient struct {
	resource.RESTClient
	number int
	phase  Phase
}

func newObjectClient(client resource.RESTClient, number int, phase Phase) *objectClient {
	mark := func(r *rest.Request) { r.SetHeader(objectHeader, strconv.Itoa(number)) }
	return &objectClient{resource.NewClientWithOptions(client, mark), number, phase}
}
