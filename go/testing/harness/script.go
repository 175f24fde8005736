package harness

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/internal/objecttest"
)

// Script is a cluster with the changes and requests that happen in it.
type Script struct {
	Cluster *ClusterSpec
	Steps   []Step
}

// Step is a number of changes and the request after them.
type Step struct {
	Name    string
	Changes []Change
	Request *Request
}

// Engine decides requests in a State.
type Engine interface {
	Validator
	// Refresh makes the engine see all changes.
	Refresh(ctx context.Context) error
}

// Played has the results of a script with one engine.
type Played struct {
	Outcomes []Outcome
	// Matched reports for each request whether any binding matched. Only the oracle sets it.
	Matched []bool
	// Counts has the metrics of the run.
	Counts Counts
}

// PlayUpstream runs a script with upstream's dispatcher, with policies sorted by name. The names of all policies must
// begin with prefix. No other script with that prefix may run in the process at the same time, as metrics are global.
func PlayUpstream(ctx context.Context, script *Script, prefix string) (*Played, error) {
	return play(ctx, script, prefix, func(_ context.Context, state *State) (Engine, error) { return NewOracleOf(state) })
}

// PlayCelgate runs a script with celgate's plugin.
func PlayCelgate(ctx context.Context, script *Script, prefix string) (*Played, error) {
	return play(ctx, script, prefix, NewCelgateOf)
}

func play(ctx context.Context, script *Script, prefix string, start func(context.Context, *State) (Engine, error)) (*Played, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	before, err := GatherCounts(prefix)
	if err != nil {
		return nil, err
	}
	state, err := NewState(script.Cluster)
	if err != nil {
		return nil, err
	}
	e, err := start(ctx, state)
	if err != nil {
		return nil, err
	}
	played := &Played{}
	for i := range script.Steps {
		if err := played.step(ctx, state, e, &script.Steps[i]); err != nil {
			return nil, fmt.Errorf("step %d: %w", i, err)
		}
	}
	after, err := GatherCounts(prefix)
	if err != nil {
		return nil, err
	}
	played.Counts = after.Since(before)
	return played, nil
}

func (p *Played) step(ctx context.Context, state *State, e Engine, step *Step) error {
	for _, change := range step.Changes {
		if err := state.Apply(change); err != nil {
			return err
		}
	}
	if len(step.Changes) > 0 {
		if err := e.Refresh(ctx); err != nil {
			return err
		}
	}
	oracle, _ := e.(*Oracle)
	if oracle != nil {
		oracle.matched.Store(0)
	}
	p.Outcomes = append(p.Outcomes, state.observe(ctx, e, step.Request))
	if oracle != nil {
		p.Matched = append(p.Matched, oracle.matched.Load() > 0)
	}
	return nil
}

// observe is Observe with the request's calls and its outage.
func (s *State) observe(ctx context.Context, validator Validator, request *Request) Outcome {
	return s.Record(ctx, request, func(ctx context.Context, request *Request, objects admission.ObjectInterfaces) Outcome {
		return Observe(ctx, validator, request, objects)
	})
}

// Copy returns a deep copy of the request's objects, as an engine may change them, for example by filling caches.
func (r *Request) Copy() *Request {
	copied := *r
	for _, object := range []*runtime.Object{&copied.Object, &copied.OldObject, &copied.Options} {
		if *object != nil {
			*object = (*object).DeepCopyObject()
		}
	}
	return &copied
}

// manualPlugin is celgate's plugin in a State.
type manualPlugin struct{ *validating.Plugin }

// Refresh implements Engine.
func (e manualPlugin) Refresh(ctx context.Context) error {
	e.Plugin.Refresh(ctx)
	return nil
}

// NewCelgateOf returns celgate's plugin in a state. It ends with ctx.
func NewCelgateOf(ctx context.Context, state *State) (Engine, error) {
	plugin, err := validating.NewPlugin(nil)
	if err != nil {
		return nil, err
	}
	state.attach(ctx, plugin)
	if state.manifests != nil {
		if err := state.manifests.attach(ctx, plugin); err != nil {
			return nil, err
		}
	}
	if err := plugin.ValidateInitialization(); err != nil {
		return nil, err
	}
	e := manualPlugin{plugin}
	return e, e.Refresh(ctx)
}

// attach gives a plugin everything that it reads of the state.
func (s *State) attach(ctx context.Context, plugin policyPlugin) {
	plugin.SetExternalKubeInformerFactory(s.factory())
	plugin.SetExternalKubeClientSet(s.client())
	plugin.SetRESTMapper(s.restMapper())
	plugin.SetDynamicClient(s.dynamicClient())
	plugin.SetDrainedNotification(ctx.Done())
	plugin.SetUnconditionalAuthorizer(s.authorizer())
	plugin.SetExcludedAdmissionResources(excluded)
}

// Difference is a difference between two engines in a script.
type Difference struct {
	// Step is the index of the request, -1 if only the metrics differ.
	Step int
	// What names the parts that differ: status, warnings, annotations, object, calls or metrics.
	What string
	Text string
}

// Compare returns the first difference, nil if there is none.
func Compare(want, got *Played) *Difference {
	for i := range want.Outcomes {
		a, b := &want.Outcomes[i], &got.Outcomes[i]
		if extra := ExtraCalls(a, b); extra != "" {
			return &Difference{Step: i, What: "calls", Text: extra}
		}
		if timesOutAlone(a, b) {
			continue
		}
		var what []string
		if a.Status != b.Status {
			what = append(what, "status")
		}
		if !slices.Equal(a.Warnings, b.Warnings) {
			what = append(what, "warnings")
		}
		if !maps.Equal(a.Annotations, b.Annotations) {
			what = append(what, "annotations")
		}
		objects := objecttest.Diff(b.Object, a.Object)
		if objects != "" {
			what = append(what, "object")
		}
		if len(what) > 0 {
			_, text := compare(*a, *b)
			return &Difference{Step: i, What: strings.Join(what, " "), Text: strings.TrimSpace(objects + "\n" + text)}
		}
	}
	if anyTimedOut(want.Outcomes, got.Outcomes) {
		return nil
	}
	return CompareCounts(want.Counts, got.Counts)
}

// anyTimedOut reports whether a request has hung. Its evaluations are then interrupted at other points, so that metrics cannot
// be compared.
func anyTimedOut(theirs, ours []Outcome) bool {
	return slices.ContainsFunc(slices.Concat(theirs, ours), func(outcome Outcome) bool { return outcome.Status == TimedOut })
}

// CompareCounts returns the difference between metrics, nil if there is none.
func CompareCounts(want, got Counts) *Difference {
	if maps.Equal(want, got) {
		return nil
	}
	var text strings.Builder
	for _, key := range slices.Sorted(maps.Keys(merged(want, got))) {
		if want[key] != got[key] {
			fmt.Fprintf(&text, "%s: upstream %d, celgate %d\n", key, want[key], got[key])
		}
	}
	return &Difference{Step: -1, What: "metrics", Text: text.String()}
}

func merged(a, b Counts) Counts {
	all := maps.Clone(a)
	maps.Copy(all, b)
	return all
}
