package live

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/utils/ptr"
)

// The page size adapts to the object size, so that a page takes similar memory whether it holds Leases or Helm's Secrets.
const (
	firstPage = 100
	maxPage   = 500
	pageBytes = 4 << 20
)

// Selection selects a subset of a resource's objects. The zero value selects all.
type Selection struct{ Namespace, Fields, Labels string }

// Page has some of the objects of a resource.
type Page struct {
	Objects []runtime.Object
	// Remaining is the number of objects on later pages, if the server reports it.
	Remaining int64

	continueToken string
	bytes         int
}

// Pages lists objects page by page. If typed is set, built-in types are decoded to the registry's internal form;
// otherwise they are unstructured, like custom resources. When a continue token expires, the list continues at the
// latest resourceVersion, or restarts and skips the objects already read. (client-go's pager falls back to a full list,
// which would hold all objects in memory.)
func (c *Cluster) Pages(ctx context.Context, resource Resource, selection Selection, typed bool) iter.Seq2[Page, error] {
	return func(yield func(Page, error) bool) {
		limit := firstPage
		token := ""
		last := ""
		skipTo := ""
		for {
			page, err := c.page(ctx, resource, selection, typed, limit, token)
			if apierrors.IsResourceExpired(err) && token != "" {
				token = newToken(err)
				if token != "" {
					continue
				}
				if skipTo != last { // the list has made progress since its last start
					skipTo = last
					continue
				}
			}
			if err != nil {
				yield(Page{}, readError("list", resource.GroupResource(), selection.Namespace, err))
				return
			}
			count := len(page.Objects)
			if count > 0 {
				limit = min(max(pageBytes*count/max(page.bytes, 1), 1), maxPage)
				page.Objects = after(page.Objects, skipTo)
			}
			if len(page.Objects) > 0 {
				last = keyOf(page.Objects[len(page.Objects)-1])
			}
			if !yield(*page, nil) || page.continueToken == "" {
				return
			}
			token = page.continueToken
		}
	}
}

// newToken returns the token that the server offers in place of an expired one, or "".
func newToken(err error) string {
	if status := apierrors.APIStatus(nil); errors.As(err, &status) {
		return status.Status().Continue
	}
	return ""
}

// keyOf returns an object's etcd key, by which lists are sorted.
func keyOf(object runtime.Object) string {
	accessor, err := meta.Accessor(object)
	if err != nil {
		return ""
	}
	return accessor.GetNamespace() + "/" + accessor.GetName()
}

// after returns the objects after a key.
func after(objects []runtime.Object, key string) []runtime.Object {
	for len(objects) > 0 && key != "" && keyOf(objects[0]) <= key {
		objects = objects[1:]
	}
	return objects
}

func (c *Cluster) page(ctx context.Context, resource Resource, selection Selection, typed bool, limit int, token string) (*Page, error) {
	request := c.client.Get().AbsPath(pathOf(resource, selection.Namespace)...).Param("limit", strconv.Itoa(limit))
	for name, value := range map[string]string{"continue": token, "fieldSelector": selection.Fields, "labelSelector": selection.Labels} {
		if value != "" {
			request.Param(name, value)
		}
	}
	typed = typed && legacyscheme.Scheme.Recognizes(resource.Kind)
	accept := "application/json"
	if typed {
		accept = runtime.ContentTypeProtobuf + ", application/json"
	}
	result := request.SetHeader("Accept", accept).Do(ctx)
	if err := result.Error(); err != nil {
		return nil, err
	}
	data, _ := result.Raw() // it has no error beyond that of Error
	return decode(data, resource.Kind, typed)
}

func pathOf(resource Resource, namespace string) []string {
	path := []string{"/apis", resource.Group, resource.Version}
	if resource.Group == "" {
		path = []string{"/api", resource.Version}
	}
	if namespace != "" {
		path = append(path, "namespaces", namespace)
	}
	return append(path, resource.Resource)
}

func decode(data []byte, kind schema.GroupVersionKind, typed bool) (*Page, error) {
	var decoder runtime.Decoder = unstructured.UnstructuredJSONScheme
	if typed {
		decoder = legacyscheme.Codecs.UniversalDecoder(schema.GroupVersion{Group: kind.Group, Version: runtime.APIVersionInternal})
	}
	decoded, err := runtime.Decode(decoder, data)
	if err != nil {
		return nil, err
	}
	about, err := meta.ListAccessor(decoded)
	if err != nil {
		return nil, fmt.Errorf("expected a list from the server, got %T", decoded)
	}
	page := &Page{continueToken: about.GetContinue(), bytes: len(data)}
	page.Remaining = ptr.Deref(about.GetRemainingItemCount(), 0)
	page.Objects, err = meta.ExtractList(decoded)
	return page, err
}
