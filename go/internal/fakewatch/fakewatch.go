// Package fakewatch completes the watches of client-go's fake clients, for tests.
package fakewatch

import (
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"
)

// ReplayDeletions makes each new watch report the listed objects that no longer exist.
//
// An informer counts as synced before its watch starts. A fake client replays what was created or updated in between, but
// not what was deleted, so the informer would keep such an object forever. From Kubernetes 1.38 on, the fake client replays
// deletions itself, and a watch reports them twice. Informers ignore the second event.
func ReplayDeletions(client *clienttesting.Fake, tracker clienttesting.ObjectTracker) {
	r := &replayer{tracker: tracker, listed: map[objectID]runtime.Object{}}
	client.PrependReactor("list", "*", r.list)
	client.PrependWatchReactor("*", r.watch)
}

type objectID struct {
	resource schema.GroupVersionResource
	cache.ObjectName
}

type replayer struct {
	tracker clienttesting.ObjectTracker
	lock    sync.Mutex
	listed  map[objectID]runtime.Object
}

func (r *replayer) list(action clienttesting.Action) (bool, runtime.Object, error) {
	_, list, err := clienttesting.ObjectReaction(r.tracker)(action)
	if err != nil {
		return true, nil, err
	}
	r.lock.Lock()
	defer r.lock.Unlock()
	return true, list, meta.EachListItem(list, func(object runtime.Object) error {
		name, err := cache.ObjectToName(object)
		r.listed[objectID{action.GetResource(), name}] = object.DeepCopyObject()
		return err
	})
}

func (r *replayer) watch(action clienttesting.Action) (bool, watch.Interface, error) {
	// This watch starts first, so that it reports an object that is created again after deleted has looked.
	live, err := r.tracker.Watch(action.GetResource(), action.GetNamespace(), action.(clienttesting.WatchActionImpl).ListOptions)
	if err != nil {
		return true, nil, err
	}
	deleted := r.deleted(action)
	if len(deleted) == 0 {
		return true, live, nil
	}
	return true, afterDeletions(deleted, live), nil
}

// deleted returns the listed objects in the scope of a watch that no longer exist.
func (r *replayer) deleted(action clienttesting.Action) (objects []runtime.Object) {
	r.lock.Lock()
	defer r.lock.Unlock()
	for id, object := range r.listed {
		if id.resource != action.GetResource() || action.GetNamespace() != "" && action.GetNamespace() != id.Namespace {
			continue
		}
		if _, err := r.tracker.Get(id.resource, id.Namespace, id.Name); apierrors.IsNotFound(err) {
			objects = append(objects, object.DeepCopyObject())
		}
	}
	return objects
}

// afterDeletions returns a watch with the deletions of the objects, followed by the events of live.
func afterDeletions(objects []runtime.Object, live watch.Interface) watch.Interface {
	events := make(chan watch.Event, len(objects))
	for _, object := range objects {
		events <- watch.Event{Type: watch.Deleted, Object: object}
	}
	proxy := watch.NewProxyWatcher(events)
	go func() {
		<-proxy.StopChan()
		live.Stop()
	}()
	go func() {
		defer close(events)
		for event := range live.ResultChan() {
			select {
			case events <- event:
			case <-proxy.StopChan():
			}
		}
	}()
	return proxy
}
