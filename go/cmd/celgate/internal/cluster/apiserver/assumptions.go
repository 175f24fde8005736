package apiserver

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"sync"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/predicates/rules"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// Assumption is an unverified fact that an answer depends on.
type Assumption struct {
	// Fact is what is assumed, Reader what depends on it, and Advice how to supply the real value.
	Fact, Reader, Advice string
	// Subject is the object that the fact is about, or "". A summary lists all subjects of a fact together.
	Subject string
}

const addThem = "Add them with --with FILE"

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
	var userReader *policyset.Policy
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
	}
	if userReader != nil && a.GetUserInfo().GetName() == administrator.Name {
		current.recordAssumption(Assumption{Fact: DefaultUser, Reader: "policy " + userReader.Name, Advice: "Use --as to choose another user"})
	}
	if a.GetKind().Kind != "Namespace" && !s.Complete {
		s.noteNamespace(current, a.GetNamespace())
	}
}

// noteNamespace records whether an answer depends on a namespace of which only the name is known.
func (s *Server) noteNamespace(current *exchange, name string) {
	if !s.assumedNamespaces[name] {
		return
	}
	unknown := !slices.Contains(builtInNamespaces, name)
	switch reader := s.namespaceReader(&current.answer.Evaluated); {
	case unknown && reader != nil:
		current.recordUnknown(fmt.Sprintf("Namespace %s, which policy %s reads", name, reader.Name))
	case unknown:
		current.recordAssumption(Assumption{Fact: "these namespaces exist, and have no labels for Pod Security", Subject: name, Advice: addThem})
	case reader != nil:
		current.recordAssumption(Assumption{
			Fact: "namespace " + name + " has no labels or annotations of its own", Reader: "policy " + reader.Name, Advice: "Add it with --with FILE",
		})
	}
}

// namespaceReader returns a policy that reads more of the request's namespace than its name, or nil.
func (s *Server) namespaceReader(evaluated *Evaluated) *policyset.Policy {
	for _, e := range evaluated.Trace.Evaluations {
		if p := s.policies.Of(e); p != nil && s.reads(p).namespace && readsMoreThanName(s.ReadsOf(e)) {
			return p
		}
	}
	return s.SelectingByNamespaceLabels(evaluated, func(key string) bool { return key != corev1.LabelMetadataName })
}

func readsMoreThanName(reads *policyset.Reads) bool {
	path := func(field string) policyset.Path { return policyset.Path{"namespaceObject", "metadata", field} }
	isRead := func(field string) bool { return reads.Includes(path(field)) }
	// Every namespace has the field labels, as its name is one.
	return slices.ContainsFunc([]string{"labels", "annotations", "uid", "creationTimestamp"}, isRead) ||
		reads.TestsKeys(path("labels")) || reads.Tests(path("annotations"))
}

// ReadsOf returns the values that an evaluation may have read.
func (s *Server) ReadsOf(e *trace.Evaluation) *policyset.Reads {
	switch p := s.policies.Of(e); {
	case p == nil, e.State == trace.NoParams, e.State == trace.Misconfigured:
		return &policyset.Reads{}
	case e.State == trace.Excluded:
		return s.reads(p).ofConditions()
	default:
		return s.reads(p).ofAll()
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

// inputs records what a policy's expressions read.
type inputs struct {
	user, namespace     bool
	ofConditions, ofAll func() *policyset.Reads
}

func (s *Server) reads(p *policyset.Policy) *inputs {
	if s.inputs[p.Object] == nil {
		s.inputs[p.Object] = &inputs{
			user: p.Mentions(readsUser), namespace: p.Mentions(readsNamespace),
			ofConditions: sync.OnceValue(func() *policyset.Reads { return p.Reads(policyset.MatchCondition) }),
			ofAll: sync.OnceValue(func() *policyset.Reads {
				return p.Reads(policyset.MatchCondition, policyset.Validation, policyset.Mutation)
			}),
		}
	}
	return s.inputs[p.Object]
}

// SelectingByNamespaceLabels returns a policy whose rules match the request and whose namespaceSelector uses one of
// some labels, or nil if there is none.
func (s *Server) SelectingByNamespaceLabels(e *Evaluated, wanted func(key string) bool) *policyset.Policy {
	for _, p := range s.policies.Policies {
		selects := (p.Mutating || e.Validated) && slices.ContainsFunc(p.Bindings, func(b *policyset.Binding) bool {
			return readsLabels(p.Spec.MatchConstraints, wanted) || readsLabels(b.Spec.MatchResources, wanted)
		})
		if selects && p.Spec.MatchConstraints != nil && slices.ContainsFunc(p.Spec.MatchConstraints.ResourceRules, func(rule v1.NamedRuleWithOperations) bool {
			rule.APIVersions = []string{"*"} // an equivalent version may match
			return (&rules.Matcher{Rule: rule.RuleWithOperations, Attr: e.Request}).Matches()
		}) {
			return p
		}
	}
	return nil
}

func readsLabels(constraints *v1.MatchResources, wanted func(key string) bool) bool {
	if constraints == nil || constraints.NamespaceSelector == nil {
		return false
	}
	keys := lists.Map(constraints.NamespaceSelector.MatchExpressions, func(r metav1.LabelSelectorRequirement) string { return r.Key })
	keys = slices.AppendSeq(keys, maps.Keys(constraints.NamespaceSelector.MatchLabels))
	return slices.ContainsFunc(keys, wanted)
}

// noteMissingParams records params that may exist in the cluster: their kind has no known CRD, or a binding's selector
// matches no known object, or a binding names an unknown one. b may be nil.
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
	if b == nil || b.Spec.ParamRef == nil {
		return
	}
	if ref := b.Spec.ParamRef; ref.Selector == nil {
		// Since 1.37 the plugins ask the server for it, and their client records it.
		name := cache.ObjectName{Name: ref.Name}
		if mapping.Scope.Name() == meta.RESTScopeNameNamespace {
			name.Namespace = cmp.Or(ref.Namespace, current.answer.Request.GetNamespace())
			if name.Namespace == "" {
				return
			}
		}
		session := s.session.Load()
		resource := mapping.Resource.GroupResource()
		if kubeversion.Current() < 37 && session.get(s.table(resource), name.String()) == nil && !session.expects(resource.String()+" "+name.String()) {
			current.recordUnknown(resource.Resource + " " + name.String())
		}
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
