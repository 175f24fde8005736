package ordered

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
)

type sortedInformer struct{ informers.GenericInformer }

// Lister implements informers.GenericInformer.
func (i sortedInformer) Lister() cache.GenericLister { return Lister{i.GenericInformer.Lister()} }

// Lister returns objects sorted by namespace and name.
type Lister struct{ cache.GenericLister }

// List implements cache.GenericLister.
func (l Lister) List(selector labels.Selector) ([]runtime.Object, error) {
	return sorted(l.GenericLister.List(selector))
}

// ByNamespace implements cache.GenericLister.
func (l Lister) ByNamespace(namespace string) cache.GenericNamespaceLister {
	return namespaceLister{l.GenericLister.ByNamespace(namespace)}
}

type namespaceLister struct{ cache.GenericNamespaceLister }

func (l namespaceLister) List(selector labels.Selector) ([]runtime.Object, error) {
	return sorted(l.GenericNamespaceLister.List(selector))
}

func sorted(objects []runtime.Object, err error) ([]runtime.Object, error) {
	return Sorted(objects), err
}

// Sorted sorts objects by namespace and name, and returns them.
func Sorted(objects []runtime.Object) []runtime.Object {
	slices.SortFunc(objects, func(a, b runtime.Object) int { return cmp.Compare(name(a), name(b)) })
	return objects
}

func name(object runtime.Object) string {
	accessor, err := meta.Accessor(object)
	if err != nil {
		return ""
	}
	return accessor.GetNamespace() + "/" + accessor.GetName()
}
