package audit

import (
	"cmp"
	"context"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/testing/testserver"
)

// objectClient writes the objects of a test.
type objectClient struct {
	dynamic dynamic.Interface
	mapper  *restmapper.DeferredDiscoveryRESTMapper
}

func newObjectClient(t *testing.T, config *rest.Config) *objectClient {
	t.Helper()
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		t.Fatal(err)
	}
	disco, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		t.Fatal(err)
	}
	return &objectClient{client, restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(disco))}
}

func (c *objectClient) of(object *unstructured.Unstructured) (dynamic.ResourceInterface, error) {
	kind := object.GroupVersionKind()
	mapping, err := c.mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		return nil, err
	}
	return c.dynamic.Resource(mapping.Resource).Namespace(object.GetNamespace()), nil
}

// create creates the objects of a file. It waits for definitions and namespaces that are new.
func (c *objectClient) create(t *testing.T, file string) (created []*unstructured.Unstructured) {
	t.Helper()
	for document, err := range source(file).Documents(nil) {
		if err != nil {
			t.Fatal(err)
		}
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
			resource, err := c.of(document.Object)
			if err == nil {
				_, err = resource.Create(context.Background(), document.Object, metav1.CreateOptions{FieldValidation: "Strict"})
			}
			if err == nil {
				break
			}
			if !meta.IsNoMatchError(err) && !apierrors.IsNotFound(err) || time.Now().After(deadline) {
				t.Fatalf("%s: %s", document.Place, err)
			}
			c.mapper.Reset()
		}
		created = append(created, document.Object)
	}
	return created
}

// denied reports whether the server denies an update that changes nothing.
func (c *objectClient) denied(t *testing.T, object *unstructured.Unstructured) bool {
	t.Helper()
	resource, err := c.of(object)
	if err != nil {
		t.Fatal(err)
	}
	for {
		existing, err := resource.Get(context.Background(), object.GetName(), metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		_, err = resource.Update(context.Background(), existing, metav1.UpdateOptions{DryRun: []string{metav1.DryRunAll}})
		if apierrors.IsConflict(err) {
			continue // a controller was faster
		}
		if err != nil && !strings.Contains(err.Error(), "denied request") {
			t.Fatal(err)
		}
		return err != nil
	}
}

// TestSameObjectsAreDeniedAsByServer compares an audit with the server's answers to updates that change nothing.
func TestSameObjectsAreDeniedAsByServer(t *testing.T) {
	binary := os.Getenv("CELGATE_KUBE_APISERVER")
	if binary == "" {
		t.Skip("skipped: CELGATE_KUBE_APISERVER names no server to compare with")
	}
	server, err := testserver.Start(context.Background(), testserver.Options{Binary: binary, Engine: "upstream", Dir: t.TempDir(), Port: "16551"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Stop)
	config, err := server.Config("")
	if err != nil {
		t.Fatal(err)
	}
	client := newObjectClient(t, config)
	objects := client.create(t, "testdata/cluster.yaml")
	cluster, err := live.New("test", config)
	if err != nil {
		t.Fatal(err)
	}
	fromFiles := audit(t, cluster, "testdata/policies.yaml")
	client.create(t, "testdata/policies.yaml")
	time.Sleep(3 * time.Second) // the server's plugins learn of new policies within a second
	fromCluster := audit(t, cluster)
	want := map[string]bool{}
	for _, object := range objects {
		if object.GetKind() == "Database" {
			object.SetAPIVersion("example.com/v1beta1") // the policy matches no other version
		}
		if client.denied(t, object) {
			want[object.GetKind()+" "+cmp.Or(object.GetNamespace(), "-")+"/"+object.GetName()] = true
		}
	}
	if len(want) < 4 {
		t.Errorf("the server denies only %v", want)
	}
	for name, got := range map[string]map[string]bool{"policies of files": fromFiles, "policies of the cluster": fromCluster} {
		if !maps.Equal(got, want) {
			t.Errorf("%s: denied are\n%s\nand by the server\n%s", name, slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)))
		}
	}

	// An aggregated API whose server is down fails its discovery.
	client.create(t, "testdata/unavailable.yaml")
	var result *Result
	for deadline := time.Now().Add(time.Minute); result == nil || len(result.Problems) == 0; time.Sleep(500 * time.Millisecond) {
		if cluster, err = live.New("test", config); err == nil {
			result, err = Run(t.Context(), existing(t, cluster), Options{}, display.NewProgress(io.Discard, false))
		}
		if err != nil || time.Now().After(deadline) {
			t.Fatalf("no problem is reported: %v", err)
		}
	}
	if !strings.Contains(result.Problems[0], "discovery of down.example.org/v1 failed") {
		t.Errorf("problems: %s", result.Problems)
	}
}

func source(file string) manifests.Source {
	return manifests.Source{Files: files.New(file), Name: file, Named: true}
}

// existing describes a cluster with the policies of files, or with its own.
func existing(t *testing.T, connected *live.Cluster, policies ...string) cluster.Description {
	d := cluster.Description{IsLive: true, Connected: connected, LivePolicies: len(policies) == 0}
	for _, file := range policies {
		documents, err := manifests.Collect([]manifests.Source{source(file)})
		if err != nil {
			t.Fatal(err)
		}
		d.Policies = append(d.Policies, documents...)
	}
	return d
}

// audit returns the objects that are denied.
func audit(t *testing.T, cluster *live.Cluster, policies ...string) map[string]bool {
	t.Helper()
	result, err := Run(context.Background(), existing(t, cluster, policies...), Options{}, display.NewProgress(io.Discard, false))
	if err != nil {
		t.Fatal(err)
	}
	if len(result.Problems) > 0 {
		t.Errorf("problems: %s", result.Problems)
	}
	if text := texts(t, result); strings.Contains(text["json"], "aHVudGVy") || !strings.Contains(text["json"], "passwords") {
		t.Errorf("the secret is quoted, or its policy missing:\n%s", text["json"])
	}
	denied := map[string]bool{}
	for _, policy := range result.Policies {
		for _, f := range policy.Findings {
			if f.Denied {
				denied[f.Kind+" "+cmp.Or(f.Namespace, "-")+"/"+f.Name] = true
			}
		}
	}
	return denied
}
