package apiserver

import (
	"context"
	"net/http"
	"time"

	"gopkg.in/go-jose/go-jose.v2/jwt"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	kubeletclient "k8s.io/kubernetes/pkg/kubelet/client"
	"k8s.io/kubernetes/pkg/registry/core/componentstatus"
	endpointsstore "k8s.io/kubernetes/pkg/registry/core/endpoint/storage"
	limitrangestore "k8s.io/kubernetes/pkg/registry/core/limitrange/storage"
	nodestore "k8s.io/kubernetes/pkg/registry/core/node/storage"
	pvstore "k8s.io/kubernetes/pkg/registry/core/persistentvolume/storage"
	pvcstore "k8s.io/kubernetes/pkg/registry/core/persistentvolumeclaim/storage"
	podstore "k8s.io/kubernetes/pkg/registry/core/pod/storage"
	podtemplatestore "k8s.io/kubernetes/pkg/registry/core/podtemplate/storage"
	controllerstore "k8s.io/kubernetes/pkg/registry/core/replicationcontroller/storage"
	corerest "k8s.io/kubernetes/pkg/registry/core/rest"
	serviceaccountstore "k8s.io/kubernetes/pkg/registry/core/serviceaccount/storage"
)

const (
	// eventTTL is kube-apiserver's default of --event-ttl.
	eventTTL = time.Hour
	// issuer is the default audience of tokens. kube-apiserver has no default for --service-account-issuer; this is kubeadm's.
	issuer = "https://kubernetes.default.svc.cluster.local"
)

// coreProvider builds the REST storage of the core group. Upstream's provider would allocate Service IPs in etcd and
// connect to kubelets.
type coreProvider struct{ server *Server }

// GroupName implements provider.
func (coreProvider) GroupName() string { return "" }

// NewRESTStorage implements provider.
func (p coreProvider) NewRESTStorage(config serverstorage.APIResourceConfigSource, options generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error) {
	s := p.server
	generic := corerest.GenericConfig{EventTTL: eventTTL, ServiceAccountIssuer: noTokens{}, Informers: s.informers}
	group, err := generic.NewRESTStorage(config, options)
	if err != nil {
		return group, err
	}
	served := group.VersionedResourcesStorageMap["v1"]
	var failed error
	add := func(name string, storage rest.Storage, err error) {
		if err != nil {
			failed = err
			return
		}
		served[name] = storage
	}

	nodes, err := nodestore.NewStorage(options, kubeletclient.KubeletClientConfig{Port: 10250}, http.DefaultTransport)
	if err != nil {
		return group, err
	}
	add("nodes", nodes.Node, nil)
	add("nodes/status", nodes.Status, nil)
	add("nodes/proxy", connected{nodes.Proxy, nodes.Proxy}, nil)

	pods, err := podstore.NewStorage(options, nodes.KubeletConnectionInfo, http.DefaultTransport, s.client.PolicyV1(), s.authorizer)
	if err != nil {
		return group, err
	}
	add("pods", pods.Pod, nil)
	add("pods/status", pods.Status, nil)
	add("pods/binding", pods.Binding, nil)
	add("pods/eviction", pods.Eviction, nil)
	add("pods/ephemeralcontainers", pods.EphemeralContainers, nil)
	add("pods/resize", pods.Resize, nil)
	add("pods/log", pods.Log, nil)
	add("pods/attach", connected{pods.Attach, pods.Attach}, nil)
	add("pods/exec", connected{pods.Exec, pods.Exec}, nil)
	add("pods/portforward", connected{pods.PortForward, pods.PortForward}, nil)
	add("pods/proxy", connected{pods.Proxy, pods.Proxy}, nil)
	add("bindings", pods.LegacyBinding, nil)

	accounts, err := serviceaccountstore.NewREST(options, noTokens{}, authenticator.Audiences{issuer}, s.authorizer, 0,
		pods.Pod.Store, served["secrets"].(rest.Getter), nodes.Node.Store,
		s.client.AdmissionregistrationV1().ValidatingWebhookConfigurations(), s.client.AdmissionregistrationV1().MutatingWebhookConfigurations(), false, 0)
	add("serviceaccounts", accounts, err)
	if err == nil {
		add("serviceaccounts/token", accounts.Token, nil)
	}

	add("componentstatuses", componentstatus.NewStorage(func() map[string]componentstatus.Server { return nil }), nil)
	if err := s.addServices(served, nil); err != nil {
		return group, err
	}

	controllers, err := controllerstore.NewStorage(options)
	add("replicationcontrollers", controllers.Controller, err)
	add("replicationcontrollers/status", controllers.Status, err)
	add("replicationcontrollers/scale", controllers.Scale, err)

	volumes, volumesStatus, err := pvstore.NewREST(options)
	add("persistentvolumes", volumes, err)
	add("persistentvolumes/status", volumesStatus, err)
	claims, claimsStatus, err := pvcstore.NewREST(options)
	add("persistentvolumeclaims", claims, err)
	add("persistentvolumeclaims/status", claimsStatus, err)

	templates, err := podtemplatestore.NewREST(options)
	add("podtemplates", templates, err)
	limits, err := limitrangestore.NewREST(options)
	add("limitranges", limits, err)
	endpoints, err := endpointsstore.NewREST(options)
	add("endpoints", endpoints, err)
	return group, failed
}

// connected stubs a CONNECT subresource: connections succeed and do nothing. Admission runs before that.
type connected struct {
	rest.Storage
	rest.Connecter
}

// Connect implements rest.Connecter.
func (connected) Connect(context.Context, string, runtime.Object, rest.Responder) (http.Handler, error) {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) }), nil
}

// noTokens answers token requests with a dummy token.
type noTokens struct{}

// GenerateToken implements serviceaccount.TokenGenerator.
func (noTokens) GenerateToken(context.Context, *jwt.Claims, any) (string, error) {
	return "not-a-token", nil
}
