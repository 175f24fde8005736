package harness

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"

	"github.com/celgate/celgate/go/internal/reference"
)

// Oracle is upstream's dispatcher with policies in a fixed order. Upstream's own source returns policies, bindings and
// params in the random order of Go maps, so the Oracle has a simpler source. All decisions are made by upstream's
// code.
type Oracle struct {
	state      *State
	dispatcher generic.Dispatcher[upstream.PolicyHook]
	hooks      []upstream.PolicyHook
	static     manualSource
	source     *orderedSource[*v1.ValidatingAdmissionPolicy, *v1.ValidatingAdmissionPolicyBinding, upstream.Validator]
	// matched counts bindings that match, and errors of matching.
	matched atomic.Int64
}

// NewOracle returns the oracle of a new cluster.
func NewOracle(spec *ClusterSpec) (*Oracle, error) {
	state, err := NewState(spec)
	if err != nil {
		return nil, err
	}
	return NewOracleOf(state)
}

// NewOracleOf returns the oracle of a state. Requests may run concurrently, but not during a change or a refresh.
func NewOracleOf(state *State) (*Oracle, error) {
	o := &Oracle{state: state, source: newOrderedSource(state, validatingKind)}
	o.dispatcher = upstream.NewDispatcher(state.authorizer(), countingMatcher{PolicyMatcher: state.matcher(), count: &o.matched})
	return o, o.Refresh(context.Background())
}

var validatingKind = &policyKind[*v1.ValidatingAdmissionPolicy, *v1.ValidatingAdmissionPolicyBinding, upstream.Validator]{
	policies: policiesResource, bindings: bindingsResource,
	policyAccessor: upstream.NewValidatingAdmissionPolicyAccessor, bindingAccessor: upstream.NewValidatingAdmissionPolicyBindingAccessor,
	compile: compileUpstream,
}

// countingMatcher counts bindings that match, and errors of matching.
type countingMatcher struct {
	generic.PolicyMatcher
	count *atomic.Int64
}

// DefinitionMatches implements generic.PolicyMatcher.
func (m countingMatcher) DefinitionMatches(a admission.Attributes, o admission.ObjectInterfaces,
	policy generic.PolicyAccessor) (bool, schema.GroupVersionResource, schema.GroupVersionKind, error) {
	matches, resource, kind, err := m.PolicyMatcher.DefinitionMatches(a, o, policy)
	if err != nil {
		m.count.Add(1)
	}
	return matches, resource, kind, err
}

// BindingMatches implements generic.PolicyMatcher.
func (m countingMatcher) BindingMatches(a admission.Attributes, o admission.ObjectInterfaces, binding generic.BindingAccessor) (bool, error) {
	matches, err := m.PolicyMatcher.BindingMatches(a, o, binding)
	if matches || err != nil {
		m.count.Add(1)
	}
	return matches, err
}

// Refresh reads the policies, bindings and manifests of now.
func (o *Oracle) Refresh(context.Context) error {
	if err := o.static.refresh(o.state.static); err != nil {
		return err
	}
	hooks, err := o.source.hooks()
	o.hooks = slices.Concat(o.static.Hooks(), hooks)
	return err
}

// Validate implements Validator.
func (o *Oracle) Validate(ctx context.Context, a admission.Attributes, objects admission.ObjectInterfaces) error {
	return dispatch(ctx, a, objects, o.dispatcher, o.static.Hooks(), o.hooks)
}

// dispatch does what upstream's plugin does before it calls its dispatcher: it removes the policies that do not apply
// to some resources.
func dispatch[H generic.Hook](ctx context.Context, a admission.Attributes, objects admission.ObjectInterfaces, dispatcher generic.Dispatcher[H],
	static, hooks []H) error {
	resource := a.GetResource().GroupResource()
	if slices.Contains(excluded, resource) {
		return nil
	}
	if resource.Group == v1.GroupName && slices.Contains(admissionResources, resource.Resource) {
		hooks = static
	}
	return dispatcher.Dispatch(ctx, a, objects, hooks)
}

// admissionResources are the resources that upstream's generic plugin exempts from the API's policies.
var admissionResources = []string{
	"validatingadmissionpolicies", "validatingadmissionpolicybindings", "mutatingadmissionpolicies", "mutatingadmissionpolicybindings",
}

// compilerPool has compilers for policies without variables. A compiler takes longer to make than a policy to compile,
// and only variables change it.
var compilerPool = sync.Pool{}

// compilerFor returns a compiler for a policy. It may be used until done is called.
func compilerFor(policy *v1.ValidatingAdmissionPolicy) (compiler *plugincel.CompositedCompiler, done func(), err error) {
	if len(policy.Spec.Variables) > 0 {
		compiler, err = reference.NewCompiler()
		return compiler, func() {}, err
	}
	compiler, _ = compilerPool.Get().(*plugincel.CompositedCompiler)
	if compiler == nil {
		compiler, err = reference.NewCompiler()
	}
	return compiler, func() { compilerPool.Put(compiler) }, err
}

// compileUpstream compiles a policy as upstream's plugin does.
func compileUpstream(policy *v1.ValidatingAdmissionPolicy) (upstream.Validator, error) {
	compiler, done, err := compilerFor(policy)
	if err != nil {
		return nil, err
	}
	defer done()
	return reference.CompileValidatingWith(compiler, policy), nil
}
