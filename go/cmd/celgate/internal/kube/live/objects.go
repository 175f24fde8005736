package live

import (
	"context"
	"fmt"
	"maps"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

func resources(group string, names ...string) []schema.GroupResource {
	return lists.Map(names, func(name string) schema.GroupResource { return schema.GroupResource{Group: group, Resource: name} })
}

// Resources whose objects affect the admission of other objects. A new list belongs in the ClusterRole of
// docs/server/clusters.md, and in its test.
var (
	Definitions = resources("apiextensions.k8s.io", "customresourcedefinitions")
	Policies    = resources("admissionregistration.k8s.io", "validatingadmissionpolicies", "validatingadmissionpolicybindings",
		"mutatingadmissionpolicies", "mutatingadmissionpolicybindings")
	Webhooks   = resources("admissionregistration.k8s.io", "validatingwebhookconfigurations", "mutatingwebhookconfigurations")
	Namespaces = resources("", "namespaces")
	Roles      = resources("rbac.authorization.k8s.io", "clusterroles", "clusterrolebindings", "roles", "rolebindings")
	// References are what the server's own plugins look up.
	References = slices.Concat(
		resources("", "serviceaccounts", "limitranges"), resources("scheduling.k8s.io", "priorityclasses"),
		resources("node.k8s.io", "runtimeclasses"), resources("storage.k8s.io", "storageclasses"),
		resources("networking.k8s.io", "ingressclasses", "servicecidrs"))
	// Services hold cluster IPs and node ports, which must be unique.
	Services = resources("", "services")
)

// Each calls do for every object of the given resources. Read errors are recorded as problems.
func (c *Cluster) Each(ctx context.Context, wanted []schema.GroupResource, do func(*unstructured.Unstructured) error) error {
	known, err := c.Resources(ctx)
	if err != nil {
		return err
	}
	for _, name := range wanted {
		if resource := known.Find(name); resource != nil { // older servers lack some resources
			if err := c.each(ctx, *resource, Selection{}, do); err != nil {
				return err
			}
		} else if failure := known.Failed[name.Group]; failure != nil {
			c.Add(failure)
		}
	}
	return nil
}

func (c *Cluster) each(ctx context.Context, resource Resource, selection Selection, do func(*unstructured.Unstructured) error) error {
	for page, err := range c.Pages(ctx, resource, selection, false) {
		if IsTimeout(err) {
			return fmt.Errorf("cluster %s: %w", c.Name, err)
		}
		if err != nil {
			c.Add(err)
			return nil
		}
		for _, object := range page.Objects {
			object, ok := object.(*unstructured.Unstructured)
			if !ok {
				return fmt.Errorf("%s: the server sent a %T", resource.GroupResource(), object)
			}
			if resource.GroupResource() == Definitions[0] {
				versions, _, _ := unstructured.NestedFieldNoCopy(object.Object, "spec", "versions")
				for _, version := range asType[[]any](versions) {
					dropDescriptions(asType[map[string]any](asType[map[string]any](version)["schema"])["openAPIV3Schema"])
				}
			}
			if err := do(object); err != nil {
				return fmt.Errorf("%s %s of cluster %s: %w", object.GetKind(), object.GetName(), c.Name, err)
			}
		}
	}
	return nil
}

// dropDescriptions removes descriptions, which are the bulk of a schema and do not affect verdicts. Defaults and enums
// are left untouched.
func dropDescriptions(value any) {
	schema, ok := value.(map[string]any)
	if !ok {
		return
	}
	delete(schema, "description")
	dropDescriptions(schema["items"])
	dropDescriptions(schema["additionalProperties"])
	for _, property := range asType[map[string]any](schema["properties"]) {
		dropDescriptions(property)
	}
}

// asType returns a JSON value as a T, or the zero value if it has another type.
func asType[T any](value any) T {
	typed, _ := value.(T)
	return typed
}

// Get returns an object, or nil if there is none.
func (c *Cluster) Get(ctx context.Context, kind schema.GroupVersionKind, namespace, name string) (*unstructured.Unstructured, error) {
	known, err := c.Resources(ctx)
	if err != nil {
		return nil, err
	}
	resource := known.OfKind(kind)
	if resource == nil {
		return nil, known.Failed[kind.Group]
	}
	if name == "" || len(rest.IsValidPathSegmentName(name)) > 0 || len(rest.IsValidPathSegmentName(namespace)) > 0 {
		return nil, nil
	}
	if !resource.Namespaced {
		namespace = ""
	}
	data, err := c.client.Get().AbsPath(append(pathOf(*resource, namespace), name)...).SetHeader("Accept", "application/json").Do(ctx).Raw()
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, readError("get", resource.GroupResource(), namespace, err)
	}
	object := &unstructured.Unstructured{}
	if err := object.UnmarshalJSON(data); err != nil {
		return nil, fmt.Errorf("decoding %s %s of cluster %s: %w", kind.Kind, name, c.Name, err)
	}
	return object, nil
}

// Read returns the object with a name if it exists, or without a name all objects of a selection.
func (c *Cluster) Read(ctx context.Context, kind schema.GroupVersionKind, name string, selection Selection) (objects []*unstructured.Unstructured, err error) {
	if name != "" {
		object, err := c.Get(ctx, kind, selection.Namespace, name)
		if object == nil {
			return nil, err
		}
		return append(objects, object), nil
	}
	known, err := c.Resources(ctx)
	if err != nil || known.OfKind(kind) == nil {
		return nil, err
	}
	for page, err := range c.Pages(ctx, *known.OfKind(kind), selection, false) {
		if err != nil {
			return nil, err
		}
		for _, object := range page.Objects {
			if object, ok := object.(*unstructured.Unstructured); ok {
				objects = append(objects, object)
			}
		}
	}
	return objects, nil
}

// Params tracks which params policies read. A kind such as ConfigMap may have many objects that are not params.
type Params struct {
	kinds    map[string]schema.GroupVersionKind
	bindings []boundParams
}

type boundParams struct {
	policy string
	ref    admissionregistrationv1.ParamRef
}

// Observe records the paramKind of a policy or the paramRef of a binding. It ignores other objects.
func (p *Params) Observe(object *unstructured.Unstructured) {
	switch object.GetKind() {
	case "ValidatingAdmissionPolicy", "MutatingAdmissionPolicy":
		version, _, _ := unstructured.NestedString(object.Object, "spec", "paramKind", "apiVersion")
		kind, found, _ := unstructured.NestedString(object.Object, "spec", "paramKind", "kind")
		if found {
			if p.kinds == nil {
				p.kinds = map[string]schema.GroupVersionKind{}
			}
			p.kinds[object.GetKind()+object.GetName()] = schema.FromAPIVersionAndKind(version, kind)
		}
	case "ValidatingAdmissionPolicyBinding", "MutatingAdmissionPolicyBinding":
		policy, _, _ := unstructured.NestedString(object.Object, "spec", "policyName")
		ref, found, _ := unstructured.NestedMap(object.Object, "spec", "paramRef")
		bound := boundParams{policy: object.GetKind()[:len(object.GetKind())-len("Binding")] + policy}
		if found && runtime.DefaultUnstructuredConverter.FromUnstructured(ref, &bound.ref) == nil {
			p.bindings = append(p.bindings, bound)
		}
	}
}

// Clone returns an independent copy.
func (p *Params) Clone() Params { return Params{maps.Clone(p.kinds), slices.Clone(p.bindings)} }

// EachParam calls do with the params that bindings name.
func (c *Cluster) EachParam(ctx context.Context, params *Params, do func(*unstructured.Unstructured) error) error {
	known, err := c.Resources(ctx)
	if err != nil {
		return err
	}
	read := map[[2]any]bool{} // by kind and selection
	for _, bound := range params.bindings {
		kind := params.kinds[bound.policy]
		resource := known.OfKind(kind)
		if resource == nil {
			if failure := known.Failed[kind.Group]; failure != nil && kind.Kind != "" {
				c.Add(failure)
			}
			continue
		}
		selection := Selection{Namespace: bound.ref.Namespace}
		if !resource.Namespaced {
			selection.Namespace = ""
		}
		if bound.ref.Name != "" {
			selection.Fields = "metadata.name=" + bound.ref.Name
		} else if selector, err := metav1.LabelSelectorAsSelector(bound.ref.Selector); err == nil {
			selection.Labels = selector.String()
		}
		key := [2]any{kind, selection}
		if read[key] {
			continue
		}
		read[key] = true
		if err := c.each(ctx, *resource, selection, do); err != nil {
			return err
		}
	}
	return nil
}
