package policies

import (
	"encoding/json"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/internal/cabi"
)

// Evaluator is a policy in the core's form.
type Evaluator struct {
	policy *cabi.Policy
	// err is why the policy as a whole does not compile. policy then only matches as the original does, and
	// failurePolicy applies to err as to an error of configuration.
	err error
	// state is what the plugin keeps for the policy.
	state any
	// time is the estimated CPU time of this version of the policy, in nanoseconds.
	time atomic.Int64
}

// CompileError is why the policy as a whole does not compile, or nil. Expressions that do not compile are no reason:
// they fail when they are evaluated, as upstream's do.
func (e *Evaluator) CompileError() error { return e.err }

// Evaluations is how often policies of this name were evaluated in this process, counted once per request and distinct
// param.
func (e *Evaluator) Evaluations() uint64 { return e.policy.Evaluations() }

// Compile compiles a policy. It fails only if the core cannot even read what the policy matches.
func (k *Kind[P, B]) Compile(policy P) (*Evaluator, error) {
	var state any
	if k.NewState != nil {
		state = k.NewState(policy)
	}
	compiled, err := k.newPolicy(leanMeta(policy), k.PolicySpec(policy))
	if err == nil {
		return &Evaluator{policy: compiled, state: state}, nil
	}
	// Dropping the policy would admit requests. The rest of it matches the same requests, and each of them gets the
	// error.
	accessor := k.NewPolicyAccessor(policy)
	compiled, huskErr := k.newPolicy(metav1.ObjectMeta{Name: policy.GetName()}, huskSpec{
		FailurePolicy:    accessor.GetFailurePolicy(),
		MatchConstraints: accessor.GetMatchConstraints(),
	})
	if huskErr != nil {
		return nil, fmt.Errorf("failed to compile policy %q: %w", policy.GetName(), huskErr)
	}
	return &Evaluator{policy: compiled, err: fmt.Errorf("failed to compile policy: %w", err), state: state}, nil
}

// huskSpec is the spec of a policy that matches requests and does nothing else.
type huskSpec struct {
	FailurePolicy    *v1.FailurePolicyType `json:"failurePolicy,omitempty"`
	MatchConstraints *v1.MatchResources    `json:"matchConstraints,omitempty"`
}

func (k *Kind[P, B]) newPolicy(metadata metav1.ObjectMeta, spec any) (*cabi.Policy, error) {
	data, err := marshal(k.Name, metadata, spec)
	if err != nil {
		return nil, err
	}
	return cabi.NewPolicy(data)
}

// newBinding parses a binding.
func (k *Kind[P, B]) newBinding(binding B) (*cabi.Binding, error) {
	data, err := marshal(k.Name+"Binding", leanMeta(binding), k.BindingSpec(binding))
	if err != nil {
		return nil, err
	}
	return cabi.NewBinding(data)
}

// marshal returns the JSON of an object as the core reads it. Informers leave out apiVersion and kind.
func marshal(kind string, metadata metav1.ObjectMeta, spec any) ([]byte, error) {
	return json.Marshal(struct {
		metav1.TypeMeta
		Metadata metav1.ObjectMeta `json:"metadata"`
		Spec     any               `json:"spec"`
	}{metav1.TypeMeta{APIVersion: v1.SchemeGroupVersion.String(), Kind: kind}, metadata, spec})
}

// leanMeta is the metadata that the core reads. All of it can be larger than the rest of the object.
func leanMeta(object metav1.Object) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: object.GetName(), Annotations: object.GetAnnotations()}
}

// compiled caches what is compiled from stored objects, by name. It is not safe for concurrent use.
type compiled[O Object, H any] struct {
	entries map[string]compiledEntry[O, H]
	round   uint64
}

type compiledEntry[O Object, H any] struct {
	object O
	result H
	round  uint64
}

// get returns what this version of the object compiles to.
func (c *compiled[O, H]) get(object O, create func(O) (H, error)) (H, error) {
	entry, found := c.entries[object.GetName()]
	if !found || !sameVersion(entry.object, object) {
		result, err := create(object)
		if err != nil {
			return result, err
		}
		entry.result = result
	}
	entry.object, entry.round = object, c.round
	if c.entries == nil {
		c.entries = map[string]compiledEntry[O, H]{}
	}
	c.entries[object.GetName()] = entry
	return entry.result, nil
}

// fill compiles the objects that are missing, on all processors. get reports what fails.
func (c *compiled[O, H]) fill(objects []O, create func(O) (H, error)) {
	missing := slices.DeleteFunc(slices.Clone(objects), func(object O) bool {
		entry, found := c.entries[object.GetName()]
		return found && sameVersion(entry.object, object)
	})
	if len(missing) < 2 {
		return
	}
	results := make([]H, len(missing))
	errs := make([]error, len(missing))
	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), len(missing)) {
		workers.Go(func() {
			for i := next.Add(1) - 1; i < int64(len(missing)); i = next.Add(1) - 1 {
				results[i], errs[i] = create(missing[i])
			}
		})
	}
	workers.Wait()
	if c.entries == nil {
		c.entries = make(map[string]compiledEntry[O, H], len(missing))
	}
	for i, object := range missing {
		if errs[i] == nil {
			c.entries[object.GetName()] = compiledEntry[O, H]{object: object, result: results[i], round: c.round}
		}
	}
}

// sweep drops what was not used since the previous sweep.
func (c *compiled[O, H]) sweep() {
	for name, entry := range c.entries {
		if entry.round != c.round {
			delete(c.entries, name)
		}
	}
	c.round++
}

// sameVersion reports whether two objects of one name are the same version of the same object.
func sameVersion[O Object](a, b O) bool {
	return a == b || a.GetResourceVersion() != "" && a.GetResourceVersion() == b.GetResourceVersion() && a.GetUID() == b.GetUID()
}
