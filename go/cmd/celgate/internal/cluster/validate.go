package cluster

import (
	"cmp"
	"context"
	"runtime"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/parallel"
)

// documentsPerServer is the number of policies and bindings that justifies the startup cost of another server.
const documentsPerServer = 32

// validatePolicies fails if the server would not accept a policy or binding. Those that were read from a server are valid.
//
// Upstream's validation compiles each expression with cel-go, which dominates the load time. It reads no other objects,
// so empty servers can share the work.
func (c *Cluster) validatePolicies(ctx context.Context, documents []*manifests.Document) error {
	documents = slices.DeleteFunc(documents, func(d *manifests.Document) bool { return d.Object.GetUID() != "" || !IsPolicyOrBinding(d.Object) })
	width := max(min(runtime.GOMAXPROCS(0), len(documents)/documentsPerServer), 1)
	idle := make(chan *apiserver.Server, width)
	idle <- c.server
	for len(idle) < width {
		server, err := apiserver.New()
		if err != nil {
			return err
		}
		defer server.Close()
		if err := server.Start(); err != nil {
			return err
		}
		idle <- server
	}
	validate := func(_ context.Context, document *manifests.Document) error {
		server := <-idle
		defer func() { idle <- server }()
		object, _ := withPlaceholders(document)
		if err := TryCreate(server, object); err != nil {
			return &manifests.Error{Place: document.Place, Err: err}
		}
		return nil
	}
	return cmp.Or(slices.Collect(parallel.Map(ctx, slices.Values(documents), width, validate))...)
}

// TryCreate creates a cluster-scoped object, and returns the error if the server rejects it.
func TryCreate(server *apiserver.Server, object *unstructured.Unstructured) error {
	mapping, err := server.Find(object.GroupVersionKind())
	if err != nil {
		return err
	}
	object.SetNamespace("")
	session := server.Begin()
	defer session.End()
	session.Remove(mapping.Resource.GroupResource(), object.GetName())
	client, err := kubeclient.New(session.Transport(nil), mapping, kubeclient.Options{})
	if err == nil {
		_, err = client.Create(object)
	}
	return err
}
