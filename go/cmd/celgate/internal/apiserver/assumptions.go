package apiserver

import (
	"fmt"
	"regexp"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/predicates/rules"

	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
	"github.com/celgate/celgate/go/internal/trace"
)

// Assumption is an unverified fact that an answer depends on.
type Assumption struct {
	// Fact is what is assumed, Reader what depends on it, and Advice how to supply the real value.
	Fact, Reader, Advice string
}

// DefaultUser is the Fact that is assumed for a request without a user.
const DefaultUser = "the user is kubernetes-admin in system:masters"

var (
	readsUser      = regexp.MustCompile(`userInfo|authorizer`)
	readsNamespace = regexp.MustCompile(`namespaceObject`)
)

// noteUnknowns records in the answer what its policies needed but the server does not know.
func (s *Server) noteUnknowns(current *exchange) {
	a := current.answer.Request
	if a == nil {
		return
	}
	var userReader, namespaceReader *policyset.Policy
	for _, e := range current.answer.Trace.Evaluations {
		p := s.policies.Of(e)
		if p == nil {
			continue
		}
		if e.State == trace.NoParams || e.State == trace.Misconfigured {
			s.noteMissingParams(current, p, p.Binding(e.Binding))
			continue
		}
		if userReader == nil && s.reads(p).user {
			userReader = p
		}
		if namespaceReader == nil && s.reads(p).namespace {
			namespaceReader = p
		}
	}
	if userReader != nil && a.GetUserInfo().GetName() == administrator.Name {
		current.recordAssumption(Assumption{DefaultUser, "policy " + userReader.Name, "Use --as to choose another user"})
	}
	if namespace := a.GetNamespace(); s.assumedNamespaces[namespace] && a.GetKind().Kind != "Namespace" && !s.Complete {
		if namespaceReader == nil {
			namespaceReader = s.selectingByNamespaceLabels(a)
		}
		if namespaceReader != nil {
			current.recordAssumption(Assumption{
				"namespace " + namespace + " has no labels or annotations of its own", "policy " + namespaceReader.Name,
				"Add it with --with FILE",
			})
		}
	}
}

// ReadingUser returns the names of the bound policies that depend on the requesting user.
func (s *Server) ReadingUser() (names []string) {
	for _, p := range s.policies.InForce() {
		if s.reads(p).user {
			names = append(names, p.Name)
		}
	}
	return names
}

// inputs records which variables a policy's expressions read.
type inputs struct{ user, namespace bool }

func (s *Server) reads(p *policyset.Policy) inputs {
	known, ok := s.inputs[p.Object]
	if !ok {
		known = inputs{p.Mentions(readsUser), p.Mentions(readsNamespace)}
		s.inputs[p.Object] = known
	}
	return known
}

// selectingByNamespaceLabels returns a policy whose rules match the request and whose namespaceSelector uses a label
// other than the namespace's name, or nil if there is none.
func (s *Server) selectingByNamespaceLabels(a admission.Attributes) *policyset.Policy {
	for _, p := range s.policies.Policies {
		selects := slices.ContainsFunc(p.Bindings, func(b *policyset.Binding) bool {
			return readsLabels(p.Spec.MatchConstraints) || readsLabels(b.Spec.MatchResources)
		})
		if selects && p.Spec.MatchConstraints != nil && slices.ContainsFunc(p.Spec.MatchConstraints.ResourceRules, func(rule v1.NamedRuleWithOperations) bool {
			return (&rules.Matcher{Rule: rule.RuleWithOperations, Attr: a}).Matches()
		}) {
			return p
		}
	}
	return nil
}

func readsLabels(constraints *v1.MatchResources) bool {
	if constraints == nil || constraints.NamespaceSelector == nil {
		return false
	}
	for key := range constraints.NamespaceSelector.MatchLabels {
		if key != corev1.LabelMetadataName {
			return true
		}
	}
	return slices.ContainsFunc(constraints.NamespaceSelector.MatchExpressions, func(r metav1.LabelSelectorRequirement) bool {
		return r.Key != corev1.LabelMetadataName
	})
}

// noteMissingParams records params that may exist in the cluster: their kind has no known CRD, or a binding's selector
// matches no known object. A missing param that a binding refers to by name is recorded by the plugins' client instead.
// b may be nil.
func (s *Server) noteMissingParams(current *exchange, p *policyset.Policy, b *policyset.Binding) {
	kind := p.Spec.ParamKind
	if kind == nil || s.Complete {
		return
	}
	version := schema.FromAPIVersionAndKind(kind.APIVersion, kind.Kind)
	mapping, err := s.Find(version)
	if err != nil {
		if !IsBuiltIn(version.Group) {
			current.recordUnknown(fmt.Sprintf("the CustomResourceDefinition of %s, the paramKind of policy %s", kind.Kind, p.Name))
		}
		return
	}
	if b == nil || b.Spec.ParamRef == nil || b.Spec.ParamRef.Selector == nil {
		return
	}
	written := b.Spec.ParamRef.Selector
	selector, err := metav1.LabelSelectorAsSelector(written)
	if err != nil {
		return
	}
	informer, err := s.informers.ForResource(mapping.Resource)
	if err != nil {
		return
	}
	if params, err := informer.Lister().List(selector); err != nil || len(params) > 0 {
		return
	}
	wanted := "any " + kind.Kind
	if !selector.Empty() {
		wanted = fmt.Sprintf("a %s with the labels %s", kind.Kind, metav1.FormatLabelSelector(written))
	}
	current.recordUnknown(fmt.Sprintf("%s, which binding %s selects", wanted, b.Name))
}
