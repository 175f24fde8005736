// Package realistic has workloads that resemble a cluster's: libraries of validating policies, and single mutating policies, with
// objects that differ from each other. The project's own policies are in this directory. Public ones come from CELGATE_CORPUS.
package realistic

import (
	"bytes"
	_ "embed" // for the project's own policies
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// Object is any Kubernetes object.
type Object = unstructured.Unstructured

// Workload is a set of policies of one kind, with the requests that are sent in turn.
type Workload struct {
	// Source is "own" or names a part of the corpus.
	Source, Name string
	Mutating     bool
	// Setup has what must exist before the policies, such as CRDs, namespaces and params.
	Setup              []*Object
	Policies, Bindings []*Object
	Requests           []Request
	// leftOut counts the policies of a library that no request can match.
	leftOut int
}

// Request creates an object, or patches it if Update is set.
type Request struct {
	Object *Object `json:"-"`
	// Update is a JSON merge patch.
	Update      map[string]any `json:"update"`
	Subresource string         `json:"subresource"`
}

func (w *Workload) String() string { return w.Source + "/" + w.Name }

var (
	//go:embed validating.yaml
	ownValidating []byte
	//go:embed mutating.yaml
	ownMutating []byte
)

// Rollouts returns the libraries of validating policies, bound with the actions Warn and Audit. The Pods violate many of them.
func Rollouts() ([]*Workload, error) {
	own, err := parse("own", "rollout", ownValidating)
	if err != nil {
		return nil, err
	}
	public, err := publicLibraries()
	all := append([]*Workload{own}, public...)
	for _, w := range all {
		w.Setup, w.Requests = slices.Concat(namespaces(namespaceCount), w.Setup), requestsFor(pods())
		w.bind("Warn", "Audit")
	}
	return all, err
}

// Admitted returns the policies of a rollout that no request violates, bound with the action Deny.
func (w *Workload) Admitted(isViolated func(policy string) bool) *Workload {
	admitted := *w
	admitted.Name = "admitted"
	admitted.Policies = slices.DeleteFunc(slices.Clone(w.Policies), func(policy *Object) bool { return isViolated(policy.GetName()) })
	admitted.bind("Deny")
	return &admitted
}

// Mutations returns a workload for each mutating policy.
func Mutations() ([]*Workload, error) {
	own, err := parse("own", "", ownMutating)
	if err != nil {
		return nil, err
	}
	var all []*Workload
	for _, policy := range own.Policies {
		w := &Workload{Source: own.Source, Name: policy.GetName(), Mutating: true, Setup: slices.Concat(namespaces(namespaceCount), own.Setup), Policies: []*Object{policy}}
		switch {
		case matches(policy, "deployments"):
			w.Requests = requestsFor(withPodTemplates("apps/v1", "Deployment"))
		case matches(policy, "rollouts"):
			w.Requests = requestsFor(withPodTemplates("example.com/v1", "Rollout"))
		default:
			// Most fields of a Pod cannot be updated.
			w.Requests = slices.DeleteFunc(requestsFor(pods()), func(r Request) bool { return r.Update != nil })
		}
		w.bind()
		all = append(all, w)
	}
	public, err := publicMutations()
	return append(all, public...), err
}

// PodMutations returns all of the project's mutating policies for Pods in one workload.
func PodMutations() (*Workload, error) {
	w, err := parse("own", "mutations", ownMutating)
	if err != nil {
		return nil, err
	}
	w.Policies = slices.DeleteFunc(w.Policies, func(policy *Object) bool { return !matches(policy, "pods") })
	w.Mutating, w.Requests = true, slices.DeleteFunc(requestsFor(pods()), func(r Request) bool { return r.Update != nil })
	w.bind()
	return w, nil
}

// matches reports whether a policy has a rule for a resource.
func matches(policy *Object, resource string) bool {
	rules, _, _ := unstructured.NestedSlice(policy.Object, "spec", "matchConstraints", "resourceRules")
	return slices.ContainsFunc(rules, func(rule any) bool {
		resources, _, _ := unstructured.NestedStringSlice(rule.(map[string]any), "resources")
		return slices.Contains(resources, resource) || slices.Contains(resources, "*")
	})
}

// bind gives each policy one binding. A policy's param has its name, with the suffix "-params".
func (w *Workload) bind(actions ...any) {
	w.Bindings = nil
	for _, policy := range w.Policies {
		spec := map[string]any{"policyName": policy.GetName()}
		if len(actions) > 0 {
			spec["validationActions"] = actions
		}
		if kind, ok, _ := unstructured.NestedString(policy.Object, "spec", "paramKind", "kind"); ok {
			ref := map[string]any{"name": policy.GetName() + "-params", "parameterNotFoundAction": "Deny"}
			if kind == "ConfigMap" {
				ref["namespace"] = "default"
			}
			spec["paramRef"] = ref
		}
		binding := newObject(policy.GetAPIVersion(), policy.GetKind()+"Binding", "", policy.GetName())
		binding.Object["spec"] = spec
		w.Bindings = append(w.Bindings, binding)
	}
}

// requestsFor creates two of three objects, and changes a label of the third.
func requestsFor(objects []*Object) []Request {
	requests := make([]Request, len(objects))
	for i, object := range objects {
		requests[i].Object = object
		if (i+i/len(applications))%3 == 2 {
			requests[i].Update = map[string]any{"metadata": map[string]any{"labels": map[string]any{"canary": fmt.Sprint(i%2 == 0)}}}
		}
	}
	return requests
}

// parse returns a workload with the objects of a YAML file.
func parse(source, name string, content []byte) (*Workload, error) {
	objects, err := decode(content)
	if err != nil {
		return nil, fmt.Errorf("%s/%s: %w", source, name, err)
	}
	w := &Workload{Source: source, Name: name}
	w.add(objects)
	return w, nil
}

// add sorts objects into policies, bindings and setup.
func (w *Workload) add(objects []*Object) {
	for _, object := range objects {
		switch kind := object.GetKind(); {
		case strings.HasSuffix(kind, "AdmissionPolicy"):
			w.Policies = append(w.Policies, object)
		case strings.HasSuffix(kind, "AdmissionPolicyBinding"):
			w.Bindings = append(w.Bindings, object)
		default:
			w.Setup = append(w.Setup, object)
		}
	}
}

// decode returns the documents of a YAML file, and the items of those that are lists.
func decode(content []byte) (objects []*Object, err error) {
	decoder := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(content), len(content))
	for {
		object := &Object{}
		switch err := decoder.Decode(object); {
		case errors.Is(err, io.EOF):
			return objects, nil
		case err != nil:
			return nil, err
		case object.IsList():
			if err := object.EachListItem(func(item runtime.Object) error { objects = append(objects, item.(*Object)); return nil }); err != nil {
				return nil, err
			}
		case object.Object != nil:
			objects = append(objects, object)
		}
	}
}

func newObject(apiVersion, kind, namespace, name string) *Object {
	object := &Object{Object: map[string]any{"apiVersion": apiVersion, "kind": kind}}
	object.SetNamespace(namespace)
	object.SetName(name)
	return object
}
