package verdict

import (
	"context"
	"os"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// former is the state of an object before it is checked.
type former struct {
	// object is nil if it does not exist.
	object *unstructured.Unstructured
	// place is empty unless a file has the object.
	place manifests.Place
	// isOld says that the user has given it as the former state.
	isOld bool
	// ofPolicies says that it lies among the policies. Such a folder often has manifests for tests, which nobody has applied.
	ofPolicies bool
}

// isStored reports whether the object is as a server has it. Otherwise it is a manifest, which somebody has applied.
func (f *former) isStored() bool { return f.object != nil && f.object.GetUID() != "" }

// formerOf returns the state of a checked object that files, the cluster or each cluster's defaults have.
func (c *Checker) formerOf(ctx context.Context, mapping *meta.RESTMapping, object *unstructured.Unstructured, place manifests.Place) (*former, error) {
	key := keyOf(mapping, object)
	known := c.formers[key]
	// A folder may be given for its namespaces and for its manifests. Applying these again would check nothing.
	if known != nil && (known.isOld || !known.ofPolicies && !samePlace(known.place, place)) {
		return known, nil
	}
	if c.live != nil {
		existing, err := c.live.Get(ctx, object.GroupVersionKind(), object.GetNamespace(), object.GetName())
		if err != nil && !live.IsTimeout(err) {
			err = undecidablef("%s", err)
		}
		return &former{object: existing}, err
	}
	if known != nil {
		return &former{ofPolicies: known.ofPolicies}, nil
	}
	existing, err := c.server.Get(mapping, key.name)
	return &former{object: existing}, err
}

func samePlace(a, b manifests.Place) bool {
	if a.Line != b.Line {
		return false
	}
	first, firstErr := os.Stat(a.File)
	second, secondErr := os.Stat(b.File)
	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}

// original returns the file from which an update learns which fields to remove, or nil if the object's annotation tells.
func (f *former) original(object *unstructured.Unstructured) *unstructured.Unstructured {
	if f.isStored() && (!f.isOld || kubectl.WasApplied(f.object) && object.GetUID() == "") {
		return nil
	}
	return f.object
}

// establish makes the object exist in a session, or not exist. A manifest is applied as the checked object is going to be.
func (c *Checker) establish(session *apiserver.Session, f *former, mapping *meta.RESTMapping, key objectKey, r *Request) error {
	resource := mapping.Resource.GroupResource()
	if f.object == nil {
		session.Remove(resource, key.name)
		return nil
	}
	own, err := c.server.Find(f.object.GroupVersionKind())
	if err != nil {
		return err
	}
	if err := session.Put(own, f.object); err != nil || f.isStored() {
		return err
	}
	client, err := kubectl.New(session.Transport("", nil), own, kubectl.Options{ServerSide: r.ServerSide, FieldManager: r.FieldManager})
	if err != nil {
		return err
	}
	manifest := f.object.DeepCopy()
	unstructured.RemoveNestedField(manifest.Object, "spec", "ephemeralContainers") // no Pod is created with them
	unstructured.RemoveNestedField(manifest.Object, "metadata", "resourceVersion")
	create := client.Create
	if r.applies() {
		create = client.Apply
	}
	err = session.Prepare(resource, key.name, func() error {
		_, err := create(manifest)
		return err
	})
	defer func() { session.Answers = nil }()
	if refusal := refusalOf(session); err != nil && refusal != nil && len(refusal.Unknown) > 0 {
		return &undecidable{missing(refusal.Unknown...)}
	} else if err != nil {
		return undecidablef("the former state of %s %s is not valid: %s", f.object.GetKind(), f.object.GetName(), messageOf(refusal, err))
	}
	return nil
}

// Replace puts an object into the cluster, as the former state of one that is updated, until restore is called.
func (c *Checker) Replace(object *unstructured.Unstructured) (restore func(), err error) {
	object = object.DeepCopy()
	mapping, err := c.locate(object)
	if meta.IsNoMatchError(err) {
		err = &undecidable{c.unknownKind(object)}
	}
	if err != nil {
		return nil, err
	}
	undo, err := c.server.Replace(object.DeepCopy())
	if err != nil {
		return nil, err
	}
	key := keyOf(mapping, object)
	before := c.formers[key]
	c.formers[key] = &former{object: object, isOld: true}
	return func() {
		undo()
		c.formers[key] = before
	}, nil
}
