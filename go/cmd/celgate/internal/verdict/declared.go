package verdict

import (
	"context"
	"fmt"
	"reflect"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// declaring are the kinds whose objects affect the admission of others. A checked object of such a kind is visible to
// all other checked objects.
var declaring = []string{
	"CustomResourceDefinition", "Namespace", "ServiceAccount", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding",
	"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding", "ValidatingWebhookConfiguration",
	"MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding", "MutatingWebhookConfiguration",
	"PriorityClass", "RuntimeClass", "StorageClass", "IngressClass", "LimitRange", "ServiceCIDR",
}

// declaration is a checked object that is installed so that other objects see it.
type declaration struct {
	mapping *meta.RESTMapping
	// reached is true once its own check has begun, which means that kubectl would have sent it.
	reached bool
}

// selection returns the checked objects of some kinds.
type selection func(kinds []string) []*manifests.Document

func inSources(sources []manifests.Source) selection {
	return func(kinds []string) (documents []*manifests.Document) {
		for _, source := range sources {
			for document, err := range source.Documents(kinds) {
				if err == nil {
					documents = append(documents, document)
				}
			}
		}
		return documents
	}
}

// declareAll installs the checked objects that affect others, with the params of all policies.
func (c *Checker) declareAll(ctx context.Context, checked selection) {
	own := map[objectKey]bool{}
	c.declare(ctx, checked(declaring), own)
	if kinds := c.paramKinds(); len(kinds) > 0 {
		c.declare(ctx, checked(kinds), own)
	}
}

// declare installs checked objects, as if they had been applied. Their own checks report their errors. Of several with one
// name the first counts, and is added to own.
func (c *Checker) declare(ctx context.Context, documents []*manifests.Document, own map[objectKey]bool) {
	for _, document := range definitionsFirst(documents) {
		object := c.asStored(document.Object)
		mapping, err := c.server.FindStored(object)
		if err == nil {
			c.setNamespace(mapping, object)
		}
		if err != nil || own[keyOf(mapping, object)] || isEncrypted(object) {
			continue
		}
		key := keyOf(mapping, object)
		before, err := c.oldVersionOf(ctx, mapping, object, document.Place)
		if err != nil {
			continue
		}
		given := c.oldVersions[key]
		own[key] = true
		c.declared[key], c.oldVersions[key] = &declaration{mapping: mapping}, before
		if before.isStored() {
			if object, err = kubectl.Merge(mapping, before.object, object); err != nil {
				continue
			}
		}
		if inForce, _ := c.server.Get(mapping, key.name); inForce != nil && IsPolicyOrBinding(object) && (given == nil || !given.isOld) {
			c.keepPolicy(mapping, inForce, object, document.Place)
		} else if c.add(object) == nil {
			c.loaded(document.Place, document.Object)
		}
	}
}

// IsPolicyOrBinding reports whether an object is an admission policy or its binding.
func IsPolicyOrBinding(object *unstructured.Unstructured) bool {
	return object.GroupVersionKind().Group == admissionregistrationv1.GroupName && strings.Contains(object.GetKind(), "AdmissionPolicy")
}

// keepPolicy keeps the existing policy or binding in effect, and warns if a checked file changes it. A server picks up
// the change only after the other objects of the same kubectl apply, so files cannot loosen the policies that check
// them.
func (c *Checker) keepPolicy(mapping *meta.RESTMapping, inForce, checked *unstructured.Unstructured, place manifests.Place) {
	if c.server.Add(checked) != nil {
		return
	}
	withDefaults, _ := c.server.Get(mapping, inForce.GetName())
	if withDefaults != nil && !reflect.DeepEqual(withDefaults.Object["spec"], inForce.Object["spec"]) {
		c.warnings = append(c.warnings,
			fmt.Sprintf("%s changes %s %s, but objects are checked against the one in force. To use the new one, pass it with a later -p",
				place, inForce.GetKind(), inForce.GetName()))
	}
	_ = c.server.Add(inForce) // it was stored before
}

// followOrder accounts for declared objects that kubectl would not have sent before this one.
func (a *attempt) followOrder(mapping *meta.RESTMapping) error {
	if own := a.declared[keyOf(mapping, a.object)]; own != nil {
		own.reached = true
	}
	if key := (objectKey{"namespaces", a.object.GetNamespace()}); a.document.Tool == manifests.Kubectl && a.isNew(key) && !a.declared[key].reached {
		a.verdict.Assumptions = append(a.verdict.Assumptions, apiserver.Assumption{
			Fact: "these namespaces exist, although they come after their objects", Subject: key.name, Advice: "kubectl applies files in their order",
		})
	}
	if a.document.Tool == manifests.Kubectl && a.isNew(objectKey{"customresourcedefinitions.apiextensions.k8s.io", mapping.Resource.GroupResource().String()}) {
		a.assume("CustomResourceDefinitions are applied before their objects", "kubectl cannot create both in one run")
	}
	if mapping.Resource.Group != rbacv1.GroupName || a.User == "" {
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
func (c *Checker) isNew(key objectKey) bool {
	return c.declared[key] != nil && c.oldVersions[key].object == nil && !c.oldVersions[key].ofPolicies
}
