package harness

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"

	"github.com/celgate/celgate/go/admission/policy/mutating"
	"github.com/celgate/celgate/go/internal/answer"
	"github.com/celgate/celgate/go/internal/ordered"
)

// Mutator changes requests.
type Mutator interface {
	Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error
}

// MutatingEngine changes requests in a State.
type MutatingEngine interface {
	Mutator
	// Refresh makes the engine see all changes.
	Refresh(ctx context.Context) error
}

// Reinvocation says when a plugin gets a request a second time.
type Reinvocation string

const (
	// ReinvokedNever means one pass.
	ReinvokedNever Reinvocation = ""
	// ReinvokedIfAsked means a second pass if the plugin asks for it.
	ReinvokedIfAsked Reinvocation = "IfAsked"
	// ReinvokedAfterChange means a second pass after another plugin has added a label.
	ReinvokedAfterChange Reinvocation = "AfterChange"
)

// Mutate sends a request to a mutator and records the outcome. It changes the request's object.
func Mutate(ctx context.Context, mutator Mutator, request *Request, objects admission.ObjectInterfaces) Outcome {
	if request.Ended {
		ended, end := context.WithCancel(ctx)
		end()
		ctx = ended
	}
	attributes := &annotated{Attributes: request.attributes(), annotations: map[string]string{}}
	err := mutator.Admit(ctx, attributes, objects)
	again := attributes.GetReinvocationContext()
	if object, ok := request.Object.(metav1.Object); ok && err == nil && request.Reinvocation == ReinvokedAfterChange {
		labels := map[string]string{"between": "yes"}
		for key, value := range object.GetLabels() {
			labels[key] = value
		}
		object.SetLabels(labels)
		again.SetShouldReinvoke()
	}
	if err == nil && request.Reinvocation != ReinvokedNever && again.ShouldReinvoke() {
		again.SetIsReinvoke()
		err = mutator.Admit(ctx, attributes, objects)
	}
	outcome := Outcome{Status: answer.Status(err), Annotations: attributes.annotations}
	if err == nil {
		outcome.Object = request.Object
	}
	return outcome
}

// MutatingOracle is the Oracle for MutatingAdmissionPolicies. Their order is celgate's: those with match conditions come
// first.
type MutatingOracle struct {
	dispatcher generic.Dispatcher[upstream.PolicyHook]
	// hooks begin with the static ones, which are made of manifests.
	hooks, static []upstream.PolicyHook
	manifests     *Static
	source        *orderedSource[*v1.MutatingAdmissionPolicy, *v1.MutatingAdmissionPolicyBinding, upstream.PolicyEvaluator]
}

// NewMutatingOracleOf returns the oracle of a state. Requests may run concurrently, but not during a change or a refresh.
func NewMutatingOracleOf(state *State) (*MutatingOracle, error) {
	o := &MutatingOracle{source: newOrderedSource(state, mutatingKind)}
	o.dispatcher = upstream.NewDispatcher(state.authorizer(), state.objectMatcher(), typeConverters{})
	return o, o.Refresh(context.Background())
}

var mutatingKind = &policyKind[*v1.MutatingAdmissionPolicy, *v1.MutatingAdmissionPolicyBinding, upstream.PolicyEvaluator]{
	policies: mutatingResource, bindings: mutatingBindingsResource,
	policyAccessor: upstream.NewMutatingAdmissionPolicyAccessor, bindingAccessor: upstream.NewMutatingAdmissionPolicyBindingAccessor,
	compile: func(policy *v1.MutatingAdmissionPolicy) (upstream.PolicyEvaluator, error) {
		compiled := ordered.Compile(policy)
		return compiled, compiled.Error
	},
	isFirst: ordered.IsFirst,
}

// Refresh reads the policies, bindings and manifests of now.
func (o *MutatingOracle) Refresh(context.Context) (err error) {
	if now := o.source.state.static; now != o.manifests {
		if o.static, err = mutatingKind.staticHooks(now.Mutating, now.MutatingBindings); err != nil {
			return err
		}
		o.manifests = now
	}
	hooks, err := o.source.hooks()
	o.hooks = slices.Concat(o.static, hooks)
	return err
}

// Admit implements Mutator.
func (o *MutatingOracle) Admit(ctx context.Context, a admission.Attributes, objects admission.ObjectInterfaces) error {
	return dispatch(ctx, a, objects, o.dispatcher, o.static, o.hooks)
}

// typeConverters has the schemas that are read already.
type typeConverters struct{}

// GetTypeConverter implements patch.TypeConverterManager.
func (typeConverters) GetTypeConverter(kind schema.GroupVersionKind) managedfields.TypeConverter {
	if known := AllSchemas()[kind.GroupVersion()]; known != nil {
		return known.converter
	}
	return nil
}

// Run implements patch.TypeConverterManager.
func (typeConverters) Run(context.Context) {}

// MutatingCelgate is celgate's plugin for MutatingAdmissionPolicies in a State.
type MutatingCelgate struct {
	*mutating.Plugin
}

// NewMutatingCelgateOf returns celgate's plugin in a state. It ends with ctx.
func NewMutatingCelgateOf(ctx context.Context, state *State) (*MutatingCelgate, error) {
	plugin, err := mutating.NewPlugin(nil)
	if err != nil {
		return nil, err
	}
	plugin.SetEnabled(true)
	state.attach(ctx, plugin)
	if state.manifests != nil {
		if err := state.manifests.attach(ctx, plugin); err != nil {
			return nil, err
		}
	}
	if err := plugin.ValidateInitialization(); err != nil {
		return nil, err
	}
	c := &MutatingCelgate{Plugin: plugin}
	return c, c.readSchemas(ctx, state)
}

// Refresh implements MutatingEngine.
func (c *MutatingCelgate) Refresh(ctx context.Context) error {
	c.Plugin.Refresh(ctx)
	return nil
}

// readSchemas waits until the plugin knows the schemas, which it reads in the background. Until then it denies all requests
// that a policy wants to change.
func (c *MutatingCelgate) readSchemas(ctx context.Context, state *State) error {
	everything := &v1.MatchResources{NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{},
		ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
			Operations: []v1.OperationType{v1.OperationAll}, Rule: v1.Rule{APIGroups: []string{"*"}, APIVersions: []string{"*"}, Resources: []string{"*"}},
		}}}}
	policy := &v1.MutatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: "schemas"}, Spec: v1.MutatingAdmissionPolicySpec{
		MatchConstraints: everything,
		Mutations:        []v1.Mutation{{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{Expression: "Object{}"}}},
	}}
	binding := &v1.MutatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: "schemas"}, Spec: v1.MutatingAdmissionPolicyBindingSpec{PolicyName: "schemas"},
	}
	version := state.version
	defer func() { state.version = version }()
	for _, object := range []runtime.Object{policy, binding} {
		if err := state.Apply(Change{Apply: object}); err != nil {
			return err
		}
	}
	if err := c.Refresh(ctx); err != nil {
		return err
	}
	request := &Request{
		Object: &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}}, Kind: corev1.SchemeGroupVersion.WithKind("Node"),
		Resource: corev1.SchemeGroupVersion.WithResource("nodes"), Name: "a", Operation: admission.Create,
	}
	for deadline := time.Now().Add(settleTime); ; time.Sleep(time.Millisecond) {
		outcome := Mutate(ctx, c, request.Copy(), state.Objects())
		// Other policies may deny the request for other reasons.
		if !strings.Contains(outcome.Status, "There can be a delay") {
			break
		}
		if time.Now().After(deadline) {
			return errors.New("celgate's plugin does not read schemas: " + outcome.Status)
		}
	}
	for _, object := range []runtime.Object{binding, policy} {
		if err := state.Apply(Change{Delete: object}); err != nil {
			return err
		}
	}
	return c.Refresh(ctx)
}
