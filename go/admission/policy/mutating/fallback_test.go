package mutating

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/ktesting"

	"github.com/celgate/celgate/go/internal/objecttest"
	"github.com/celgate/celgate/go/internal/serverversion"
	"github.com/celgate/celgate/go/internal/trace"
)

// served returns a Pod as a server passes it to plugins. Its managedFields have a time with nanoseconds, and ports in numeric order.
func served() *corev1.Pod {
	object := pod()
	object.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "A", Value: "1"}, {Name: "B", Value: "2"}}
	object.Spec.Volumes = []corev1.Volume{{Name: "tmp", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
	object.ManagedFields = []metav1.ManagedFieldsEntry{{
		Manager: "m", Time: new(metav1.Unix(1e9, 5)),
		FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:ports":{"k:{\"containerPort\":80}":{},"k:{\"containerPort\":443}":{}}}}`),
	}}
	return object
}

// mutating returns a bound policy with one mutation of either type.
func mutating(name, expression string, conditions ...string) []runtime.Object {
	objects := policy(name, expression, conditions...)
	if strings.Contains(expression, "JSONPatch") {
		objects[0].(*Policy).Spec.Mutations = []v1.Mutation{{PatchType: v1.PatchTypeJSONPatch, JSONPatch: &v1.JSONPatch{Expression: expression}}}
	}
	return objects
}

// fallbackCounts returns the metric of fallbacks by reason.
func fallbackCounts(t *testing.T, policy string) map[string]float64 {
	t.Helper()
	families, err := legacyregistry.DefaultGatherer.Gather()
	if err != nil {
		t.Fatal(err)
	}
	counts := map[string]float64{}
	for _, family := range families {
		for _, metric := range family.Metric {
			if family.GetName() == "celgate_mutation_fallbacks_total" && metric.Label[0].GetValue() == policy {
				counts[metric.Label[1].GetValue()] = metric.Counter.GetValue()
			}
		}
	}
	return counts
}

func TestWhichMutationsFallBack(t *testing.T) {
	const volumes = "Object{spec: Object.spec{volumes: object.spec.volumes + [Object.spec.volumes{name: 'new'}]}}"
	const env = "[JSONPatch{op: 'replace', path: '/spec/containers/0/env', value: object.spec.containers[0].env.filter(e, e.name != 'A')}]"
	type mutation struct {
		name, expression string
		// typed adds a match condition, after which upstream reads the object as a Go value.
		typed, fails bool
		fallback     trace.Fallback
	}
	tests := []mutation{
		{name: "a-change", expression: "[JSONPatch{op: 'add', path: '/metadata/labels/b', value: 'c'}]"},
		{name: "no-change", expression: "[JSONPatch{op: 'add', path: '/metadata/labels/app', value: 'a'}]"},
		{name: "failed-test", expression: "[JSONPatch{op: 'test', path: '/metadata/labels/app', value: 'other'}]"},
		{name: "copy", expression: "[JSONPatch{op: 'copy', from: '/metadata/labels/app', path: '/metadata/labels/name'}]"},
		{name: "move", expression: "[JSONPatch{op: 'move', from: '/spec/containers/0/env/1', path: '/spec/containers/0/env/0'}]"},
		{name: "all-metadata", expression: "[JSONPatch{op: 'add', path: '/metadata', value: object.metadata}]"},
		{name: "elements", expression: env},
		{name: "filter-after-map", expression: "[0, 1].map(i, i > 0 ? JSONPatch{op: 'remove', path: '/spec/volumes'} : null).filter(p, p != null)"},
		{name: "list-plus-element", expression: volumes},
		{name: "map", expression: "Object{metadata: Object.metadata{annotations: object.metadata.labels}}"},
		{name: "typed-map", expression: "Object{metadata: Object.metadata{annotations: object.metadata.labels}}", typed: true},
		{name: "empty-list", expression: "Object{spec: Object.spec{initContainers: [], volumes: []}}"},
		{name: "names-in-strings", expression: "Object{spec: Object.spec{volumes: object.spec.volumes.filter(v, v.name != 'reverse-protobuf')}}"},
		{name: "whole-double", expression: "Object{spec: Object.spec{priority: 2.0}}"},
		{name: "quantity", expression: "Object{spec: Object.spec{overhead: {'cpu': '0.5'}}}"},

		{name: "missing-key", expression: "Object{spec: object.missing}", fails: true},
		{name: "missing-path", expression: "[JSONPatch{op: 'add', path: '/metadata/annotations/a', value: 'b'}]", fails: true},
		{name: "unknown-field", expression: "[JSONPatch{op: 'add', path: '/spec/unknown', value: 'b'}]", fails: true},
		{name: "atomic-list", expression: "Object{spec: Object.spec{tolerations: [Object.spec.tolerations{key: 'spot'}]}}", fails: true},
		{name: "wrong-type", expression: "Object{spec: Object.spec{hostname: 1}}", fails: true},
		{name: "null", expression: "Object{spec: Object.spec{hostname: null}}", fails: true},
		{name: "typed-list-plus-element", expression: volumes, typed: true, fails: true},

		{name: "no-compilation", expression: "nothing", fails: true, fallback: trace.FallbackCompilation},
		{name: "read-struct", expression: "[JSONPatch{op: 'test'}].filter(p, p.op != 'test')", fallback: trace.FallbackStruct},
		{name: "typed-elements", expression: env, typed: true, fails: true, fallback: trace.FallbackValue},
		{name: "printed-struct", expression: "Object{spec: Object.spec{hostname: [object.spec]}}", typed: true, fails: true, fallback: trace.FallbackValue},
		{name: "whole-object", expression: "[JSONPatch{op: 'replace', path: '', value: object}]", fallback: trace.FallbackObject},
	}
	// Kubernetes 1.36 does not convert the lists of libraries, and makes a map of a struct in an optional.
	split := mutation{name: "split", expression: "Object{metadata: Object.metadata{finalizers: 'a/b,c/d'.split(',')}}"}
	optional := mutation{name: "optional-struct", expression: "Object{?spec: has(object.spec) ? optional.of(Object.spec{hostname: 'a'}) : optional.none()}"}
	message := mutation{name: "message", expression: "Object{metadata: Object.metadata{labels: google.protobuf.Struct{fields: {'a': 'b'}}}}"}
	if serverversion.Minor < 37 {
		message.fails, message.fallback = true, trace.FallbackValue
		split.fails, split.fallback, optional.fallback = true, trace.FallbackValue, trace.FallbackStruct
	}
	for _, test := range append(tests, split, optional, message) {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			var conditions []string
			if test.typed {
				if !serverversion.HasTypedValues() {
					t.Skip("this version of Kubernetes reads no object as a Go value")
				}
				conditions = []string{"true"}
			}
			p := start(t, mutating(test.name, test.expression, conditions...)...)
			result := func(plugin admission.MutationInterface) (*corev1.Pod, string) {
				for {
					object := served()
					if err := plugin.Admit(t.Context(), create(object, "Pod", "pods"), objectInterfaces); !apierrors.IsServiceUnavailable(err) {
						return object, addresses.ReplaceAllString(fmt.Sprint(err), "")
					}
					time.Sleep(10 * time.Millisecond) // until the plugin has the schemas
				}
			}
			before := fallbackCounts(t, test.name)[string(test.fallback)]
			ours, ourErr := result(p.celgate)
			theirs, theirErr := result(p.upstream)
			if diff := objecttest.Diff(ours, theirs); diff != "" || ourErr != theirErr || (theirErr != "<nil>") != test.fails {
				t.Errorf("%s\ncelgate:  %s\nupstream: %s", diff, ourErr, theirErr)
			}
			want := map[string]float64{}
			if test.fallback != "" {
				want[string(test.fallback)] = before + 1
			}
			if got := fallbackCounts(t, test.name); !maps.Equal(got, want) {
				t.Errorf("fallbacks: %v, want %v", got, want)
			}
		})
	}
}

// addresses are in errors that print Go values.
var addresses = regexp.MustCompile(`0x[0-9a-f]+`)

func TestOnlyTheFirstFallbackOfAPolicyIsLogged(t *testing.T) {
	p := start(t, policy("logged", "Object{} == Object{} ? Object{} : Object{}")...)
	logger := ktesting.NewLogger(t, ktesting.NewConfig(ktesting.BufferLogs(true)))
	for range 3 {
		admitted(klog.NewContext(t.Context(), logger), t, p.celgate)
	}
	log := logger.GetSink().(ktesting.Underlier).GetBuffer().String()
	if strings.Count(log, `policy="logged" mutation=0 reason="struct"`) != 1 {
		t.Errorf("the log:\n%s", log)
	}
}

func TestUpstreamsEvaluatorRepeatsNoCheck(t *testing.T) {
	const check = "authorizer.path('/').check('get').allowed()"
	p := start(t, policy("a", "Object{} == Object{} ? Object{metadata: Object.metadata{labels: {'may': string("+check+")}}} : Object{}", check)...)
	checks := 0
	p.celgate.dispatcher.evaluator.Authorizer = authorizer.AuthorizerFunc(func(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
		checks++
		return authorizer.DecisionAllow, "", nil
	})
	for want := 1; want <= 2; want++ {
		if got := admitted(t.Context(), t, p.celgate); !strings.Contains(got, `"may":"true"`) || checks != want {
			t.Errorf("%d checks after %d requests, with the result %s", checks, want, got)
		}
	}
}
