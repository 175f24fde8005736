package lint

import (
	"context"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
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

// Typical are the requests on which the linter tries a policy with one binding.
type Typical struct {
	Policy *manifests.Document
	// Existing are the policy, a binding, the param and the namespaces.
	Existing []*unstructured.Unstructured
	// HasParams is false if the policy needs a param that is not known. It is then evaluated without.
	HasParams bool
	Requests  []Request
}

// EachTypical calls do for each binding of the wanted policies, or once if a policy has none. Policies are not validated.
func EachTypical(ctx context.Context, documents []*manifests.Document, wanted func(*manifests.Document) bool, do func(*Typical) error) error {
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
		if !wanted(p.Document) || p.Spec.MatchConstraints == nil {
			continue
		}
		trials, err := l.trials(p)
		if err != nil {
			return err
		}
		for _, b := range p.bindingsOrNone() {
			typical, err := l.typical(p, b, trials)
			if err == nil {
				err = do(typical)
			}
			if err != nil {
				return &manifests.Error{Place: p.Place, Err: err}
			}
		}
	}
	return nil
}

func (l *linter) typical(p *policy, b *binding, trials []*trial) (*Typical, error) {
	s, err := l.stage(p, l.withNamedParam(p, b))
	defer s.clear()
	if err != nil {
		return nil, err
	}
	typical := &Typical{Policy: p.Document, HasParams: s.exact}
	if b != nil && len(p.mutations) == 0 {
		actions, _, _ := unstructured.NestedFieldCopy(b.Object.Object, "spec", "validationActions")
		s.objects[len(s.objects)-1].Object["spec"].(map[string]any)["validationActions"] = actions
	}
	for _, t := range trials {
		if t = t.labelled(s.constraints...); t == nil {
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

// withNamedParam returns a binding that names the first param that b selects. A policy without a binding may have any.
func (l *linter) withNamedParam(p *policy, b *binding) *binding {
	named := binding{document: &document{Document: p.Document}, ValidatingAdmissionPolicyBinding: &v1.ValidatingAdmissionPolicyBinding{}}
	selector := labels.Everything()
	if b != nil {
		b.valid = true
		if b.Spec.ParamRef == nil || b.Spec.ParamRef.Name != "" {
			return b
		}
		named, named.ValidatingAdmissionPolicyBinding = *b, b.ValidatingAdmissionPolicyBinding.DeepCopy()
		if parsed, err := metav1.LabelSelectorAsSelector(b.Spec.ParamRef.Selector); err == nil {
			selector = parsed
		}
	}
	at := slices.IndexFunc(l.others, func(other *document) bool {
		return p.Spec.ParamKind != nil && *p.Spec.ParamKind == v1.ParamKind{APIVersion: other.Object.GetAPIVersion(), Kind: other.Object.GetKind()} &&
			selector.Matches(labels.Set(other.Object.GetLabels()))
	})
	if at < 0 {
		return b
	}
	named.Spec.ParamRef = &v1.ParamRef{Name: l.others[at].Object.GetName()}
	return &named
}
