package fluxtest

import (
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
	"github.com/celgate/celgate/go/testing/testserver"
)

type object = unstructured.Unstructured

// cluster is a kube-apiserver with Flux's controllers, and no others.
type cluster struct {
	*testing.T
	server    *testserver.Server
	client    dynamic.Interface
	discovery discovery.DiscoveryInterface
}

const installation = `
{apiVersion: v1, kind: Namespace, metadata: {name: flux-system}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: cluster-reconciler}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects:
- {kind: ServiceAccount, name: source-controller, namespace: flux-system}
- {kind: ServiceAccount, name: kustomize-controller, namespace: flux-system}
- {kind: ServiceAccount, name: helm-controller, namespace: flux-system}
`

// startCluster takes further flags, by controller.
func startCluster(t *testing.T, flags map[string][]string) *cluster {
	for _, device := range must(net.Interfaces()) {
		if device.Flags&(net.FlagUp|net.FlagLoopback) == net.FlagUp {
			t.Fatal("the controllers must have only the loopback interface: run `make test-flux`")
		}
	}
	c := &cluster{T: t}
	c.server = must(testserver.StartIsolated(t.Context(), os.Getenv("CELGATE_KUBE_APISERVER"), os.Getenv("CELGATE_ETCD"), t.TempDir()))
	t.Cleanup(c.server.Stop)
	config := must(c.server.Config(""))
	config.QPS = -1
	config.WarningHandler = rest.NoWarnings{}
	c.client = must(dynamic.NewForConfig(config))
	c.discovery = must(discovery.NewDiscoveryClientForConfig(config))
	c.createFile(filepath.Join(os.Getenv("CELGATE_FLUX"), "crds.yaml"))
	c.create(installation)
	time.Sleep(2 * time.Second) // a controller exits unless the CRDs are in discovery
	c.startController("source-controller", "--storage-path="+t.TempDir(), "--storage-addr=127.0.0.1:9090", "--storage-adv-addr=127.0.0.1:9090")
	c.startController("kustomize-controller", flags["kustomize-controller"]...)
	c.startController("helm-controller", flags["helm-controller"]...)
	return c
}

// startController runs a controller as its ServiceAccount.
func (c *cluster) startController(name string, flags ...string) {
	account := c.create("{apiVersion: v1, kind: ServiceAccount, metadata: {namespace: flux-system, name: " + name + "}}")[0]
	request := must(storedtest.Parse("{apiVersion: authentication.k8s.io/v1, kind: TokenRequest, metadata: {name: " + name + "}}"))[0]
	response := must(c.resourceOf(account).Create(c.Context(), request, metav1.CreateOptions{}, "token"))
	kubeconfig := must(clientcmd.LoadFromFile(c.server.Kubeconfig()))
	kubeconfig.AuthInfos["admin"].Token, _, _ = unstructured.NestedString(response.Object, "status", "token")
	home := c.TempDir()
	check(clientcmd.WriteToFile(*kubeconfig, filepath.Join(home, "kubeconfig")))

	flags = append([]string{"--metrics-addr=0", "--health-addr=0", "--requeue-dependency=3s", "--min-retry-delay=5s", "--log-level=error"}, flags...)
	command := exec.CommandContext(c.Context(), filepath.Join(os.Getenv("CELGATE_FLUX"), name), flags...)
	command.Env = []string{"HOME=" + home, "TMPDIR=" + home, "KUBECONFIG=" + filepath.Join(home, "kubeconfig"), "RUNTIME_NAMESPACE=flux-system", "GOGC=400"}
	log := must(os.Create(command.Path + ".log"))
	defer log.Close()
	command.Stderr = log
	check(command.Start())
	c.Cleanup(func() { _ = command.Wait() }) // the context has killed it
}

func (c *cluster) resourceOf(o *object) dynamic.ResourceInterface {
	resource, _ := meta.UnsafeGuessKindToResource(o.GroupVersionKind())
	return c.client.Resource(resource).Namespace(o.GetNamespace())
}

func (c *cluster) create(manifests string) (stored []*object) {
	for _, o := range must(storedtest.Parse(manifests)) {
		stored = append(stored, must(c.resourceOf(o).Create(c.Context(), o, metav1.CreateOptions{FieldManager: "kubectl-create"})))
	}
	return stored
}

func (c *cluster) createFile(path string) []*object { return c.create(string(must(os.ReadFile(path)))) }

// list returns the objects of the API groups with a suffix.
func (c *cluster) list(suffix string) (objects []*object) {
	groups, _ := c.discovery.ServerPreferredResources() // no APIService is available
	for _, group := range groups {
		version := must(schema.ParseGroupVersion(group.GroupVersion))
		for _, resource := range group.APIResources {
			if !strings.HasSuffix(version.Group, suffix) || !slices.Contains(resource.Verbs, "watch") || resource.Kind == "Event" {
				continue
			}
			for _, o := range must(c.client.Resource(version.WithResource(resource.Name)).List(c.Context(), metav1.ListOptions{})).Items {
				objects = append(objects, &o)
			}
		}
	}
	return objects
}

// settle returns the Ready conditions of Flux's objects, once each unit has a result and none has changed for a while. A
// failure is not final before that: the unit may wait for a source or a dependency.
func (c *cluster) settle() map[string]metav1.Condition {
	const quiet = 15 * time.Second
	conditions := map[string]metav1.Condition{}
	for changed := time.Now(); ; time.Sleep(3 * time.Second) {
		var pending []string
		for _, o := range c.list(fluxGroups) {
			id := storedtest.ID(o)
			var typed struct {
				Status struct{ Conditions []metav1.Condition }
			}
			check(json.Unmarshal(must(o.MarshalJSON()), &typed))
			ready := meta.FindStatusCondition(typed.Status.Conditions, "Ready")
			if ready != nil && ready.Status != metav1.ConditionUnknown {
				if ready.Reason != conditions[id].Reason {
					changed = time.Now()
				}
				conditions[id] = *ready
			} else if isUnit(o.GetKind()) {
				pending = append(pending, id)
			}
		}
		if len(pending) == 0 && time.Since(changed) > quiet {
			return conditions
		}
		if time.Since(changed) > 6*quiet {
			c.Fatalf("%q have no result: see the logs in %s", pending, os.Getenv("CELGATE_FLUX"))
		}
	}
}
