package workloads

import (
	"fmt"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
)

// Workload is a cluster and the requests that plugins get in rotation.
type Workload struct {
	Name string
	// Cluster returns nil if the workload needs the corpus, and there is none.
	Cluster  func() (*Cluster, error)
	Requests func() ([]admission.Attributes, error)
	Objects  admission.ObjectInterfaces
	// Renew returns a request with its original object, and without annotations. It may be nil. Its cost is not part of the samples.
	Renew func(admission.Attributes) admission.Attributes
	// Mutates is whether plugins change the objects.
	Mutates bool
	// Cold is whether the processor's caches are emptied between requests.
	Cold bool
	// Slow is whether the workload is measured with fewer rounds.
	Slow bool
}

// versionedObjects is for requests whose objects already have the version that policies match.
var versionedObjects = admission.NewObjectInterfacesFromScheme(clientgoscheme.Scheme)

func clusterOf(make func() *Cluster) func() (*Cluster, error) {
	return func() (*Cluster, error) { return make(), nil }
}

// versionedPods returns requests that create Pods. The Pods already have version v1.
func versionedPods() ([]admission.Attributes, error) {
	return Requests(func(i int) (runtime.Object, runtime.Object, error) { return Pod(i), nil, nil }, PodKind, PodResource)
}

// updatedPods returns requests that update Pods. They have an old and a new object.
func updatedPods() ([]admission.Attributes, error) {
	return Requests(func(i int) (runtime.Object, runtime.Object, error) {
		old := Pod(i)
		old.Labels["tier"] = "frontend"
		return Pod(i), old, nil
	}, PodKind, PodResource)
}

func widgets(make func(i int) (*unstructured.Unstructured, error)) func() ([]admission.Attributes, error) {
	return func() ([]admission.Attributes, error) {
		return Requests(func(i int) (runtime.Object, runtime.Object, error) {
			object, err := make(i)
			return object, nil, err
		}, widgetKind, widgetResource)
	}
}

// podsWithContainers returns requests that create Pods with n containers.
func podsWithContainers(n int) func() ([]admission.Attributes, error) {
	return func() ([]admission.Attributes, error) {
		return Requests(func(i int) (runtime.Object, runtime.Object, error) { return podWithContainers(n, i), nil, nil }, PodKind, PodResource)
	}
}

// Requests returns one request for each of the objects in rotation.
func Requests(make func(i int) (object, old runtime.Object, err error), kind schema.GroupVersionKind,
	resource schema.GroupVersionResource) ([]admission.Attributes, error) {
	var requests []admission.Attributes
	for i := range objectCount {
		object, old, err := make(i)
		if err != nil {
			return nil, err
		}
		requests = append(requests, attributes(i, object, old, kind, resource))
	}
	return requests, nil
}

// denying returns a cluster of n different policies for Pods. The last one denies all requests.
func denying(n int) func() (*Cluster, error) {
	return clusterOf(func() *Cluster {
		w := Different(n - 1)
		w.Policies = append(w.Policies, policy("policy-deny", PodResource, v1.Validation{
			Expression:        "object.spec.containers.size() > 5",
			MessageExpression: "'only ' + string(object.spec.containers.size()) + ' containers in ' + object.metadata.name",
		}))
		w.Bindings = append(w.Bindings, binding("policy-deny-binding", "policy-deny", nil))
		return w
	})
}

// All returns all workloads in the order of the report.
func All() []*Workload {
	var all []*Workload
	add := func(name string, cluster func() (*Cluster, error), requests func() ([]admission.Attributes, error)) *Workload {
		w := &Workload{Name: name, Cluster: cluster, Requests: requests, Objects: versionedObjects}
		all = append(all, w)
		return w
	}
	matching := func(n int) func() (*Cluster, error) { return clusterOf(func() *Cluster { return Different(n) }) }
	for _, n := range []int{1, 10, 100, 1000} {
		add(fmt.Sprintf("matching/%d/versioned", n), matching(n), versionedPods).Slow = n >= 1000
	}
	for _, n := range []int{100, 1000} {
		add(fmt.Sprintf("matching/%d/unlike", n), clusterOf(func() *Cluster { return different(n, unlike, PodResource) }), versionedPods).Slow = n >= 1000
	}
	for _, n := range []int{1, 100} {
		w := add(fmt.Sprintf("matching/%d/cold", n), matching(n), versionedPods)
		w.Cold, w.Slow = true, true
	}
	for _, n := range []int{1, 100, 1000} {
		add(fmt.Sprintf("not-matching/%d", n), clusterOf(func() *Cluster { return different(n, checks, widgetResource) }), versionedPods)
	}
	for _, n := range []int{10, 100, 1024} {
		add(fmt.Sprintf("bindings/%d", n), clusterOf(func() *Cluster { return manyBindings(n) }), versionedPods).Slow = n > 100
		add(fmt.Sprintf("configmap-params/%d", n), clusterOf(func() *Cluster { return manyParams(n) }), versionedPods).Slow = n > 100
	}
	add("denied/1", denying(1), versionedPods)
	add("denied/100", denying(100), versionedPods)
	add("update/100", matching(100), updatedPods)
	add("custom-resource/100", clusterOf(func() *Cluster { return different(100, checks, widgetResource) }), widgets(widget))
	add("custom-resource/100/200KiB", clusterOf(func() *Cluster { return different(100, checks, widgetResource) }), widgets(largeWidget))
	add("fleet/1000-of-50-resources", clusterOf(func() *Cluster { return fleet(1000, 50) }), versionedPods)
	add("matching/10/1000-containers", matching(10), podsWithContainers(1000)).Slow = true
	for _, n := range []int{0, 1, 50, 500} {
		add(fmt.Sprintf("webhooks-not-matching/%d", n), webhooks(n, widgetResource, noConditions), versionedPods)
	}
	add("webhooks-excluded/50", webhooks(50, PodResource, excludingConditions), versionedPods)
	add("webhooks-called/1", calledWebhook, versionedPods)
	add("pod-security-standards", podSecurityStandards, versionedPods).Slow = true
	return all
}
