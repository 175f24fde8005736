package cluster

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
)

// declaring are the kinds whose objects affect the admission of others. A checked object of such a kind is visible to
// all other checked objects.
var declaring = []string{
	"CustomResourceDefinition", "Namespace", "ServiceAccount", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding",
	"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding", "ValidatingWebhookConfiguration",
	"MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding", "MutatingWebhookConfiguration",
	"PriorityClass", "RuntimeClass", "StorageClass", "IngressClass", "LimitRange", "ResourceQuota", "ServiceCIDR",
}

// Declares reports whether Declare installs the objects of a kind, even if they are no params.
func Declares(kind string) bool { return slices.Contains(declaring, kind) }

// declaration is a checked object that is installed so that other objects see it.
type declaration struct {
	mapping *meta.RESTMapping
	// reached is true once its own check has begun, which means that kubectl would have sent it.
	reached bool
}

// Declare installs the objects of a deployment that affect others, with the params of all policies, as if they had been
// sent with a request and admitted. So a denied Namespace or CRD does not hide the findings on the objects that need it.
// When such an object is sent later, it is checked against its old version.
func (c *Cluster) Declare(ctx context.Context, d *deployment.Deployment, request Request) error {
	own := map[objectKey]bool{}
	entries := d.OfKinds(declaring)
	slices.SortStableFunc(entries, func(a, b deployment.Entry) int { return definitionsFirst(a.Document, b.Document) })
	hasPolicies := false
	for _, entry := range entries {
		c.declare(ctx, entry.Document, request, own)
		hasPolicies = hasPolicies || IsPolicyOrBinding(entry.Document.Object)
	}
	c.server.Refresh()
	if kinds := c.ParamKinds(); len(kinds) > 0 {
		params := d.OfKinds(kinds)
		if hasPolicies && c.shared != nil {
			params = append(params, c.shared.OfKinds(kinds)...)
		}
		for _, entry := range params {
			c.declare(ctx, entry.Document, request, own)
		}
	}
	if d.IsShared() {
		c.shared = d
	}
	defer c.server.Refresh()
	if !hasPolicies {
		return nil
	}
	return c.addLiveParams(ctx)
}

// declare installs an object. Its own response reports its errors. Of several with one name the first counts, and is
// added to own.
func (c *Cluster) declare(ctx context.Context, document *manifests.Document, request Request, own map[objectKey]bool) {
	object, encrypted := c.asStored(document)
	mapping, err := c.server.FindStored(object)
	if err != nil {
		return
	}
	c.setNamespace(mapping, object)
	key := keyOf(mapping, object)
	if own[key] {
		return
	}
	if old := c.oldVersions[key]; old != nil && old.inherited != nil { // the server is about to lose that version
		c.setOldVersion(old.inherited)
	}
	before, err := c.oldVersionOf(ctx, mapping, object, document.Place)
	if err != nil {
		return
	}
	own[key] = true
	c.declared[key] = declaration{mapping: mapping}
	c.oldVersions[key] = before
	if before.isStored() {
		object = cmp.Or(c.updated(ctx, document, request), object)
	}
	if IsPolicyOrBinding(object) && !before.isOld {
		if inForce, _ := c.server.Get(mapping, key.name); inForce != nil {
			c.keepPolicy(mapping, inForce, object, document.Place)
			return
		}
	}
	_, _ = c.addKnownPart(document, object, encrypted)
}

// updated returns what the server makes of an existing object and its manifest if nothing forbids the update. It returns nil
// if the result is invalid.
func (c *Cluster) updated(ctx context.Context, document *manifests.Document, request Request) *unstructured.Unstructured {
	update := Request{}
	update.Operation = settings.Apply
	update.Options = kubeclient.Options{ServerSide: request.ServerSide, ForceConflicts: request.ServerSide, FieldManager: request.FieldManager}
	if !request.Applies() {
		update.Operation = "" // the annotation may be too large
	}
	object, _ := withPlaceholders(document)
	v, err := c.attempt(ctx, document, object, &update, func(a *attempt) error {
		defer a.session.WithoutPolicies()()
		mapping, err := a.locate(a.object)
		if err != nil {
			return err
		}
		return a.sendTo(mapping)
	})
	stored := &unstructured.Unstructured{}
	if err != nil || v.Decision != Admitted || stored.UnmarshalJSON(v.Stored) != nil {
		return nil
	}
	stored.SetResourceVersion("") // plugins cache by it
	return stored
}

// IsPolicyOrBinding reports whether an object is an admission policy or its binding.
func IsPolicyOrBinding(object *unstructured.Unstructured) bool {
	return object.GroupVersionKind().Group == admissionregistrationv1.GroupName && strings.Contains(object.GetKind(), "AdmissionPolicy")
}

// keepPolicy keeps the existing policy or binding in effect, and warns if a checked file changes it. A server picks up
// the change only after the other objects of the same kubectl apply, so files cannot loosen the policies that check
// them.
func (c *Cluster) keepPolicy(mapping *meta.RESTMapping, inForce, checked *unstructured.Unstructured, place manifests.Place) {
	if c.server.Add(checked) != nil {
		return
	}
	withDefaults, _ := c.server.Get(mapping, inForce.GetName())
	if withDefaults != nil && !reflect.DeepEqual(withDefaults.Object["spec"], inForce.Object["spec"]) {
		c.Warnf("%s changes %s %s, but objects are checked against the one in force. To use the new one, pass it with a later -p",
			place, inForce.GetKind(), inForce.GetName())
	}
	_ = c.server.Add(inForce) // it was stored before
}

// MarkSentExcept takes the declared objects as sent, except those with names such as "Role shop/reader". Only the roles and
// bindings that are sent let a user grant permissions.
func (c *Cluster) MarkSentExcept(pending map[string]bool) {
	for key, d := range c.declared {
		d.reached = !pending[d.mapping.GroupVersionKind.Kind+" "+key.name]
		c.declared[key] = d
	}
}

// MarkSent takes a declared object as sent.
func (c *Cluster) MarkSent(document *manifests.Document) {
	if document == nil || !Declares(document.Object.GetKind()) {
		return
	}
	object, _ := (&Request{verbatim: true}).copyOf(document)
	if mapping, err := c.locate(object); err == nil && c.isDeclared(keyOf(mapping, object)) {
		c.declared[keyOf(mapping, object)] = declaration{mapping: mapping, reached: true}
	}
}

// followOrder accounts for declared objects that kubectl would not have sent before this one.
func (a *attempt) followOrder(mapping *meta.RESTMapping) error {
	if key := keyOf(mapping, a.object); a.isDeclared(key) {
		a.declared[key] = declaration{mapping: mapping, reached: true}
	}
	if key := (objectKey{"namespaces", a.object.GetNamespace()}); a.InFileOrder && a.isNew(key) && !a.declared[key].reached {
		a.response.Assumptions = append(a.response.Assumptions, apiserver.Assumption{
			Fact: "these namespaces exist, although they come after their objects", Subject: key.name, Advice: "kubectl applies files in their order",
		})
	}
	if a.InFileOrder && a.isNew(objectKey{"customresourcedefinitions.apiextensions.k8s.io", mapping.Resource.GroupResource().String()}) {
		a.assume("CustomResourceDefinitions are applied before their objects", "kubectl cannot create both in one run")
	}
	if mapping.Resource.Group != rbacv1.GroupName || a.User == "" || a.IsAdministrator {
		return nil
	}
	// Users may only grant permissions that they hold. Two new bindings must not authorize each other.
	for key, later := range a.declared {
		if later.reached || later.mapping.Resource.Group != rbacv1.GroupName {
			continue
		}
		if before := a.oldVersions[key].object; before == nil {
			a.session.Remove(later.mapping.Resource.GroupResource(), key.name)
		} else if err := a.session.Put(later.mapping, before); err != nil {
			return err
		}
	}
	return nil
}

// isNew reports whether an object exists only in the checked files.
func (c *Cluster) isNew(key objectKey) bool {
	return c.isDeclared(key) && c.oldVersions[key].object == nil && !c.oldVersions[key].ofPolicies
}

func (c *Cluster) isDeclared(key objectKey) bool { return c.declared[key].mapping != nil }
