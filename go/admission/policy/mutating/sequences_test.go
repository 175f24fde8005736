package mutating

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/objecttest"
	"github.com/celgate/celgate/go/internal/plainmode"
)

// smallPolicy describes a policy that reads and writes a Pod's hostname, so that the result shows what each mutation has seen.
type smallPolicy struct {
	name      string
	condition string
	mutations []string
	reinvoked bool
	// bindings is the number of further bindings.
	bindings int
	// broken makes matching fail. With selected, it fails only for a Pod with the label "a".
	broken, selected bool
}

const (
	emptyPatch    = "object.kind == 'Pod' ? [] : [JSONPatch{op: 'remove', path: '/spec'}]"
	failingPatch  = "[JSONPatch{op: 'add', path: '/spec/hostname', value: object.spec.subdomain}]"
	constantPatch = "Object{spec: Object.spec{hostname: 'c'}}"
)

func appending(suffix string) string {
	return fmt.Sprintf("[JSONPatch{op: 'add', path: '/spec/hostname', value: object.spec.hostname + %s}]", suffix)
}

var smallPolicies = []smallPolicy{
	{name: "constant", mutations: []string{constantPatch}},
	{name: "request", mutations: []string{"Object{metadata: Object.metadata{labels: {'user': request.userInfo.username}}}"}, reinvoked: true},
	{name: "empty", mutations: []string{emptyPatch}},
	{name: "appends", mutations: []string{appending("'a'")}},
	{name: "reinvoked", mutations: []string{appending("'r'")}, reinvoked: true},
	// Only the first mutation of a request applies defaults.
	{name: "defaults", mutations: []string{emptyPatch, appending("object.spec.?restartPolicy.orValue('-')")}},
	// These changes need no defaults. The second mutation sees the first, and looks for a container in its list.
	{name: "pull-policy", mutations: []string{
		"[JSONPatch{op: 'add', path: '/spec/containers/0/imagePullPolicy', value: object.spec.hostname}]",
		appending("object.spec.containers.map(c, c.imagePullPolicy + string(object.spec.containers.indexOf(c)))[0]"),
	}},
	{name: "bound-twice", mutations: []string{appending("'1'"), emptyPatch}, bindings: 1},
	{name: "empty-twice", mutations: []string{emptyPatch, emptyPatch}, bindings: 1},
	{name: "fails", mutations: []string{failingPatch, appending("'f'")}},
	{name: "falls-back", mutations: []string{appending("object.spec.hostname.replace('h', '\ufffd')")}},
	{name: "broken", mutations: []string{constantPatch}, broken: true},
	{name: "labels", mutations: []string{fmt.Sprintf(addLabel, "a")}},
	{name: "broken-if-labelled", mutations: []string{constantPatch}, broken: true, selected: true},
	{name: "if-unchanged", condition: "object.spec.hostname == 'h'", mutations: []string{appending("'u'"), appending("'v'")}},
	{name: "if-changed", condition: "object.spec.hostname != 'h'", mutations: []string{constantPatch}, reinvoked: true},
	{name: "if-never", condition: "request.name == 'other'", mutations: []string{constantPatch}},
	{name: "if-always", condition: "request.name == 'a'", mutations: []string{"Object{}"}, reinvoked: true},
	// The condition holds at the start of both passes, and fails once a mutation has applied defaults.
	{name: "if-fails-later", condition: "!has(object.spec.restartPolicy) || object.spec.subdomain == ''", mutations: []string{"Object{}"}},
	// The same in the second pass alone.
	{name: "if-fails-second", condition: "!has(object.spec.nodeName) || !has(object.spec.restartPolicy) || object.spec.subdomain == ''",
		mutations: []string{"Object{}", emptyPatch}},
}

// objects returns the policy and its bindings, for one position in a sequence.
func (s *smallPolicy) objects(position int) []runtime.Object {
	objects := policy(fmt.Sprint(s.name, "-", position), "", slices.DeleteFunc([]string{s.condition}, func(c string) bool { return c == "" })...)
	spec := &objects[0].(*Policy).Spec
	spec.Mutations = nil
	for _, expression := range s.mutations {
		spec.Mutations = append(spec.Mutations, mutationOf(expression))
	}
	if s.reinvoked {
		spec.ReinvocationPolicy = v1.IfNeededReinvocationPolicy
	}
	if s.selected {
		spec.MatchConstraints.ObjectSelector.MatchLabels = map[string]string{"a": "b"}
	}
	if s.broken {
		invalid := &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "a", Operator: "Unknown"}}}
		objects[1].(*PolicyBinding).Spec.MatchResources = &v1.MatchResources{NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: invalid}
	}
	for i := range s.bindings {
		binding := objects[1].(*PolicyBinding).DeepCopy()
		binding.Name += fmt.Sprint("-", i)
		objects = append(objects, binding)
	}
	return objects
}

func mutationOf(expression string) v1.Mutation {
	if strings.HasPrefix(expression, "Object{") {
		return v1.Mutation{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{Expression: expression}}
	}
	return v1.Mutation{PatchType: v1.PatchTypeJSONPatch, JSONPatch: &v1.JSONPatch{Expression: expression}}
}

// sequenceRunner decides requests by any sequence of the policies that its plugin has.
type sequenceRunner struct {
	plugin     *Plugin
	hooks      map[string]PolicyHook
	interfaces admission.ObjectInterfaces
}

func newSequenceRunner(t *testing.T, mode string, objects []runtime.Object) *sequenceRunner {
	t.Setenv(plainmode.Variable, mode)
	r := &sequenceRunner{plugin: start(t, objects...).celgate, hooks: map[string]PolicyHook{}}
	for _, hook := range r.plugin.dispatcher.publisher.Load().Hooks {
		r.hooks[hook.Policy.Name] = hook
	}
	interfaces := *objectInterfaces.(*admission.RuntimeObjectInterfaces)
	interfaces.ObjectDefaulter = smallPod(t).interfaces.GetObjectDefaulter()
	r.interfaces = &interfaces
	for apierrors.IsServiceUnavailable(r.plugin.Admit(t.Context(), create(pod(), "Pod", "pods"), r.interfaces)) {
		time.Sleep(10 * time.Millisecond) // until the plugin has the schemas
	}
	return r
}

// sequenceResult is a Pod after admission. end has the error, or the number of passes.
type sequenceResult struct {
	pod *corev1.Pod
	end string
}

// admitAll also returns the number of events that each of upstream's metrics of admission has seen.
func (r *sequenceRunner) admitAll(t *testing.T, sequences [][]string) (results []sequenceResult, counts map[string]float64) {
	counts = map[string]float64{}
	add := func(sign float64) {
		families, err := legacyregistry.DefaultGatherer.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, family := range families {
			for _, series := range family.Metric {
				if strings.Contains(family.GetName(), "admission") {
					observations := series.Histogram.GetSampleCount() + series.Summary.GetSampleCount()
					counts[family.GetName()] += sign * (series.Counter.GetValue() + float64(observations))
				}
			}
		}
	}
	add(-1)
	for _, sequence := range sequences {
		results = append(results, r.admit(t, sequence))
	}
	add(1)
	return results, counts
}

// admit runs a request as a server does: a second pass follows if the first asks for it. It uses the policies of each pass in turn.
func (r *sequenceRunner) admit(t *testing.T, passes ...[]string) sequenceResult {
	object := &corev1.Pod{TypeMeta: pod().TypeMeta, Spec: corev1.PodSpec{Hostname: "h", Containers: []corev1.Container{{Name: "a"}}}}
	a := create(object, "Pod", "pods")
	var hooks []PolicyHook
	for pass := range 2 {
		if pass < len(passes) {
			hooks = nil
			for _, name := range passes[pass] {
				hooks = append(hooks, r.hooks[name])
			}
		}
		if err := r.plugin.dispatcher.Dispatch(t.Context(), a, r.interfaces, hooks); err != nil {
			return sequenceResult{object, fmt.Sprintf("pass %d: %v", pass, err.(*apierrors.StatusError).ErrStatus.String())}
		}
		if !a.GetReinvocationContext().ShouldReinvoke() {
			return sequenceResult{object, "one pass"}
		}
		a.GetReinvocationContext().SetIsReinvoke()
		if pass == 0 { // as another plugin might
			object.Spec.NodeName, object.Spec.RestartPolicy = "node", ""
		}
	}
	return sequenceResult{object, "two passes"}
}

// The normal mode evaluates ahead, stops, rewinds, and omits mutations in the second pass. None of that changes the result of any
// sequence of three small policies.
func TestSmallSequencesAsInPlainMode(t *testing.T) {
	const length = 3
	var objects []runtime.Object
	sequences := [][]string{nil}
	for position := range length {
		var longer [][]string
		for _, small := range smallPolicies {
			objects = append(objects, small.objects(position)...)
			for _, sequence := range sequences {
				longer = append(longer, append(slices.Clone(sequence), fmt.Sprint(small.name, "-", position)))
			}
		}
		sequences = longer
	}
	got, gotCounts := newSequenceRunner(t, plainmode.Normal, objects).admitAll(t, sequences)
	want, wantCounts := newSequenceRunner(t, plainmode.Plain, objects).admitAll(t, sequences)
	for i, sequence := range sequences {
		if diff := objecttest.Diff(got[i].pod, want[i].pod); diff != "" || got[i].end != want[i].end {
			t.Fatalf("%s: %s\nnormal mode: %s\nplain mode:  %s", sequence, diff, got[i].end, want[i].end)
		}
		if strings.Contains(got[i].end, "internal error") {
			t.Fatalf("%s: %s", sequence, got[i].end)
		}
	}
	if !maps.Equal(gotCounts, wantCounts) || wantCounts["apiserver_admission_match_condition_evaluation_seconds"] == 0 {
		t.Errorf("metrics in normal mode: %v\nin plain mode: %v", gotCounts, wantCounts)
	}
}

// A policy that is created or deleted between the passes has the same effect in both modes.
func TestChangesBetweenPassesAsInPlainMode(t *testing.T) {
	var objects []runtime.Object
	for _, small := range smallPolicies {
		objects = slices.Concat(objects, small.objects(0), small.objects(1))
	}
	normal := newSequenceRunner(t, plainmode.Normal, objects)
	plain := newSequenceRunner(t, plainmode.Plain, objects)
	for _, first := range smallPolicies {
		for _, second := range smallPolicies {
			a, b := first.name+"-0", second.name+"-1"
			for _, passes := range [][][]string{{{a}, {a, b}}, {{a}, {b, a}}, {{a, b}, {b}}} {
				got, want := normal.admit(t, passes...), plain.admit(t, passes...)
				if diff := objecttest.Diff(got.pod, want.pod); diff != "" || got.end != want.end {
					t.Fatalf("%s: %s\nnormal mode: %s\nplain mode:  %s", passes, diff, got.end, want.end)
				}
			}
		}
	}
}

// Upstream remembers which policies to reinvoke by name, and not their reinvocationPolicy.
func TestPolicyThatChangesToNeverIsStillReinvoked(t *testing.T) {
	before := smallPolicy{name: "changes", mutations: []string{appending("'a'")}, reinvoked: true}
	after := smallPolicy{name: "changes", mutations: []string{appending("'b'")}}
	r := newSequenceRunner(t, plainmode.Normal, before.objects(0))
	r.hooks["after"] = newSequenceRunner(t, plainmode.Normal, after.objects(0)).hooks["changes-0"]
	if got := r.admit(t, []string{"changes-0"}, []string{"after"}); got.pod.Spec.Hostname != "hab" {
		t.Errorf("the hostname is %q after %s", got.pod.Spec.Hostname, got.end)
	}
}

// Policies that each read the change of the one before are evaluated once, and not at all in the second pass.
func TestChainOfChangesIsEvaluatedOnce(t *testing.T) {
	const length = 20
	var objects []runtime.Object
	var names []string
	for position := range length {
		small := smallPolicy{name: "chain", mutations: []string{appending("'a'")}}
		if position == 0 {
			small.condition = "request.name == 'a'" // which the second pass evaluates
		}
		objects, names = append(objects, small.objects(position)...), append(names, fmt.Sprint("chain-", position))
	}
	r := newSequenceRunner(t, plainmode.Normal, objects)
	before := cabi.ReadTotals().Evaluations
	got := r.admit(t, names)
	if evaluations := cabi.ReadTotals().Evaluations - before; len(got.pod.Spec.Hostname) != length+1 || evaluations != length+1 {
		t.Errorf("%d evaluations give the hostname %q after %s", evaluations, got.pod.Spec.Hostname, got.end)
	}
}
