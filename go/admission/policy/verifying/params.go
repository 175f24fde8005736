package verifying

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/internal/ordered"
	"github.com/celgate/celgate/go/internal/policies"
)

// paramReads are the informer and the client from which upstream's dispatcher reads the params of one kind for one request. They
// keep each answer, and give it again in replays.
type paramReads struct {
	informers.GenericInformer
	dynamic.Interface
	synced bool
	// cached are the informer's answers, and fetched the API server's about params that the informer lacks.
	cached  memo[types.NamespacedName, runtime.Object]
	fetched memo[types.NamespacedName, *unstructured.Unstructured]
	lists   memo[listKey, paramList]
}

type listKey struct{ namespace, selector string }

type paramList struct {
	selector labels.Selector
	params   []runtime.Object
}

func newParamReads(informer informers.GenericInformer, client dynamic.Interface) *paramReads {
	return &paramReads{GenericInformer: informer, Interface: client, synced: informer.Informer().HasSynced()}
}

// agreeWith reports whether celgate's params give the same answers.
func (r *paramReads) agreeWith(ours *policies.Params) bool {
	if !r.synced || !ours.Complete() {
		return false
	}
	allFetched := r.fetched.all()
	for name, theirs := range r.cached.all() {
		if fetched, ok := allFetched[name]; ok {
			theirs = read[runtime.Object]{fetched.value, fetched.err}
		}
		param, known := ours.Get(name.Namespace, name.Name)
		if known && !(apierrors.IsNotFound(theirs.err) && param == nil || theirs.err == nil && param != nil && sameVersion(theirs.value, param)) {
			return false
		}
	}
	for key, theirs := range r.lists.all() {
		params := ordered.Sorted(slices.Clone(theirs.value.params))
		if !slices.EqualFunc(params, ours.List(key.namespace, theirs.value.selector), sameVersion) {
			return false
		}
	}
	return true
}

func sameVersion(a, b runtime.Object) bool {
	x, y := a.(metav1.Object), b.(metav1.Object)
	return x.GetName() == y.GetName() && x.GetResourceVersion() == y.GetResourceVersion()
}

// Lister implements informers.GenericInformer.
func (r *paramReads) Lister() cache.GenericLister {
	return paramLister{reads: r, GenericNamespaceLister: r.GenericInformer.Lister()}
}

type paramLister struct {
	cache.GenericNamespaceLister
	reads     *paramReads
	namespace string
}

// ByNamespace implements cache.GenericLister.
func (l paramLister) ByNamespace(namespace string) cache.GenericNamespaceLister {
	return paramLister{l.reads.GenericInformer.Lister().ByNamespace(namespace), l.reads, namespace}
}

// Get implements cache.GenericLister.
func (l paramLister) Get(name string) (runtime.Object, error) {
	return l.reads.cached.once(types.NamespacedName{Namespace: l.namespace, Name: name}, func() (runtime.Object, error) {
		return l.GenericNamespaceLister.Get(name)
	})
}

// List implements cache.GenericLister.
func (l paramLister) List(selector labels.Selector) ([]runtime.Object, error) {
	list, err := l.reads.lists.once(listKey{l.namespace, selector.String()}, func() (paramList, error) {
		params, err := l.GenericNamespaceLister.List(selector)
		return paramList{selector, params}, err
	})
	return slices.Clone(list.params), err
}

// Resource implements dynamic.Interface.
func (r *paramReads) Resource(resource schema.GroupVersionResource) dynamic.NamespaceableResourceInterface {
	return paramClient{NamespaceableResourceInterface: r.Interface.Resource(resource), reads: r}
}

// paramClient records Get, the only call that upstream's dispatcher makes.
type paramClient struct {
	dynamic.NamespaceableResourceInterface
	reads     *paramReads
	namespace string
}

// Namespace implements dynamic.NamespaceableResourceInterface.
func (c paramClient) Namespace(namespace string) dynamic.ResourceInterface {
	c.namespace = namespace
	return c
}

// Get implements dynamic.ResourceInterface.
func (c paramClient) Get(ctx context.Context, name string, options metav1.GetOptions, subresources ...string) (*unstructured.Unstructured, error) {
	return c.reads.fetched.once(types.NamespacedName{Namespace: c.namespace, Name: name}, func() (*unstructured.Unstructured, error) {
		return c.NamespaceableResourceInterface.Namespace(c.namespace).Get(ctx, name, options, subresources...)
	})
}
