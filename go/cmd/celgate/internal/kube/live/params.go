package live

import (
	"context"
	"maps"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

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
	read := map[schema.GroupVersionKind]map[Selection]bool{}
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
		if read[kind][selection] {
			continue
		}
		if read[kind] == nil {
			read[kind] = map[Selection]bool{}
		}
		read[kind][selection] = true
		if err := c.each(ctx, *resource, selection, do); err != nil {
			return err
		}
	}
	return nil
}
