package cluster

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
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
	mapping, found, err := c.lookUp(ctx, served[at], namespace, name, manifests.Place{})
	if err != nil || found.object == nil {
		return nil, err
	}
	object := found.object.DeepCopy()
	isEncrypted := len(c.encrypted[encryptedKey{kind.Kind, object.GetNamespace(), name}]) > 0
	if isEncrypted || c.isRealSecret(keyOf(mapping, object)) {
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

// HasAnnotated reports whether an existing object from a file has all of some annotations.
func (c *Cluster) HasAnnotated(annotations labels.Set) bool {
	selector := annotations.AsSelectorPreValidated()
	for _, old := range c.oldVersions {
		if old != nil && old.object != nil && selector.Matches(labels.Set(old.object.GetAnnotations())) {
			return true
		}
	}
	return false
}
