// Package live reads objects from a Kubernetes cluster. It cannot write.
package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes/scheme"
	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // kubeconfigs may use it
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// Path is the pseudo-path that refers to the cluster. A directory of this name is "./cluster".
const Path = "cluster"

// Options select a cluster, like kubectl's flags.
type Options struct {
	Kubeconfig, Context string
	// Timeout is the value of --request-timeout.
	Timeout string
}

// IsSet reports whether a flag names a cluster.
func (o *Options) IsSet() bool { return o.Kubeconfig != "" || o.Context != "" }

// defaultTimeout is enough for a page of objects. Kubectl has none, but a job in CI should not hang.
const defaultTimeout = "30s"

// AddFlags adds the flags that name a cluster.
func (o *Options) AddFlags(flags *pflag.FlagSet) {
	flags.StringVar(&o.Kubeconfig, "kubeconfig", "", "Path to the kubeconfig file. Defaults to $KUBECONFIG or ~/.kube/config")
	flags.StringVar(&o.Context, "context", "", "Name of the kubeconfig context to use. Defaults to the current context")
	flags.StringVar(&o.Timeout, "request-timeout", defaultTimeout, "Timeout for a single request to the cluster, such as 10s or 2m. 0 means no timeout")
}

// Cluster is a connection to an API server. It is not safe for concurrent use.
type Cluster struct {
	// GitVersion is set by Version.
	GitVersion string
	// Name is the context's name, or the server's address.
	Name string
	// Namespace is the context's namespace, or "default".
	Namespace string
	client    *rest.RESTClient

	resources *Resources
	// problems are the read errors other than missing permissions.
	problems []string
	// missing are the permissions that the user does not have, with all resources of a verb and a namespace in one.
	missing []permissionError
}

// Connect returns the cluster that the options name. It sends no request.
func Connect(o Options) (*Cluster, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = o.Kubeconfig
	loader := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{
		CurrentContext: o.Context, Timeout: cmp.Or(o.Timeout, defaultTimeout),
	})
	config, err := loader.ClientConfig()
	if clientcmd.IsEmptyConfig(err) {
		return nil, errors.New("no cluster is configured: specify a kubeconfig with --kubeconfig FILE or $KUBECONFIG")
	}
	if err != nil {
		return nil, fmt.Errorf("loading the kubeconfig: %w", err)
	}
	name := o.Context
	if raw, err := loader.RawConfig(); err == nil && name == "" {
		name = raw.CurrentContext
	}
	cluster, err := New(name, config)
	if err != nil {
		return nil, err
	}
	cluster.Namespace, _, err = loader.Namespace()
	return cluster, err
}

// New returns the cluster for a client configuration.
func New(name string, config *rest.Config) (*Cluster, error) {
	config = rest.CopyConfig(config)
	config.UserAgent = "celgate"
	config.QPS = -1 // requests are sequential, and the server has its own limits
	config.WarningHandler = rest.NoWarnings{}
	config.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return readOnly{next} })
	client, err := rest.UnversionedRESTClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("creating a client for the cluster: %w", err)
	}
	return &Cluster{Name: cmp.Or(name, config.Host), Namespace: "default", client: client}, nil
}

// Version returns the minor version of the server's binary, and the one that it emulates.
func (c *Cluster) Version(ctx context.Context) (binary, emulated uint, err error) {
	info, err := discovery.NewDiscoveryClient(c.client).ServerVersionWithContext(ctx)
	if err != nil {
		return 0, 0, fmt.Errorf("the version of cluster %s cannot be read: %w", c.Name, withTimeoutHint(err))
	}
	c.GitVersion = info.GitVersion
	// Distributions write minors such as "36+". A server that is not built from a tag has the gitVersion v0.0.0.
	for _, text := range []string{info.GitVersion, info.Major + "." + info.Minor} {
		if parsed, err := version.ParseGeneric(text); err == nil && parsed.Major() == 1 {
			if emulation, err := version.ParseGeneric(info.EmulationMajor + "." + info.EmulationMinor); err == nil {
				return parsed.Minor(), emulation.Minor(), nil
			}
			return parsed.Minor(), parsed.Minor(), nil
		}
	}
	return 0, 0, fmt.Errorf("cluster %s has the version %q, which is not one of Kubernetes", c.Name, info.GitVersion)
}

// readOnly is a transport that rejects all requests except GET.
type readOnly struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (r readOnly) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.Method != http.MethodGet {
		return nil, fmt.Errorf("celgate is read-only: %s %s was not sent", request.Method, request.URL.Path)
	}
	return r.next.RoundTrip(request)
}
