package cluster

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// ObjectID identifies an object in a cluster.
type ObjectID struct {
	schema.GroupKind
	Namespace, Name string
}

func (id ObjectID) String() string { return id.Kind + " " + id.key() }

func (id ObjectID) key() string { return cache.NewObjectName(id.Namespace, id.Name).String() }

// Pending is a Namespace, ServiceAccount, Role or CRD that a tool deploys only after a request has succeeded. If the
// request needs it, no retry helps.
type Pending struct {
	ObjectID
	// Via is the object of the same deployment that brings it: the object itself, or a unit such as a HelmRelease.
	Via ObjectID
	// IsNew is true if the base is known to lack it.
	IsNew bool
	// Advice says how to deploy it earlier.
	Advice string
}

// prerequisites has the resources of the built-in kinds that can be pending.
var prerequisites = map[string]schema.GroupResource{
	"Namespace": corev1.Resource("namespaces"), "ServiceAccount": corev1.Resource("serviceaccounts"), "Role": rbacv1.Resource("roles"),
}

// IsNewPrerequisite reports whether an object is a Namespace, a ServiceAccount or a Role that is not known to exist.
func (c *Cluster) IsNewPrerequisite(id ObjectID) bool {
	resource, ok := prerequisites[id.Kind]
	if !ok || resource.Group != id.Group || id.Kind == "ServiceAccount" && id.Name == "default" {
		return false
	}
	key := objectKey{resource.String(), id.key()}
	return c.isNew(key) && !c.oldVersions[key].deployed
}

// checkPending returns the response for an admitted object if it needs a pending one. An earlier commit may have
// deployed that, so only a complete cluster or a base is known to lack it.
func (c *Cluster) checkPending(ctx context.Context, v *Response, document *manifests.Document, r *Request, send func(*attempt) error) (*Response, error) {
	at := slices.IndexFunc(r.Pending, func(p Pending) bool { return c.refersTo(document.Object, p, r) })
	if at < 0 {
		return v, nil
	}
	pending := r.Pending[at]
	early, err := c.sendWithout(ctx, pending, document, r, send)
	switch {
	case err != nil || early.Decision != Denied:
		return v, err
	case c.server.Complete || pending.IsNew:
		early.IsPremature = true
		early.Hint = pending.Advice
		return early, nil
	}
	v.Assumptions = append(v.Assumptions, apiserver.Assumption{
		Fact: "these " + pending.Kind + "s exist already, as a first deployment would create them too late", Subject: pending.key(), Advice: pending.Advice,
	})
	return v, nil
}

func (c *Cluster) refersTo(object *unstructured.Unstructured, p Pending, r *Request) bool {
	names := func(path ...string) bool {
		name, _, _ := unstructured.NestedString(object.Object, path...)
		return name == p.Name && object.GetNamespace() == p.Namespace
	}
	switch kind := object.GroupVersionKind().GroupKind(); p.Kind {
	case "Namespace":
		return object.GetNamespace() == p.Name
	case "ServiceAccount":
		return kind.Kind == "Pod" && (names("spec", "serviceAccountName") || names("spec", "serviceAccount"))
	case "Role":
		return kind.Kind == "RoleBinding" && !r.IsAdministrator && names("roleRef", "name")
	default:
		return c.borrowed[kind] != nil && c.borrowed[kind].Object.GetName() == p.Name
	}
}

func (c *Cluster) sendWithout(ctx context.Context, p Pending, document *manifests.Document, r *Request, send func(*attempt) error) (*Response, error) {
	if p.Kind == deployment.DefinitionKind { // a client sends nothing for an unknown kind
		return Refused(document, "the cluster lacks "+p.String()+", which comes only with "+p.Via.String(), *r), nil
	}
	resource := prerequisites[p.Kind]
	object, _ := r.copyOf(document)
	return c.attempt(ctx, document, object, r, func(a *attempt) error {
		a.session.Remove(resource, p.key())
		a.session.Expected = map[string]bool{objectKey{resource.String(), p.key()}.String(): true}
		maps.Copy(a.session.Expected, c.expected)
		return send(a)
	})
}
