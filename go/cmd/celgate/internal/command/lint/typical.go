package lint

import (
	"context"
	"fmt"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Request is a request as it reaches admission. One of its objects may be nil.
type Request struct {
	Operation         admission.Operation
	Resource          schema.GroupVersionResource
	Subresource       string
	Object, OldObject *unstructured.Unstructured
	// User defaults to an administrator.
	User *user.DefaultInfo
}

// Typical are the requests on which the linter tries a policy with one binding and one param.
type Typical struct {
	// Existing are the policy, a binding, the param and the namespaces.
	Existing []*unstructured.Unstructured
	// HasParams is false if the policy needs a param that is not known. It is then evaluated without.
	HasParams bool
	Requests  []Request
}

// EachTypical calls do for each wanted policy, with the requests for each of its bindings and params. Policies are not validated.
func EachTypical(
	ctx context.Context, documents []*manifests.Document, wanted func(*manifests.Document) bool, do func(*manifests.Document, []*Typical) error,
) error {
	l := &linter{ctx: ctx}
	for _, d := range documents {
		if err := l.classify(&document{Document: d}); err != nil {
			return &manifests.Error{Place: d.Place, Err: err}
		}
	}
	if err := l.start(); err != nil {
		return err
	}
	defer l.server.Close()
	for _, p := range l.policies {
		if !wanted(p.Document) {
			continue
		}
		all, err := l.allTypical(p, documents)
		if err == nil {
			err = do(p.Document, all)
		}
		if err != nil {
			return &manifests.Error{Place: p.Place, Err: err}
		}
	}
	return nil
}

func (l *linter) allTypical(p *policy, documents []*manifests.Document) (all []*Typical, err error) {
	if p.Spec.MatchConstraints == nil {
		return nil, nil
	}
	trials, err := l.trials(p)
	if err != nil {
		return nil, fmt.Errorf("generating requests: %w", err)
	}
	for _, b := range p.bindingsOrNone() {
		var spec *v1.ValidatingAdmissionPolicyBindingSpec
		if b != nil {
			b.valid = true
			spec = &b.Spec
		}
		params := distinctParams(p.Policy, spec, documents)
		if len(params) == 0 {
			params = []typicalParam{{}}
		}
		for _, param := range params {
			typical, err := l.typical(p, b, param.object, trials)
			if err != nil {
				return nil, fmt.Errorf("installing policy %s: %w", p.Name, err)
			}
			all = append(all, typical)
		}
	}
	return all, nil
}

func (l *linter) typical(p *policy, b *binding, param *unstructured.Unstructured, trials []*trial) (*Typical, error) {
	s, err := l.stage(p, withNamedParam(b, param))
	defer s.clear()
	if err != nil {
		return nil, err
	}
	typical := &Typical{HasParams: s.exact}
	if b != nil && len(p.Mutations) == 0 {
		actions, _, _ := unstructured.NestedFieldCopy(b.Document.Object.Object, "spec", "validationActions")
		s.objects[len(s.objects)-1].Object["spec"].(map[string]any)["validationActions"] = actions
	}
	for _, t := range trials {
		t = t.labelled(s.constraints...)
		if t == nil {
			break // the selectors contradict each other
		}
		if err := s.addNamespace(t); err != nil {
			return nil, err
		}
		typical.Requests = append(typical.Requests, Request{t.operation, t.resource, t.subresource, t.object, t.oldObject, t.user})
	}
	typical.Existing = s.objects
	return typical, nil
}

// withNamedParam returns a copy of b that names a param. Both b and param may be nil.
func withNamedParam(b *binding, param *unstructured.Unstructured) *binding {
	if param == nil {
		return b
	}
	var named binding
	if b != nil {
		named = *b
	}
	named.Spec.ParamRef = &v1.ParamRef{Name: param.GetName(), Namespace: namespaceOf(param)}
	return &named
}
