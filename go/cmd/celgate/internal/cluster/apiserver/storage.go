package apiserver

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
)

// tableStorage backs a REST registry with a table instead of etcd. Writes go to the current session, never to the table.
type tableStorage struct {
	storage.Interface // nil: methods that are not overridden must not be called

	server *Server
	table  *table
	prefix string
	config *storagebackend.ConfigForResource
}

var _ storage.Interface = &tableStorage{}

// keyOf converts a registry key to a table key.
func (s *tableStorage) keyOf(key string) string {
	return strings.TrimPrefix(strings.TrimPrefix(key, s.prefix), "/")
}

// current returns the object that a request sees.
func (s *tableStorage) current(key string) runtime.Object {
	return s.server.session.Load().get(s.table, s.keyOf(key))
}

// Versioner implements storage.Interface.
func (s *tableStorage) Versioner() storage.Versioner { return storage.APIObjectVersioner{} }

// Create implements storage.Interface.
func (s *tableStorage) Create(_ context.Context, key string, object, out runtime.Object, _ uint64) error {
	if s.current(key) != nil {
		return storage.NewKeyExistsError(key, 0)
	}
	return s.write(key, object, out)
}

// write stores an object and sets out. Both round-trip through the storage codec as they would with etcd, which prunes
// custom resources and sets defaults.
func (s *tableStorage) write(key string, object, out runtime.Object) error {
	stored, err := s.encoded(object)
	if err != nil {
		return err
	}
	accessor, err := meta.Accessor(stored)
	if err != nil {
		return err
	}
	accessor.SetResourceVersion(cmp.Or(accessor.GetResourceVersion(), "1"))
	s.server.session.Load().set(s.table, s.keyOf(key), stored)
	if out == nil {
		return nil
	}
	return s.read(stored, out)
}

// encoded returns a copy of an object as it is stored.
func (s *tableStorage) encoded(object runtime.Object) (runtime.Object, error) {
	custom, isCustom := object.(*unstructured.Unstructured)
	if isCustom && s.server.convertsByWebhook(s.config.GroupResource) {
		custom = custom.DeepCopy()
		return custom, s.server.setDefaults(custom, s.config.GroupResource)
	}
	data, err := runtime.Encode(s.config.Codec, object)
	if err != nil {
		return nil, err
	}
	if isCustom {
		return runtime.Decode(unstructured.UnstructuredJSONScheme, data)
	}
	stored := reflect.New(reflect.TypeOf(object).Elem()).Interface().(runtime.Object)
	return stored, runtime.DecodeInto(s.config.Codec, data, stored)
}

// read copies a stored object into out. Custom resources are converted to the requested version.
func (s *tableStorage) read(stored, out runtime.Object) error {
	if reflect.TypeOf(out) != reflect.TypeOf(stored) {
		return fmt.Errorf("stored object is %T, want %T", stored, out)
	}
	custom, isCustom := out.(*unstructured.Unstructured)
	if isCustom && !s.server.convertsByWebhook(s.config.GroupResource) {
		data, err := runtime.Encode(unstructured.UnstructuredJSONScheme, stored)
		if err != nil {
			return err
		}
		_, _, err = s.config.Codec.Decode(data, nil, out)
		return err
	}
	kind := out.GetObjectKind().GroupVersionKind()
	reflect.ValueOf(out).Elem().Set(reflect.ValueOf(stored.DeepCopyObject()).Elem())
	if isCustom && !kind.Empty() {
		custom.SetGroupVersionKind(kind)
	}
	return nil
}

// Get implements storage.Interface.
func (s *tableStorage) Get(_ context.Context, key string, options storage.GetOptions, out runtime.Object) error {
	object := s.current(key)
	switch {
	case object != nil:
		return s.read(object, out)
	case options.IgnoreNotFound:
		return runtime.SetZeroValue(out)
	default:
		return storage.NewKeyNotFoundError(key, 0)
	}
}

// GetList implements storage.Interface.
func (s *tableStorage) GetList(_ context.Context, key string, options storage.ListOptions, list runtime.Object) error {
	prefix := s.keyOf(key)
	if options.Recursive && prefix != "" && !strings.HasSuffix(prefix, "/") {
		prefix += "/"
	}
	var items []runtime.Object
	for _, object := range s.server.session.Load().list(s.table, prefix) {
		matches, err := options.Predicate.Matches(object)
		if err != nil {
			return err
		}
		if matches {
			items = append(items, object.DeepCopyObject())
		}
	}
	if err := meta.SetList(list, items); err != nil {
		return err
	}
	version, _ := s.GetCurrentResourceVersion(context.Background()) // it cannot fail
	return s.Versioner().UpdateList(list, version, "", nil)
}

// Delete implements storage.Interface.
func (s *tableStorage) Delete(
	ctx context.Context, key string, out runtime.Object, preconditions *storage.Preconditions,
	validate storage.ValidateObjectFunc, _ runtime.Object, _ storage.DeleteOptions,
) error {
	if err := s.Get(ctx, key, storage.GetOptions{}, out); err != nil {
		return err
	}
	if err := preconditions.Check(key, out); err != nil {
		return err
	}
	if err := validate(ctx, out); err != nil {
		return err
	}
	s.server.session.Load().set(s.table, s.keyOf(key), nil)
	return nil
}

// GuaranteedUpdate implements storage.Interface.
func (s *tableStorage) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, ignoreNotFound bool, preconditions *storage.Preconditions,
	update storage.UpdateFunc, _ runtime.Object,
) error {
	current := reflect.New(reflect.TypeOf(out).Elem()).Interface().(runtime.Object)
	if custom, ok := out.(*unstructured.Unstructured); ok {
		current = custom.NewEmptyInstance()
	}
	if err := s.Get(ctx, key, storage.GetOptions{IgnoreNotFound: ignoreNotFound}, current); err != nil {
		return err
	}
	if err := preconditions.Check(key, current); err != nil {
		return err
	}
	version, err := s.Versioner().ObjectResourceVersion(current)
	if err != nil {
		return err
	}
	updated, _, err := update(current, storage.ResponseMeta{ResourceVersion: version})
	if err != nil {
		return err
	}
	return s.write(key, updated, out)
}

// Watch implements storage.Interface.
func (s *tableStorage) Watch(context.Context, string, storage.ListOptions) (watch.Interface, error) {
	return nil, fmt.Errorf("watch is not supported")
}

// GetCurrentResourceVersion implements storage.Interface.
func (s *tableStorage) GetCurrentResourceVersion(context.Context) (uint64, error) {
	s.table.all.lock.RLock()
	defer s.table.all.lock.RUnlock()
	return s.table.all.version, nil
}
