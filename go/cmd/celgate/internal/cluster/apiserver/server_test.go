package apiserver

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/testing/testserver"
)

// The environment says what to compare with: a kube-apiserver to start, or the kubeconfig of one that runs already and
// may be changed. It can also set the number of requests, and the seed of the first one. The next one has the next seed.
var (
	binary     = os.Getenv("CELGATE_KUBE_APISERVER")
	kubeconfig = os.Getenv("CELGATE_TEST_KUBECONFIG")
	requests   = number("CELGATE_REQUESTS", 500)
	seed       = number("CELGATE_SEED", 1)
)

func number(variable string, otherwise uint64) uint64 {
	if value, err := strconv.ParseUint(os.Getenv(variable), 10, 64); err == nil {
		return value
	}
	return otherwise
}

// real is a kube-apiserver.
type real struct {
	config  *rest.Config
	http    *http.Client
	dynamic dynamic.Interface
	mapper  *restmapper.DeferredDiscoveryRESTMapper
	disco   discovery.DiscoveryInterface
}

// connect returns the server to compare with. It has celgate's plugins, which evaluate policies in the order of their
// names. Upstream's order changes, and with it the denial that users see.
func connect(t *testing.T) *real {
	t.Helper()
	var config *rest.Config
	var err error
	switch {
	case kubeconfig != "":
		config, err = clientcmd.BuildConfigFromFlags("", kubeconfig)
	case binary != "":
		var server *testserver.Server
		server, err = testserver.Start(context.Background(), testserver.Options{Binary: binary, Engine: "celgate", Dir: t.TempDir(), Port: "16550"})
		if err == nil {
			t.Cleanup(server.Stop)
			config, err = server.Config("")
		}
	default:
		t.Skip("skipped: CELGATE_KUBE_APISERVER names no server to compare with")
	}
	if err != nil {
		t.Fatal(err)
	}
	config.QPS, config.WarningHandler = -1, rest.NoWarnings{}
	r := &real{config: config}
	if r.http, err = rest.HTTPClientFor(config); err != nil {
		t.Fatal(err)
	}
	if r.dynamic, err = dynamic.NewForConfig(config); err != nil {
		t.Fatal(err)
	}
	if r.disco, err = discovery.NewDiscoveryClientForConfig(config); err != nil {
		t.Fatal(err)
	}
	info, err := r.disco.ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	var minor kubeversion.Minor
	if err := minor.UnmarshalText([]byte(info.GitVersion)); err != nil {
		t.Fatal(err)
	}
	if warning, err := kubeversion.Follow(minor, minor); warning != "" || err != nil {
		t.Fatalf("%s %v: run this test alone", warning, err)
	}
	r.mapper = restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(r.disco))
	return r
}

func read(t *testing.T, file string) (objects []*unstructured.Unstructured) {
	t.Helper()
	source := manifests.Source{Files: files.New(file), Name: file, Named: true}
	for document, err := range source.Documents(nil) {
		if err != nil {
			t.Fatal(err)
		}
		objects = append(objects, document.Object)
	}
	return objects
}

func (r *real) resource(object *unstructured.Unstructured) (dynamic.ResourceInterface, error) {
	kind := object.GroupVersionKind()
	mapping, err := r.mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		return nil, err
	}
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		return r.dynamic.Resource(mapping.Resource), nil
	}
	return r.dynamic.Resource(mapping.Resource).Namespace(cmp.Or(object.GetNamespace(), "open")), nil
}

// create creates an object unless it exists. It waits for definitions and namespaces that are new.
func (r *real) create(t *testing.T, object *unstructured.Unstructured) {
	t.Helper()
	var err error
	for range 100 {
		var resource dynamic.ResourceInterface
		if resource, err = r.resource(object); err == nil {
			_, err = resource.Create(context.Background(), object, metav1.CreateOptions{FieldValidation: "Strict"})
		}
		if err == nil || apierrors.IsAlreadyExists(err) {
			return
		}
		if !meta.IsNoMatchError(err) && !apierrors.IsNotFound(err) {
			break
		}
		r.mapper.Reset()
		time.Sleep(100 * time.Millisecond)
	}
	t.Fatalf("%s %s: %s", object.GetKind(), object.GetName(), err)
}

// copyTo adds all objects of the real server to ours.
func (r *real) copyTo(t *testing.T, s *Server) {
	t.Helper()
	lists, err := r.disco.ServerPreferredResources()
	if err != nil {
		t.Fatal(err)
	}
	slices.SortStableFunc(lists, func(a, b *metav1.APIResourceList) int {
		return cmp.Compare(b2i(b.GroupVersion == "apiextensions.k8s.io/v1"), b2i(a.GroupVersion == "apiextensions.k8s.io/v1"))
	})
	for _, list := range lists {
		version, _ := schema.ParseGroupVersion(list.GroupVersion)
		for _, resource := range list.APIResources {
			if !slices.Contains(resource.Verbs, "list") || resource.Name == "componentstatuses" {
				continue
			}
			found, err := r.dynamic.Resource(version.WithResource(resource.Name)).List(context.Background(), metav1.ListOptions{})
			if err != nil {
				t.Fatalf("%s: %s", resource.Name, err)
			}
			for i := range found.Items {
				if err := s.Add(&found.Items[i]); err != nil && (kubeversion.Current() == kubeversion.Built || !meta.IsNoMatchError(err)) {
					t.Fatalf("%s %s: %s", resource.Kind, found.Items[i].GetName(), err)
				}
			}
		}
	}
}

// compareKinds fails if a kind of the real server is not known to ours, or the other way round.
func (r *real) compareKinds(t *testing.T, s *Server) {
	t.Helper()
	_, lists, err := r.disco.ServerGroupsAndResources()
	if err != nil {
		t.Fatal(err)
	}
	want := sets.New[schema.GroupVersionKind]()
	for _, list := range lists {
		for _, resource := range list.APIResources {
			if !strings.Contains(resource.Name, "/") {
				want.Insert(schema.FromAPIVersionAndKind(list.GroupVersion, resource.Kind))
			}
		}
	}
	if different := want.SymmetricDifference(sets.New(s.Served()...)); len(different) > 0 {
		t.Errorf("only one of the servers has %v", different.UnsortedList())
	}
}

func b2i(b bool) int {
	if b {
		return 1
	}
	return 0
}

// answer sends the same request to the real server.
func (r *real) answer(t *testing.T, request *Request) *Answer {
	t.Helper()
	sent, err := http.NewRequest(request.Method, r.config.Host+request.URL(), bytes.NewReader(request.Body))
	if err != nil {
		t.Fatal(err)
	}
	sent.Header.Set("Content-Type", "application/json")
	sent.Header.Set("Accept", "application/json")
	sent.Header.Set("User-Agent", "kubectl")
	sent.Header.Set(authenticationv1.ImpersonateUserHeader, cmp.Or(request.User, administrator.Name))
	sent.Header[authenticationv1.ImpersonateGroupHeader] = request.Groups
	if request.User == "" {
		sent.Header[authenticationv1.ImpersonateGroupHeader] = administrator.Groups
	}
	received, err := r.http.Do(sent)
	if err != nil {
		t.Fatal(err)
	}
	defer received.Body.Close()
	body, err := io.ReadAll(received.Body)
	if err != nil {
		t.Fatal(err)
	}
	kept := &httptest.ResponseRecorder{Code: received.StatusCode, Body: bytes.NewBuffer(body)}
	maps.Copy(kept.Header(), received.Header)
	answer, err := new(exchange).finish(kept)
	if err != nil {
		t.Fatal(err)
	}
	if answer.Status != nil && strings.HasSuffix(answer.Status.Message, "does not have a host assigned") {
		answer.Status = nil // the connection was admitted, but there is no kubelet
	}
	return answer
}

// random are texts that differ in each answer. Generated names, which messages quote too, start with a string of the generator.
var random = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z|` +
	`kube-api-access-[a-z0-9]{5}|"resourceVersion":"\d+"|` +
	`\b(once-|Not A Name|true|deny|x|1)[bcdfghjklmnpqrstvwxz2456789]{5}\b|10\.(0|96)\.\d+\.\d+|"nodePort":\d+|` +
	`"token": ?"[^"]*"|/registry/[^ "]*|StorageError[^"]*|https://kubernetes.default.svc(.cluster.local)?`)

func (a *Answer) text() string {
	text, err := json.MarshalIndent(struct {
		Object   any
		Status   *metav1.Status
		Warnings []string
	}{a.Object, a.Status, a.Warnings}, "", " ")
	if err != nil {
		return err.Error()
	}
	return random.ReplaceAllString(string(text), "RANDOM")
}

func difference(got, want string) string {
	a, b := strings.Split(got, "\n"), strings.Split(want, "\n")
	i := 0
	for i < len(a) && i < len(b) && a[i] == b[i] {
		i++
	}
	return fmt.Sprintf("ours:\n%s\nthe server's:\n%s", strings.Join(a[i:min(i+5, len(a))], "\n"), strings.Join(b[i:min(i+5, len(b))], "\n"))
}

// requestsPerCluster is how many requests are sent before the policies change.
const requestsPerCluster = 500

// TestSameAnswersAsServer sends generated requests as dry runs to a kube-apiserver and to our server, which has the same
// objects. After some requests, both get other policies.
func TestSameAnswersAsServer(t *testing.T) {
	server := connect(t)
	for _, object := range read(t, "testdata/cluster.yaml") {
		server.create(t, object)
	}
	objects := read(t, "testdata/objects.yaml")
	for _, object := range objects {
		existing := object.DeepCopy()
		existing.SetName("existing-" + cmp.Or(object.GetName(), object.GetGenerateName()+"x"))
		existing.SetGenerateName("")
		switch object.GetKind() {
		case "CustomResourceDefinition", "ValidatingWebhookConfiguration", "ValidatingAdmissionPolicy", "LimitRange", "ResourceQuota":
			continue
		}
		existing.SetAnnotations(nil)
		server.create(t, existing)
	}
	different, reworded, codes := 0, 0, map[int32]int{}
	for first := uint64(0); first < requests; first += requestsPerCluster {
		var policies []*unstructured.Unstructured
		if first > 0 { // the first cluster has the policies of cluster.yaml
			g := &generator{rand.New(rand.NewPCG(seed+first, 1)), server.mapper}
			policies = append(g.policies(1+g.IntN(8)), g.mutatingPolicies(g.IntN(6))...)
		}
		server.replacePolicies(t, policies)
		ours, err := New()
		if err != nil {
			t.Fatal(err)
		}
		ours.Complete = true
		server.copyTo(t, ours)
		if err := ours.Start(); err != nil {
			t.Fatal(err)
		}
		if first == 0 && kubeversion.Current() <= kubeversion.Built {
			server.compareKinds(t, ours)
		}
		for i := first; i < min(first+requestsPerCluster, requests); i++ {
			g := &generator{rand.New(rand.NewPCG(seed+i, 0)), server.mapper}
			request, err := g.request(objects)
			if err != nil {
				t.Fatal(err)
			}
			got, err := ours.Check(context.Background(), request)
			if err != nil {
				t.Fatal(err)
			}
			want := server.answer(t, request)
			if problem := contradiction(&got.Evaluated, want, nil); problem != "" {
				t.Errorf("request %d: %s %s: the trace does not imply the server's answer: %s", i, request.Method, request.URL(), problem)
			}
			if want.Status != nil {
				codes[want.Status.Code]++
			}
			if got.text() == want.text() {
				continue
			}
			if kubeversion.Current() != kubeversion.Built && differOnlyInServerTexts(got, want) {
				reworded++
				continue
			}
			if different++; different <= 20 {
				t.Errorf("request %d: %s %s as %q\n%s\n%s", i, request.Method, request.URL(), request.User, request.Body, difference(got.text(), want.text()))
			}
		}
		ours.Close()
	}
	t.Logf("Kubernetes %s: %d requests, %d different, %d with other texts of the server itself; errors: %v", kubeversion.Current(), requests, different, reworded, codes)
}

// differOnlyInServerTexts reports whether two answers are the same except for errors and warnings that no policy has caused.
// Another version words those differently.
func differOnlyInServerTexts(got, want *Answer) bool {
	ofPolicy := regexp.MustCompile(`AdmissionPolicy '|policy '.*denied request`)
	reduced := func(a Answer) string {
		a.Warnings = slices.DeleteFunc(slices.Clone(a.Warnings), func(warning string) bool { return !ofPolicy.MatchString(warning) })
		if a.Status != nil && !got.DeniedByPolicy && !ofPolicy.MatchString(a.Status.Message) {
			a.Status = &metav1.Status{Code: a.Status.Code}
		}
		if bytes.HasPrefix(a.Object, []byte(`{"kind":"Status"`)) { // it has a resourceVersion since 1.38
			a.Object = nil
		}
		if kubeversion.Current() > kubeversion.Built {
			a.Object = newDefaults.ReplaceAll(a.Object, []byte("$1"))
		}
		return a.text()
	}
	return reduced(*got) == reduced(*want)
}

// newDefaults matches the default protocol of HTTP probes, which 1.38 has, and its entry in managedFields.
var newDefaults = regexp.MustCompile(`,"protocol":"HTTP1"|"f:protocol":\{\},("f:scheme")`)

var mutatingPolicies = schema.GroupVersionResource{Group: "admissionregistration.k8s.io", Version: "v1", Resource: "mutatingadmissionpolicies"}

// replacePolicies deletes all policies and creates others, unless there are none, and waits until they are in force.
func (r *real) replacePolicies(t *testing.T, policies []*unstructured.Unstructured) {
	t.Helper()
	if len(policies) > 0 {
		for _, resource := range []string{
			"validatingadmissionpolicybindings", "validatingadmissionpolicies", "mutatingadmissionpolicybindings",
			"mutatingadmissionpolicies",
		} {
			all := r.dynamic.Resource(schema.GroupVersionResource{Group: "admissionregistration.k8s.io", Version: "v1", Resource: resource})
			if err := all.DeleteCollection(context.Background(), metav1.DeleteOptions{}, metav1.ListOptions{}); err != nil {
				t.Fatal(err)
			}
		}
	}
	refused := 0
	for _, policy := range policies {
		if policy.GetKind() == "MutatingAdmissionPolicy" {
			// Some have expressions that only plugins get to see.
			_, err := r.dynamic.Resource(mutatingPolicies).Create(context.Background(), policy, metav1.CreateOptions{})
			if err == nil || apierrors.IsInvalid(err) {
				refused += b2i(err != nil)
				continue
			}
		}
		r.create(t, policy)
	}
	t.Logf("%d policies and bindings, %d refused", len(policies), refused)
	time.Sleep(2500 * time.Millisecond) // plugins look for new policies every second
}
