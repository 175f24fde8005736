package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// oldVersion is the state of an object before it is checked.
type oldVersion struct {
	// object is nil if it does not exist.
	object *unstructured.Unstructured
	// place is empty unless a file has the object.
	place manifests.Place
	// isOld is true if the user supplied it as the old version.
	isOld bool
	// ofPolicies is true if it comes from --policies. Such directories often contain test manifests that were never applied.
	ofPolicies bool
	// deployed is true if a deployer has stored or deleted the object, so that the server has the old version.
	deployed bool
	// inherited is nil unless Cluster.Inherit has deployed it.
	inherited *write
}

// isStored reports whether the object was read from a server. Otherwise it is a manifest that somebody has applied.
func (old *oldVersion) isStored() bool { return old.object != nil && old.object.GetUID() != "" }

// oldVersionOf returns the old version of a checked object, from files, the cluster or the default objects of every cluster.
func (c *Cluster) oldVersionOf(ctx context.Context, mapping *meta.RESTMapping, object *unstructured.Unstructured, place manifests.Place) (*oldVersion, error) {
	key := keyOf(mapping, object)
	known := c.oldVersions[key]
	if known != nil && known.deployed {
		existing, err := c.server.Get(mapping, key.name)
		return &oldVersion{object: existing, deployed: true, isOld: known.isOld}, err
	}
	// The same directory may be passed for its namespaces and for its manifests. Reapplying these unchanged would check nothing.
	if known != nil && (known.isOld || !known.ofPolicies && !c.isSamePlace(known.place, place)) {
		return known, nil
	}
	if c.live != nil {
		existing, err := c.live.Get(ctx, object.GroupVersionKind(), object.GetNamespace(), object.GetName())
		if err != nil && !live.IsTimeout(err) {
			err = undecidablef("%s", err)
		}
		return &oldVersion{object: existing}, err
	}
	if known != nil {
		return &oldVersion{ofPolicies: known.ofPolicies}, nil
	}
	existing, err := c.server.Get(mapping, key.name)
	return &oldVersion{object: existing}, err
}

// lookUp is oldVersionOf for an object of which only the kind and the name are known. The namespace may be empty.
func (c *Cluster) lookUp(
	ctx context.Context, kind schema.GroupVersionKind, namespace, name string, place manifests.Place,
) (*meta.RESTMapping, *oldVersion, error) {
	identity := &unstructured.Unstructured{}
	identity.SetGroupVersionKind(kind)
	identity.SetNamespace(namespace)
	identity.SetName(name)
	mapping, err := c.locate(identity)
	if err != nil {
		return nil, nil, err
	}
	old, err := c.oldVersionOf(ctx, mapping, identity, place)
	return mapping, old, err
}

// OldVersion returns the object that a request is known to update, or nil. The request itself reports any error.
func (c *Cluster) OldVersion(ctx context.Context, document *manifests.Document) *unstructured.Unstructured {
	object := document.Object
	_, before, err := c.lookUp(ctx, object.GroupVersionKind(), object.GetNamespace(), object.GetName(), document.Place)
	if err != nil {
		return nil
	}
	return before.object
}

func (c *Cluster) isSamePlace(a, b manifests.Place) bool {
	locate := c.description.Locate
	return a.Line == b.Line && (files.Same(a.File, b.File) || locate != nil && locate(a.File) == locate(b.File))
}

// original returns the manifest that an update uses to find the fields to remove, or nil to use the object's annotation.
func (old *oldVersion) original(object *unstructured.Unstructured) *unstructured.Unstructured {
	if old.isStored() && (!old.isOld || kubeclient.WasApplied(old.object) && object.GetUID() == "") {
		return nil
	}
	return old.object
}

// establish sets up an object's old version, or its absence, in a session. A manifest is applied in the same way as
// the checked object will be.
func (c *Cluster) establish(session *apiserver.Session, old *oldVersion, mapping *meta.RESTMapping, key objectKey, r *Request) error {
	resource := mapping.Resource.GroupResource()
	if isOfBase := old.isOld && old.isStored() && old.place.File == ""; isOfBase {
		volume := "" // its real name is unknown, and a manifest may have it
		if r.LacksVolume {
			volume = "pvc-provisioned"
		}
		defer session.BindClaim(resource, key.name, volume)
	}
	if old.deployed {
		return nil
	}
	if old.object == nil {
		session.Remove(resource, key.name)
		return nil
	}
	own, err := c.server.Find(old.object.GroupVersionKind())
	if meta.IsNoMatchError(err) && old.isStored() { // the new CRD does not serve its version
		converted := old.object.DeepCopy()
		converted.SetGroupVersionKind(mapping.GroupVersionKind)
		return session.Put(mapping, converted)
	}
	if err != nil {
		return err
	}
	if err := session.Put(own, old.object); err != nil || old.isStored() {
		return err
	}
	options := kubeclient.Options{ServerSide: r.ServerSide, FieldManager: r.FieldManager, FieldValidation: r.FieldValidation}
	client, err := kubeclient.New(session.Transport(nil), own, options)
	if err != nil {
		return err
	}
	manifest := old.object.DeepCopy()
	unstructured.RemoveNestedField(manifest.Object, "spec", "ephemeralContainers") // no Pod is created with them
	unstructured.RemoveNestedField(manifest.Object, "metadata", "resourceVersion")
	create := client.Create
	if r.Applies() {
		create = client.Apply
	}
	err = session.Prepare(resource, key.name, func() error {
		_, err := create(manifest)
		return err
	})
	defer func() { session.Answers = nil }()
	if refusal := refusalOf(session); err != nil && refusal != nil && len(refusal.Unknown) > 0 {
		return missing(refusal.Unknown...)
	} else if err != nil {
		return undecidablef("the old version of %s %s is invalid: %s", old.object.GetKind(), old.object.GetName(), messageOf(refusal, err))
	}
	return nil
}

// Replace puts an object into the cluster, as the old version of one that is updated, until restore is called.
func (c *Cluster) Replace(object *unstructured.Unstructured) (restore func(), err error) {
	object = object.DeepCopy()
	mapping, err := c.server.FindStored(object)
	if meta.IsNoMatchError(err) {
		err = errors.New(c.unknownKind(object))
	}
	if err != nil {
		return nil, err
	}
	c.setNamespace(mapping, object)
	rollback := c.server.Checkpoint()
	if err := c.server.Add(object.DeepCopy()); err != nil {
		rollback()
		return nil, err
	}
	c.server.Refresh()
	key := keyOf(mapping, object)
	before := c.oldVersions[key]
	c.oldVersions[key] = &oldVersion{object: object, isOld: true}
	return func() {
		rollback()
		c.server.Refresh()
		c.oldVersions[key] = before
	}, nil
}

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
