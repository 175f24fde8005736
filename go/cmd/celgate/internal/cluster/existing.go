package cluster

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Existing returns an object that the cluster has before anything is deployed, or nil. It fails if a real cluster does not tell.
// The values of a real cluster's Secret look encrypted, so that they count as unknown.
func (c *Cluster) Existing(ctx context.Context, kind schema.GroupKind, namespace, name string) (*manifests.Document, error) {
	served := c.server.Served()
	at := slices.IndexFunc(served, func(other schema.GroupVersionKind) bool { return other.GroupKind() == kind })
	if at < 0 {
		return nil, nil
	}
	wanted := &unstructured.Unstructured{}
	wanted.SetGroupVersionKind(served[at])
	wanted.SetNamespace(namespace)
	wanted.SetName(name)
	mapping, err := c.locate(wanted)
	if err != nil {
		return nil, err
	}
	found, err := c.oldVersionOf(ctx, mapping, wanted, manifests.Place{})
	if err != nil || found.object == nil {
		return nil, err
	}
	object := found.object.DeepCopy()
	isEncrypted := len(c.encrypted[encryptedKey{kind.Kind, wanted.GetNamespace(), name}]) > 0
	if isEncrypted || c.isRealSecret(keyOf(mapping, wanted)) {
		object.Object["sops"] = map[string]any{"version": ""}
	}
	if object.Object["sops"] != nil && secrets.IsSecret(object.Object) {
		object.SetAnnotations(nil)
		for _, field := range []string{"data", "stringData"} {
			data, _ := object.Object[field].(map[string]any)
			for key := range data {
				data[key] = manifests.Encrypted
			}
		}
	}
	return &manifests.Document{Place: cmp.Or(found.place, manifests.Place{File: live.Path}), Object: object}, nil
}
