package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// TestSampleServer runs upstream's example of an aggregated apiserver, built with celgate's released module. It reads
// policies from a kube-apiserver, and denies and admits its own objects.
func TestSampleServer(t *testing.T) {
	sample := programIn(t, "CELGATE_SAMPLE_APISERVER", "make test-install")
	ctx := context.Background()
	dir := t.TempDir()
	p := start(t, filepath.Join(dir, "data"))
	defer p.stop(t, syscall.SIGINT)

	flunders := schema.GroupVersionResource{Group: "wardle.example.com", Version: "v1beta1", Resource: "flunders"}
	denyUnless(ctx, t, client(t, p.kubeconfig, ""), "short-names", created(flunders), "size(object.metadata.name) <= 5")

	port := freePorts(t, 1)[0]
	server := (&cluster{dir: dir}).run(t, "sample-apiserver", sample, []string{
		"--bind-address=127.0.0.1", fmt.Sprintf("--secure-port=%d", port), "--cert-dir=" + filepath.Join(dir, "certificates"),
		"--etcd-servers=unix://" + filepath.Join(dir, "data/etcd/etcd.sock"),
		"--kubeconfig=" + p.kubeconfig, "--authentication-kubeconfig=" + p.kubeconfig, "--authorization-kubeconfig=" + p.kubeconfig,
	})
	defer server.kill(t) // its watches would delay the end of the other server

	// The server has a certificate that it signed itself.
	to := rest.AnonymousClientConfig(config(t, p.kubeconfig, ""))
	to.BearerToken = config(t, p.kubeconfig, "").BearerToken
	to.Host, to.TLSClientConfig = fmt.Sprintf("https://127.0.0.1:%d", port), rest.TLSClientConfig{Insecure: true}
	objects, err := dynamic.NewForConfig(to)
	if err != nil {
		t.Fatal(err)
	}
	create := func(name string) error {
		flunder := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": flunders.GroupVersion().String(), "kind": "Flunder", "metadata": map[string]any{"name": name},
		}}
		_, err := objects.Resource(flunders).Namespace("default").Create(ctx, flunder, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return err
	}
	eventually(t, "the sample server admits a good object", func() bool { return create("short") == nil })
	const denial = "ValidatingAdmissionPolicy 'short-names' with binding 'short-names-everywhere' denied request: " +
		"failed expression: size(object.metadata.name) <= 5"
	eventually(t, "the sample server denies a bad object", func() bool {
		err := create("too-long")
		return err != nil && strings.Contains(err.Error(), denial)
	})

	other, err := kubernetes.NewForConfig(to)
	if err != nil {
		t.Fatal(err)
	}
	metrics, err := other.RESTClient().Get().AbsPath("/metrics").DoRaw(ctx)
	if err != nil || !strings.Contains(string(metrics), "\ncelgate_policies") {
		t.Errorf("the sample server has no metrics of celgate: %v", err)
	}
}
