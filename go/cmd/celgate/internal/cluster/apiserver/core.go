package apiserver

import (
	"context"
	"errors"
	"maps"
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

// newCoreStorage provides the core group. Upstream's would allocate Service IPs in etcd and connect to kubelets.
func (s *Server) newCoreStorage(config serverstorage.APIResourceConfigSource, options generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error) {
	generic := corerest.GenericConfig{EventTTL: eventTTL, ServiceAccountIssuer: noTokens{}, Informers: s.informers}
	group, err := generic.NewRESTStorage(config, options)
	if err != nil {
		return group, err
	}
	served := group.VersionedResourcesStorageMap["v1"]
	nodes, err := nodestore.NewStorage(options, kubeletclient.KubeletClientConfig{Port: 10250}, http.DefaultTransport)
	if err != nil {
		return group, err
	}
	pods, err := podstore.NewStorage(options, nodes.KubeletConnectionInfo, http.DefaultTransport, s.client.PolicyV1(), s.authorizer)
	if err != nil {
		return group, err
	}
	accounts, accountsErr := serviceaccountstore.NewREST(options, noTokens{}, authenticator.Audiences{issuer}, s.authorizer, 0,
		pods.Pod.Store, served["secrets"].(rest.Getter), nodes.Node.Store,
		s.client.AdmissionregistrationV1().ValidatingWebhookConfigurations(), s.client.AdmissionregistrationV1().MutatingWebhookConfigurations(), false, 0)
	controllers, controllersErr := controllerstore.NewStorage(options)
	volumes, volumesStatus, volumesErr := pvstore.NewREST(options)
	claims, claimsStatus, claimsErr := pvcstore.NewREST(options)
	templates, templatesErr := podtemplatestore.NewREST(options)
	limits, limitsErr := limitrangestore.NewREST(options)
	endpoints, endpointsErr := endpointsstore.NewREST(options)
	err = errors.Join(accountsErr, controllersErr, volumesErr, claimsErr, templatesErr, limitsErr, endpointsErr)
	if err != nil {
		return group, err
	}
	noComponents := func() map[string]componentstatus.Server { return nil }
	maps.Copy(served, map[string]rest.Storage{
		"bindings":                      pods.LegacyBinding,
		"componentstatuses":             componentstatus.NewStorage(noComponents),
		"endpoints":                     endpoints,
		"limitranges":                   limits,
		"nodes":                         nodes.Node,
		"nodes/proxy":                   connected{nodes.Proxy, nodes.Proxy},
		"nodes/status":                  nodes.Status,
		"persistentvolumeclaims":        claims,
		"persistentvolumeclaims/status": claimsStatus,
		"persistentvolumes":             volumes,
		"persistentvolumes/status":      volumesStatus,
		"pods":                          pods.Pod,
		"pods/attach":                   connected{pods.Attach, pods.Attach},
		"pods/binding":                  pods.Binding,
		"pods/ephemeralcontainers":      pods.EphemeralContainers,
		"pods/eviction":                 pods.Eviction,
		"pods/exec":                     connected{pods.Exec, pods.Exec},
		"pods/log":                      pods.Log,
		"pods/portforward":              connected{pods.PortForward, pods.PortForward},
		"pods/proxy":                    connected{pods.Proxy, pods.Proxy},
		"pods/resize":                   pods.Resize,
		"pods/status":                   pods.Status,
		"podtemplates":                  templates,
		"replicationcontrollers":        controllers.Controller,
		"replicationcontrollers/scale":  controllers.Scale,
		"replicationcontrollers/status": controllers.Status,
		"serviceaccounts":               accounts,
		"serviceaccounts/token":         accounts.Token,
	})
	return group, s.addServices(served, nil)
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
