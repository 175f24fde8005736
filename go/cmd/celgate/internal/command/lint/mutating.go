package lint

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	celmutation "k8s.io/apiserver/pkg/cel/mutation"
	"k8s.io/apiserver/pkg/cel/mutation/dynamic"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// checkMutations reports the mutations that fail in a trial, or whose change the server prunes or rejects. It stops
// once the object depends on an unknown param.
func (l *linter) checkMutations(s *stage, t *Request, o *trialResult) error {
	p := s.policy
	for _, x := range p.expressions {
		if x.Role != mutation || x.Index >= len(o.Mutations) {
			continue
		}
		applied := o.Mutations[x.Index]
		current := *t
		var err error
		if current.Object, err = toUnstructured(applied.Before, t.Object); err != nil {
			return err
		}
		activation, err := s.activation(&current, t.namespace)
		if err != nil {
			return err
		}
		value := activation.Evaluate(x.Program)
		failure := o.failure(x.Index)
		switch {
		case types.IsUnknown(value), failure != nil && unescapedSlash.MatchString(x.Text): // checkReads has better advice
			return nil
		case failure != nil && t.isSelectedByName && !failure.Fatal && (types.IsError(value) || p.Mutations[x.Index].JSONPatch != nil):
			return nil // the author knows which fields the named object has
		case failure != nil && types.IsError(value):
			l.reportFailure(p, s.binding, t, x, value)
			return nil
		case failure != nil:
			l.reportPatchError(p, t, x, failure, !applied.Plain && copiesStruct(value))
			return nil
		}
		changes, pruned, err := l.server.ChangesOf(o.evaluated, applied)
		if err != nil {
			return err
		}
		l.checkMutatedContainers(p, x, changes)
		for _, change := range pruned {
			l.report(p.document, PatchError, x.Field, 1,
				fmt.Sprintf("%s has no field %s: the server drops it from the object",
					t.aKind(), p.redact(mutation, objectdiff.PathText(change.Path))),
				"correct the field (see `kubectl explain`)")
		}
	}
	return l.checkUpdate(p, t, o)
}

var (
	// unescapedSlash matches a path of a patch that leads into the value of a label or annotation, which is a string.
	unescapedSlash = regexp.MustCompile(`\bpath:\s*['"][^'"]*/metadata/(?:labels|annotations)/([^/'"]+/[^'"]*)`)
	// twoContainers matches changes that restrict the first two containers. Other fields, such as env, are often only for the application.
	twoContainers = regexp.MustCompile(`spec containers 0 (image|imagePullPolicy|securityContext|resources)\b.*spec containers 1 (image|security|resources)`)
)

// checkMutatedContainers reports a mutation of each container, unless the policy or a counterpart reads init containers.
func (l *linter) checkMutatedContainers(p *policy, x *expression, changes []objectdiff.Change) {
	found := twoContainers.FindStringSubmatch(fmt.Sprint(lists.Map(changes, func(c objectdiff.Change) []any { return c.Path })))
	if found != nil && !slices.ContainsFunc(l.policies, func(other *policy) bool {
		return other.Mutating && other.reads("initContainers") && (other == p || !other.reads("containers"))
	}) {
		l.report(p.document, InitContainers, x.Field, 1, found[1]+" is set for containers, but not for initContainers, which include sidecars",
			"make the same change to each of the initContainers, if there are any")
	}
}

func (l *linter) reportPatchError(p *policy, t *Request, x *expression, failure *trace.Failure, copiesStruct bool) {
	consequence := p.onFailure()
	advice := "create the parent first (an empty map is dropped), or use an ApplyConfiguration, which merges fields"
	switch {
	case failure.Fatal:
		consequence = "the server rejects the request regardless of the failurePolicy"
		advice = "correct the field (see `kubectl explain`)"
	case p.Mutations[x.Index].ApplyConfiguration != nil:
		advice = "correct the field (see `kubectl explain`), or use a JSONPatch for lists and maps that can only be replaced as a whole"
	case copiesStruct:
		advice = "patch single elements by their index: after a matchCondition, a struct that is read from object cannot be the value of a patch"
	}
	l.report(p.document, PatchError, x.Field, 1,
		fmt.Sprintf("%s may be incompatible with the mutation: %s. Then %s",
			t.aKind(), p.redact(mutation, failure.Message), consequence), advice)
}

// copiesStruct reports whether a JSON patch uses a map from the request's object as a value. Literals have other Go types.
func copiesStruct(value ref.Val) bool {
	switch value := value.(type) {
	case *celmutation.JSONPatchVal:
		return value.Val != nil && copiesStruct(value.Val)
	case *dynamic.ObjectVal:
		return false
	case traits.Lister:
		for elements := value.Iterator(); elements.HasNext() == types.True; {
			if copiesStruct(elements.Next()) {
				return true
			}
		}
	}
	_, ok := value.Value().(map[string]any)
	return ok
}

// toUnstructured converts an object from the trace, and gives it the sample's kind.
func toUnstructured(object runtime.Object, sample *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object.DeepCopyObject())
	converted := &unstructured.Unstructured{Object: content}
	converted.SetGroupVersionKind(sample.GroupVersionKind())
	return converted, err
}

// checkUpdate reports mutations of an update that the server rejects, although the changed object is valid in itself.
func (l *linter) checkUpdate(p *policy, t *Request, o *trialResult) error {
	if t.Operation != admission.Update || t.Subresource != "" || len(o.evaluated.Changes) == 0 {
		return nil
	}
	changed, err := toUnstructured(o.Mutations[len(o.Mutations)-1].After, t.Object)
	if err != nil {
		return err
	}
	answer, err := l.update(t.OldObject, changed)
	if err != nil || answer.Status == nil || answer.Status.Reason != metav1.StatusReasonInvalid {
		return err
	}
	if answer, err = l.update(changed, changed); err != nil || answer.Status != nil {
		return err
	}
	l.report(p.document, ImmutableField, "spec.matchConstraints.resourceRules", 0,
		fmt.Sprintf("the policy changes %s on UPDATE, but the field is immutable: "+
			"%s that predates the policy can no longer be updated or have finalizers removed",
			p.redact(mutation, objectdiff.PathText(o.evaluated.Changes[0].Path)), t.aKind()),
		fmt.Sprintf(
			"remove UPDATE from operations, or add a matchCondition: request.operation != 'UPDATE' || request.resource.resource != '%s'", t.Resource.Resource))
	return nil
}

// update returns the server's answer to an update, without policies.
func (l *linter) update(old, object *unstructured.Unstructured) (*apiserver.Answer, error) {
	mapping, err := l.server.Find(object.GroupVersionKind())
	if err != nil {
		return nil, err
	}
	request := &apiserver.Request{Method: http.MethodPut, Resource: mapping.Resource, Namespace: object.GetNamespace(), Name: object.GetName()}
	if request.Body, err = object.MarshalJSON(); err != nil {
		return nil, err
	}
	session := l.server.Begin()
	defer session.End()
	if err := session.Put(mapping, old); err != nil {
		return nil, err
	}
	defer session.WithoutPolicies()()
	return session.Send(l.ctx, request)
}
