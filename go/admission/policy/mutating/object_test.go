package mutating

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/objecttest"
)

// An object can share memory with oldObject or with an informer's cache, and so does its conversion.
func TestSharedMemoryStaysAsItIs(t *testing.T) {
	shallow := runtime.NewScheme()
	shallow.AddKnownTypes(corev1.SchemeGroupVersion, &corev1.Pod{})
	if err := shallow.AddConversionFunc(&corev1.Pod{}, &corev1.Pod{}, func(in, out any, _ conversion.Scope) error {
		*out.(*corev1.Pod) = *in.(*corev1.Pod)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	shared := pod()
	shared.TypeMeta = metav1.TypeMeta{}
	shared.ManagedFields = []metav1.ManagedFieldsEntry{{Time: new(metav1.Unix(1e9, 1)), FieldsV1: metav1.NewFieldsV1(`{"f:b":{},"f:a":{}}`)}}
	before := shared.DeepCopy()
	admit := func(plugin admission.MutationInterface) metav1.ObjectMeta {
		object := *shared
		if err := plugin.Admit(t.Context(), create(&object, "Pod", "pods"), admission.NewObjectInterfacesFromScheme(shallow)); err != nil {
			t.Fatal(err)
		}
		return object.ObjectMeta
	}
	p := start(t, policy("a", fmt.Sprintf(addLabel, "a"))...)
	if ours, theirs := admit(p.celgate), admit(p.upstream); !reflect.DeepEqual(ours, theirs) {
		t.Errorf("celgate: %v\nupstream: %v", ours, theirs)
	}
	if !reflect.DeepEqual(shared, before) {
		t.Errorf("shared memory has changed: %v", shared.ObjectMeta)
	}
}

// Later stages of a server see the Go value, so it must be upstream's after any sequence of patches and defaults.
func TestObjectsAreUpstreamsGoValues(t *testing.T) {
	// Kubernetes' defaults do both: those of ConfigMaps make an empty map, and those of Jobs share one.
	defaults := runtime.NewScheme()
	defaults.AddKnownTypes(corev1.SchemeGroupVersion, &corev1.Pod{})
	defaults.AddTypeDefaultingFunc(&corev1.Pod{}, func(object any) {
		pod := object.(*corev1.Pod)
		if pod.Spec.NodeSelector == nil && pod.Spec.Hostname == "share" {
			pod.Spec.NodeSelector = pod.Labels
		}
		if pod.Annotations == nil {
			pod.Annotations = map[string]string{}
		}
	})
	if err := defaults.AddConversionFunc(&corev1.Pod{}, &corev1.Pod{}, func(in, out any, _ conversion.Scope) error {
		*out.(*corev1.Pod) = *in.(*corev1.Pod)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	const (
		label       = "Object{metadata: Object.metadata{labels: {'a': 'b'}}}"
		patchLabel  = "[JSONPatch{op: 'add', path: '/metadata/labels/c', value: 'd'}]"
		failingTest = "[JSONPatch{op: 'test', path: '/metadata/name', value: 'other'}]"
		removeLabel = "[JSONPatch{op: 'remove', path: '/metadata/labels/app'}]"
		share       = "Object{spec: Object.spec{hostname: 'share'}}"
		quantity    = "Object{spec: Object.spec{overhead: {'cpu': '1000m'}}}"
		copyName    = "Object{spec: Object.spec{hostname: object.spec.subdomain}}"
	)
	for _, expressions := range [][]string{
		{label}, {patchLabel}, {failingTest}, {failingTest, label}, {label, failingTest}, {removeLabel},
		{removeLabel, "[JSONPatch{op: 'test', path: '/metadata/name', value: 'a'}]"}, {removeLabel, "Object{}"},
		{share}, {share, label}, {share, "Object{}"}, {share, failingTest}, {quantity}, {quantity, label}, {quantity, quantity}, {copyName},
	} {
		t.Run(strings.Join(expressions, " "), func(t *testing.T) {
			t.Parallel()
			objects := policy("a", "")
			spec := &objects[0].(*Policy).Spec
			spec.Mutations = nil
			for _, expression := range expressions {
				spec.Mutations = append(spec.Mutations, mutationOf(expression))
			}
			admit := func(plugin admission.MutationInterface) *corev1.Pod {
				object := pod()
				object.CreationTimestamp, object.Spec.Overhead = metav1.Unix(1e9, 5), corev1.ResourceList{}
				object.Spec.SecurityContext = &corev1.PodSecurityContext{SupplementalGroups: []int64{}}
				object.Spec.Containers[0].Resources.Limits["cpu"] = resource.MustParse("2000m")
				if expressions[0] == copyName {
					object.Spec.Subdomain = "\xff"
				}
				if err := plugin.Admit(t.Context(), create(object, "Pod", "pods"), admission.NewObjectInterfacesFromScheme(defaults)); err != nil {
					t.Fatal(err)
				}
				if object.Labels != nil {
					object.Labels["by a later stage"] = "yes"
				}
				return object
			}
			p := start(t, objects...)
			if difference := objecttest.Diff(admit(p.celgate), admit(p.upstream)); difference != "" {
				t.Error(difference)
			}
		})
	}
}

// The first mutation applies defaults. Later ones do so only if they set a field that the defaults depend on.
func TestDefaultsAreAppliedOnlyWhereTheyMatter(t *testing.T) {
	subject := smallPod(t)
	defaulter := &countingDefaulter{ObjectDefaulter: subject.interfaces.GetObjectDefaulter()}
	subject.interfaces.(*admission.RuntimeObjectInterfaces).ObjectDefaulter = defaulter
	subject.object.(*corev1.Pod).ManagedFields = nil
	c := newModeComparison(t, subject)
	for patch, want := range map[string]int{
		`{"metadata":{"labels":{"c":""}}}`:                                      1,
		`{"spec":{"containers":[{"name":"a","imagePullPolicy":"Always"}]}}`:     1,
		`[{"op":"add","path":"/spec/containers/0/env","value":[{"name":"b"}]}]`: 1,
		`{"spec":{"containers":[{"name":"b","imagePullPolicy":"Always"}]}}`:     2,
		`{"spec":{"hostNetwork":true}}`:                                         2,
	} {
		defaulter.count = 0
		if _, errs := c.apply(&c.normal, []string{"{}", patch}); errs != nil || defaulter.count != want {
			t.Errorf("%s: defaults are applied %d times, want %d; errors: %v", patch, defaulter.count, want, errs)
		}
	}
}
