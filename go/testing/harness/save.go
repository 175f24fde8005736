package harness

import (
	"encoding/json"
	"os"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/internal/objecttest"
)

// FromScript returns a script as a case. The script's authorizer must be AuthorizeByVerb.
func FromScript(script *Script) (*Case, error) {
	spec := script.Cluster
	c := &Case{
		Policies: spec.Policies, Bindings: spec.Bindings, Mutating: spec.Mutating, MutatingBindings: spec.MutatingBindings,
		Static: spec.Static, Namespaces: spec.Namespaces, Kinds: caseKinds(spec.Kinds), ByVerb: true, Stored: true, Unordered: true,
	}
	for _, param := range spec.Params {
		data, err := encode(param)
		if err != nil {
			return nil, err
		}
		c.Params = append(c.Params, data)
	}
	for i := range script.Steps {
		request, err := caseRequest(&script.Steps[i])
		if err != nil {
			return nil, err
		}
		c.Requests = append(c.Requests, request)
	}
	return c, nil
}

// Save writes a case to a JSON file.
func (c *Case) Save(path string) error {
	data, err := json.MarshalIndent(c, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(data, '\n'), 0o644)
}

func caseKinds(kinds []Kind) []CaseKind {
	saved := []CaseKind{}
	for _, kind := range kinds {
		saved = append(saved, CaseKind{APIVersion: kind.Kind.GroupVersion().String(), Kind: kind.Kind.Kind, Namespaced: kind.Namespaced})
	}
	return saved
}

func caseRequest(step *Step) (CaseRequest, error) {
	r := step.Request
	saved := CaseRequest{
		Name: step.Name, Operation: string(r.Operation), APIVersion: r.Kind.GroupVersion().String(), Kind: r.Kind.Kind,
		ResourceVersion: r.Resource.GroupVersion().String(), Resource: r.Resource.Resource, Subresource: r.Subresource,
		Namespace: &r.Namespace, ObjectName: &r.Name, DryRun: r.DryRun, Ended: r.Ended, Reinvocation: r.Reinvocation, Outage: r.Outage,
	}
	if r.User != nil {
		saved.User = &user.DefaultInfo{Name: r.User.GetName(), UID: r.User.GetUID(), Groups: r.User.GetGroups(), Extra: r.User.GetExtra()}
	}
	for _, object := range []runtime.Object{r.Object, r.OldObject} {
		if object != nil && object.GetObjectKind().GroupVersionKind().Empty() {
			saved.Kindless = true
		}
	}
	for _, part := range []struct {
		object runtime.Object
		into   *json.RawMessage
	}{{r.Object, &saved.Object}, {r.OldObject, &saved.OldObject}, {r.Options, &saved.Options}} {
		var err error
		if *part.into, err = encode(part.object); err != nil {
			return saved, err
		}
	}
	for _, change := range step.Changes {
		saved.Changes = append(saved.Changes, CaseChange{Unseen: change.Unseen, Static: change.Static})
		into := &saved.Changes[len(saved.Changes)-1]
		if change.Kinds != nil {
			kinds := caseKinds(change.Kinds)
			into.Kinds = &kinds
		}
		var err error
		if into.Apply, err = encode(change.Apply); err != nil {
			return saved, err
		}
		if into.Delete, err = encode(change.Delete); err != nil {
			return saved, err
		}
	}
	return saved, nil
}

// encode returns an object as JSON with its kind.
func encode(object runtime.Object) (json.RawMessage, error) {
	if object == nil {
		return nil, nil
	}
	if _, custom := object.(runtime.Unstructured); !custom && object.GetObjectKind().GroupVersionKind() == (schema.GroupVersionKind{}) {
		kind := paramKind(object)
		object = object.DeepCopyObject()
		object.GetObjectKind().SetGroupVersionKind(kind)
	}
	return objecttest.Marshal(object)
}
