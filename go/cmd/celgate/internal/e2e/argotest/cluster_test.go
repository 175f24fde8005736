package argotest

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
	"github.com/celgate/celgate/go/testing/testserver"
)

type object = unstructured.Unstructured

// cluster is a kube-apiserver with the driver.
type cluster struct {
	ctx context.Context
	// client is exempt from the policies.
	client dynamic.Interface
	// revisions is the directory from which the driver reads.
	revisions string
}

const installation = `
{apiVersion: v1, kind: Namespace, metadata: {name: argocd}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: argocd-cm, namespace: argocd, labels: {app.kubernetes.io/part-of: argocd}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: argocd-secret, namespace: argocd}, stringData: {server.secretkey: unused}}
---
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default, namespace: argocd}
spec: {sourceRepos: ["*"], destinations: [{server: "*", namespace: "*"}], clusterResourceWhitelist: [{group: "*", kind: "*"}]}
`

func startCluster(t *testing.T) *cluster {
	for _, device := range must(net.Interfaces()) {
		if device.Flags&(net.FlagUp|net.FlagLoopback) == net.FlagUp {
			t.Fatal("the controller must have only the loopback interface: run `make test-argo`")
		}
	}
	server := must(testserver.Start(t.Context(), testserver.Options{
		Binary: os.Getenv("CELGATE_KUBE_APISERVER"), Etcd: os.Getenv("CELGATE_ETCD"), Engine: "upstream", Dir: t.TempDir(), Port: "6443",
		Flags: []string{"--enable-garbage-collector=false"}, // so that a deletion in the foreground waits for nothing
	}))
	t.Cleanup(server.Stop)
	config := must(server.Config(""))
	config.WarningHandler = rest.NoWarnings{}
	config.Impersonate = rest.ImpersonationConfig{UserName: "exempt", Groups: []string{"system:masters"}}
	c := &cluster{ctx: t.Context(), client: must(dynamic.NewForConfig(config)), revisions: t.TempDir()}
	c.create(policies)
	c.create(string(must(os.ReadFile(filepath.Join(os.Getenv("CELGATE_ARGO"), "crds.yaml")))))
	time.Sleep(3 * time.Second) // the server loads the policies and serves the CRDs
	c.create(installation)
	c.startControllers()

	driver := exec.CommandContext(c.ctx, filepath.Join(os.Getenv("CELGATE_ARGO"), "driver"))
	driver.Dir = c.revisions
	driver.Env = []string{
		"HOME=" + t.TempDir(), "KUBECONFIG=" + server.Kubeconfig(), "GOGC=400", "ARGOCD_FAKE_IN_CLUSTER=true",
		"ARGOCD_SYNC_WAVE_DELAY=1",
	}
	log := must(os.Create(driver.Path + ".log"))
	defer log.Close()
	driver.Stderr = log
	check(driver.Start())
	t.Cleanup(func() { _ = driver.Wait() }) // the context has killed it
	return c
}

// reference returns an object with only its identity. kind begins with the API version, as in apps/v1/Deployment.
func reference(kind, namespace, name string) *object {
	o := &object{}
	slash := strings.LastIndex(kind, "/")
	o.SetAPIVersion(kind[:slash])
	o.SetKind(kind[slash+1:])
	o.SetNamespace(namespace)
	o.SetName(name)
	return o
}

func (c *cluster) resourceOf(o *object) dynamic.ResourceInterface {
	resource, _ := meta.UnsafeGuessKindToResource(o.GroupVersionKind())
	return c.client.Resource(resource).Namespace(o.GetNamespace())
}

func (c *cluster) create(manifests string) {
	for _, o := range must(storedtest.Parse(manifests)) {
		must(c.resourceOf(o).Create(c.ctx, o, metav1.CreateOptions{}))
	}
}

// get returns nil if the object does not exist.
func (c *cluster) get(o *object) *object {
	found, err := c.resourceOf(o).Get(c.ctx, o.GetName(), metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return must(found, err)
}

func (c *cluster) patch(o *object, patch string, subresource ...string) error {
	_, err := c.resourceOf(o).Patch(c.ctx, o.GetName(), types.MergePatchType, []byte(patch), metav1.PatchOptions{}, subresource...)
	return err
}

// discard deletes an object, which may not exist, without waiting for its finalizers.
func (c *cluster) discard(o *object) {
	_ = c.patch(o, `{"metadata": {"finalizers": null}}`)
	_ = c.resourceOf(o).Delete(c.ctx, o.GetName(), metav1.DeleteOptions{})
}

// kinds are those of the patterns, except for Namespaces and Widgets.
var kinds = []string{
	"v1/ConfigMap", "v1/Service", "v1/PersistentVolumeClaim", "apps/v1/Deployment", "batch/v1/Job",
	"rbac.authorization.k8s.io/v1/RoleBinding", "storage.k8s.io/v1/StorageClass", "apiextensions.k8s.io/v1/CustomResourceDefinition",
}

// list returns the objects that Argo CD has created for the pair with a prefix.
func (c *cluster) list(prefix string) (objects []*object) {
	for _, kind := range append([]string{prefix + ".example.com/v1/Widget"}, kinds...) {
		list, err := c.resourceOf(reference(kind, "", "")).List(c.ctx, metav1.ListOptions{LabelSelector: "pair=" + prefix})
		if apierrors.IsNotFound(err) {
			continue
		}
		for _, o := range must(list, err).Items {
			objects = append(objects, &o)
		}
	}
	if namespace := c.get(reference("v1/Namespace", "", prefix+"-b")); namespace != nil {
		objects = append(objects, namespace)
	}
	return objects
}
