package mutations

import (
	"fmt"
	"maps"
	"math/rand"
	"reflect"
	"regexp"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	"k8s.io/apimachinery/pkg/runtime"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuretesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/api/legacyscheme"

	"github.com/celgate/celgate/go/internal/mutation/jsonpatch"
	"github.com/celgate/celgate/go/internal/mutation/poddefaults"
	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

// Each part of a random Pod is set in another one that has its defaults. If package poddefaults accepts the change, defaults and
// round trips must leave the result as it is.
func TestDefaultsOfPodsIgnoreTheListedFields(t *testing.T) {
	for _, alpha := range []bool{false, true} {
		t.Run(fmt.Sprint("alpha=", alpha), func(t *testing.T) {
			if alpha {
				featuretesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, "AllBeta", true)
				featuretesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, "AllAlpha", true)
			}
			source := rand.NewSource(int64(*seed))
			checked := map[string]bool{}
			settled := 0
			for attempts := 0; settled < 25; attempts++ {
				if attempts == 1000 {
					t.Fatalf("only %d random Pods survive round trips", settled)
				}
				pod := randomPod(source)
				if !settle(pod) {
					continue
				}
				settled++
				content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(randomPod(source))
				if err != nil {
					t.Fatal(err)
				}
				for _, operation := range operationsOf("", content) {
					if checkIgnored(t, pod, operation) {
						checked[listIndex.ReplaceAllString(operation.Path, "/0")] = true
					}
				}
			}
			for _, path := range []string{"/metadata/labels", "/spec/dnsPolicy", "/spec/securityContext/runAsNonRoot", "/spec/containers/0/env/0"} {
				if !checked[path] {
					t.Errorf("no change of %s was checked", path)
				}
			}
		})
	}
}

var listIndex = regexp.MustCompile(`/\d+`)

func randomPod(source rand.Source) *corev1.Pod {
	filler := fuzzer.FuzzerFor(metafuzzer.Funcs, source, legacyscheme.Codecs).NilChance(0).NumElements(1, 1)
	pod := &corev1.Pod{}
	filler.Fill(&pod.Labels)
	filler.Fill(&pod.Annotations)
	filler.Fill(&pod.Spec)
	clearSome(source, reflect.ValueOf(&pod.Spec))
	return pod
}

// clearSome clears a quarter of the fields at each level, because defaults act on fields that are not set.
func clearSome(source rand.Source, v reflect.Value) {
	switch v = reflect.Indirect(v); {
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			clearSome(source, v.Index(i))
		}
	case v.Kind() == reflect.Struct && !roundtrip.HasOwnJSON(v.Type()):
		for _, field := range v.Fields() {
			if source.Int63()%4 == 0 {
				field.SetZero()
			} else {
				clearSome(source, field)
			}
		}
	}
}

// settle applies defaults and round trips, and reports whether they have nothing more to do.
func settle(pod *corev1.Pod) bool {
	for range 2 {
		if !roundtrip.JSON.Apply(pod) {
			return false
		}
		legacyscheme.Scheme.Default(pod)
	}
	return isSettled(pod)
}

func isSettled(pod runtime.Object) bool {
	defaulted := pod.DeepCopyObject()
	legacyscheme.Scheme.Default(defaulted)
	return reflect.DeepEqual(defaulted, pod) && roundtrip.JSON.IsNoOp(pod) && roundtrip.Structured.IsNoOp(pod)
}

// operationsOf returns operations that set a value and each of its parts, also to empty values and with single members.
func operationsOf(path string, value any) (all []jsonpatch.Operation) {
	values := []any{value, nil}
	switch value := value.(type) {
	case string:
		values = append(values, "")
	case []any:
		values = append(values, []any{})
		for i, element := range value {
			all = append(all, operationsOf(fmt.Sprint(path, "/", i), element)...)
		}
	case map[string]any:
		values = append(values, map[string]any{})
		for _, name := range slices.Sorted(maps.Keys(value)) {
			values = append(values, map[string]any{name: value[name]})
			all = append(all, operationsOf(path+"/"+name, value[name])...)
		}
	}
	for _, value := range values {
		all = append(all, jsonpatch.Operation{Op: "add", Path: path, Value: value, HasValue: true})
	}
	return append(all, jsonpatch.Operation{Op: "remove", Path: path})
}

// checkIgnored reports whether the operation changes the Pod, and is one after which the plugin skips defaults.
func checkIgnored(t *testing.T, pod *corev1.Pod, operation jsonpatch.Operation) bool {
	if !poddefaults.IgnoreOperation(operation) {
		return false
	}
	patch := jsonpatch.Compile(pod, []jsonpatch.Operation{operation})
	if patch == nil {
		return false
	}
	changed, outcome := patch.Apply(pod)
	if outcome != jsonpatch.Changed || poddefaults.HasNewContainer(changed.(*corev1.Pod)) {
		return false
	}
	if !isSettled(changed) {
		t.Fatalf("defaults or a round trip change a Pod after %+v; remove the field from package poddefaults", operation)
	}
	return true
}
