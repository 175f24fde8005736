package policies

import (
	"fmt"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/dispatch"
)

// Snapshot has the policies in force at one moment: the engine and what Go needs besides it. Only its cache of plans
// changes.
type Snapshot[P, B Object] struct {
	// Hooks are in the order in which they are evaluated. The engine uses their indexes.
	Hooks []Hook[P, B]
	Numbers[P, B]
	// engine is nil if there are no hooks.
	engine *cabi.Engine
	// api are the hooks that are not static.
	api []Hook[P, B]
	// static is the snapshot of the static policies alone. Only they apply to the resources of the admission
	// configuration.
	static *Snapshot[P, B]
	plans  dispatch.Cache[*Plan[P, B]]

	kind      *Kind[P, B]
	exempt    *Exemptions
	plainMode bool
}

// Numbers are the objects that an engine refers to by index.
type Numbers[P, B Object] struct {
	Policies []P
	// Bindings are those of all policies.
	Bindings []B
	// BindingNames repeat them. Their objects are seldom in the processor's cache when a request comes.
	BindingNames []string
	// States are what the plugin keeps for the policies. It fills BindingStates when it needs them.
	States        []any
	BindingStates []atomic.Value
	// Conditions are upstream's metrics of match conditions.
	Conditions *dispatch.ConditionMetrics
	evaluators []*Evaluator
	sets       []*paramSet
	// params is the number of the param set of each policy, [cabi.None] if it has none.
	params []uint32
}

// Param returns a param of a policy that a request's evaluation has read, as upstream's expressions read it.
func (n *Numbers[P, B]) Param(w *Work, policy uint32, param types.NamespacedName) (runtime.Object, error) {
	set := n.params[policy]
	if set == cabi.None {
		return nil, fmt.Errorf("celgate: internal error: policy %q has no params", n.Policies[policy].GetName())
	}
	return w.param(set, param)
}

// bindingCache keeps compiled bindings from snapshot to snapshot.
type bindingCache[B Object] = compiled[B, *cabi.Binding]

// newSnapshot builds the engine. A binding that the engine cannot read becomes a configuration error of its policy.
func (p *Publisher[P, B]) newSnapshot(hooks []Hook[P, B], cache *bindingCache[B]) (*Snapshot[P, B], error) {
	s := &Snapshot[P, B]{Hooks: hooks, kind: p.kind, exempt: &p.Exempt, plainMode: p.plainMode}
	if len(hooks) == 0 {
		return s, nil
	}
	s.Policies = make([]P, 0, len(hooks))
	s.Conditions = &dispatch.ConditionMetrics{Labels: make([]dispatch.ConditionLabels, 0, len(hooks))}
	rawHooks := make([]cabi.Hook, 0, len(hooks))
	var rawBindings []*cabi.Binding
	for i := range hooks {
		raw := cabi.Hook{FirstBinding: uint32(len(s.Bindings)), Params: cabi.None}
		err := s.addParams(&raw, &hooks[i])
		for _, binding := range hooks[i].Bindings {
			rawBinding, bindingErr := cache.get(binding, p.kind.newBinding)
			if bindingErr != nil {
				err = fmt.Errorf("failed to read binding %q: %w", binding.GetName(), bindingErr)
				continue
			}
			s.Bindings, s.BindingNames = append(s.Bindings, binding), append(s.BindingNames, binding.GetName())
			rawBindings = append(rawBindings, rawBinding)
		}
		raw.Bindings = uint32(len(s.Bindings)) - raw.FirstBinding
		s.Policies = append(s.Policies, hooks[i].Policy)
		s.evaluators = append(s.evaluators, hooks[i].Evaluator)
		s.States = append(s.States, hooks[i].Evaluator.state)
		s.Conditions.Labels = append(s.Conditions.Labels, dispatch.ConditionLabels{Name: hooks[i].Policy.GetName(), Kind: "policy", Type: "validate"})
		raw.Policy = hooks[i].Evaluator.policy
		if evaluatorErr := hooks[i].Evaluator.err; evaluatorErr != nil {
			err = evaluatorErr
		}
		if hooks[i].ConfigurationError != nil {
			err = hooks[i].ConfigurationError
		}
		if err != nil {
			raw.Error = err.Error()
		}
		rawHooks = append(rawHooks, raw)
	}
	engine, err := cabi.NewEngine(rawHooks, rawBindings)
	if err != nil {
		return nil, err
	}
	s.engine, s.BindingStates = engine, make([]atomic.Value, len(s.Bindings))
	return s, nil
}

// addParams adds the hook's param set. Static policies have none, as upstream.
func (s *Snapshot[P, B]) addParams(raw *cabi.Hook, hook *Hook[P, B]) error {
	s.params = append(s.params, cabi.None)
	if hook.ParamInformer == nil {
		return nil
	}
	set, ok := hook.ParamInformer.(*paramSet)
	if !ok {
		return fmt.Errorf("param informer %T is not of this plugin's source", hook.ParamInformer)
	}
	number := slices.Index(s.sets, set)
	if number < 0 {
		number = len(s.sets)
		s.sets = append(s.sets, set)
	}
	raw.Params, raw.NamespacedParams = uint32(number), set.namespaced()
	s.params[len(s.params)-1] = raw.Params
	return nil
}

// sameHook reports whether two hooks decide alike.
func sameHook[P, B Object](a, b Hook[P, B]) bool {
	return a.Evaluator == b.Evaluator && a.ParamInformer == b.ParamInformer && sameVersion(a.Policy, b.Policy) &&
		slices.EqualFunc(a.Bindings, b.Bindings, sameVersion) && errorText(a.ConfigurationError) == errorText(b.ConfigurationError)
}

// identicalHook reports whether two hooks of a policy are equal in all that a snapshot uses.
func identicalHook[P, B Object](a, b *Hook[P, B]) bool {
	return a.Evaluator == b.Evaluator && a.ParamInformer == b.ParamInformer && slices.Equal(a.Bindings, b.Bindings) &&
		errorText(a.ConfigurationError) == errorText(b.ConfigurationError)
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
