package fakewatch

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/fake"
)

func TestAWatchReportsADeletionSinceTheList(t *testing.T) {
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	namespace := func(name string) *corev1.Namespace {
		return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
	}
	client := fake.NewClientset(namespace("kept"), namespace("gone"))
	ReplayDeletions(&client.Fake, client.Tracker())
	namespaces := client.CoreV1().Namespaces()
	list, err := namespaces.List(t.Context(), metav1.ListOptions{})
	must(list, err)
	must(nil, namespaces.Delete(t.Context(), "gone", metav1.DeleteOptions{}))
	events, err := namespaces.Watch(t.Context(), metav1.ListOptions{ResourceVersion: list.ResourceVersion})
	must(events, err)
	defer events.Stop()
	must(namespaces.Create(t.Context(), namespace("gone"), metav1.CreateOptions{}))

	var got []string
	for event := range events.ResultChan() {
		got = append(got, string(event.Type)+" "+event.Object.(*corev1.Namespace).Name)
		if event.Type != watch.Deleted {
			break
		}
	}
	// From Kubernetes 1.38 on, the fake client reports the deletion, too.
	if want := []string{"DELETED gone", "ADDED gone"}; !slices.Equal(slices.Compact(got), want) {
		t.Fatalf("got %q, want %q", got, want)
	}
}
