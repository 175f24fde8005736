package celgate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/util/compatibility"
	"k8s.io/apiserver/pkg/util/feature"
	dynamic "k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"

	celgate "github.com/celgate/celgate/go"
)

// replaced are the plugins that celgate has in place of upstream's.
var replaced = []string{"MutatingAdmissionPolicy", "ValidatingAdmissionPolicy", "ValidatingAdmissionWebhook"}

// A server with celgate must have every plugin that it had before, whichever version of Kubernetes it contains.
func TestEveryPluginOfUpstream(t *testing.T) {
	upstream := admission.NewPlugins()
	server.RegisterAllAdmissionPlugins(upstream)
	want := upstream.Registered()
	for _, plugins := range []*admission.Plugins{celgate.NewPlugins(), celgate.NewVerifyingPlugins()} {
		if got := plugins.Registered(); !slices.Equal(got, want) {
			t.Errorf("registered %v, upstream registers %v", got, want)
		}
		for _, name := range want {
			if theirs, ours := typeOf(upstream, name), typeOf(plugins, name); theirs != ours && !slices.Contains(replaced, name) {
				t.Errorf("%s is a %s, upstream's is a %s", name, ours, theirs)
			}
		}
	}
}

func TestUnknownModeIsAnError(t *testing.T) {
	t.Setenv("CELGATE_MODE", "plane")
	for _, name := range append(replaced, "MutatingAdmissionWebhook") {
		_, err := celgate.NewPlugins().InitPlugin(name, nil, &observed{})
		if !strings.Contains(fmt.Sprint(err), `unknown mode "plane" in the environment variable CELGATE_MODE: use normal or plain`) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// observed keeps the type of the plugin that it initializes.
type observed struct{ name string }

func (o *observed) Initialize(plugin admission.Interface) { o.name = fmt.Sprintf("%T", plugin) }

// typeOf returns the type of a plugin. Its initialization fails, as nothing initializes it.
func typeOf(plugins *admission.Plugins, name string) string {
	var observer observed
	_, _ = plugins.InitPlugin(name, nil, &observer)
	return observer.name
}

// An apiserver's options initialize all plugins. They fail if a plugin is missing that they enable by default.
func TestServerOptions(t *testing.T) {
	for name, plugins := range map[string]*admission.Plugins{"celgate": celgate.NewPlugins(), "verifying": celgate.NewVerifyingPlugins()} {
		t.Run(name, func(t *testing.T) {
			client := fake.NewClientset()
			config := server.NewConfig(scheme.Codecs)
			config.Authorization.Authorizer = authorizerfactory.NewAlwaysAllowAuthorizer()
			config.DrainedNotify()
			chain := options.NewAdmissionOptions()
			chain.Plugins = plugins
			chain.DisablePlugins = []string{"MutatingAdmissionPolicy"} // reads schemas, which the client does not have
			if err := chain.ApplyTo(config, informers.NewSharedInformerFactory(client, 0), client, dynamic.NewSimpleDynamicClient(runtime.NewScheme()),
				feature.DefaultFeatureGate, compatibility.DefaultBuildEffectiveVersion()); err != nil {
				t.Fatal(err)
			}
		})
	}
}
