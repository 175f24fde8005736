package mutating

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/discovery"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/openapi"
	"k8s.io/client-go/openapi/openapitest"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/component-base/metrics/testutil"

	"github.com/celgate/celgate/go/internal/serverversion"
)

const addLabel = "Object{metadata: Object.metadata{labels: {'%s': 'b'}}}"

// policy is bound, and applies a configuration to the ConfigMaps and Pods that its conditions match.
func policy(name, configuration string, conditions ...string) []runtime.Object {
	p := &v1.MutatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: name, UID: "1", ResourceVersion: "1"}, Spec: v1.MutatingAdmissionPolicySpec{
		MatchConstraints: &v1.MatchResources{NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{},
			ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
				Operations: []v1.OperationType{v1.Create, v1.Update},
				Rule:       v1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"configmaps", "pods"}},
			}}}},
		Mutations:          []v1.Mutation{{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{Expression: configuration}}},
		ReinvocationPolicy: v1.NeverReinvocationPolicy,
	}}
	for i, condition := range conditions {
		p.Spec.MatchConditions = append(p.Spec.MatchConditions, v1.MatchCondition{Name: fmt.Sprint("c", i), Expression: condition})
	}
	binding := &v1.MutatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: "1", ResourceVersion: "1"},
		Spec:       v1.MutatingAdmissionPolicyBindingSpec{PolicyName: name},
	}
	return []runtime.Object{p, binding}
}

// plugins are celgate's plugin and upstream's over the same objects.
type plugins struct {
	celgate  *Plugin
	upstream *upstream.Plugin
	client   *fake.Clientset
}

func start(t testing.TB, objects ...runtime.Object) *plugins {
	t.Helper()
	return startWithStatic(t, nil, objects)
}

func startWithStatic(t testing.TB, static, objects []runtime.Object) *plugins {
	t.Helper()
	objects = append(objects, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "default"}})
	p := &plugins{client: fake.NewClientset(objects...)}
	factory := informers.NewSharedInformerFactory(p.client, 0)
	var err error
	if p.celgate, err = NewPlugin(nil); err != nil {
		t.Fatal(err)
	}
	if p.upstream, err = upstream.NewPlugin(nil); err != nil {
		t.Fatal(err)
	}
	if static != nil {
		p.useManifests(t.TempDir(), static)
	}
	p.celgate.SetEnabled(true)
	p.upstream.SetEnabled(true)
	wants := initializer.New(
		withSchemas{p.client}, dynamicfake.NewSimpleDynamicClient(scheme.Scheme), factory, authorizerfactory.NewAlwaysAllowAuthorizer(),
		utilfeature.DefaultFeatureGate, nil, t.Context().Done(), meta.NewDefaultRESTMapper(nil),
	)
	for _, plugin := range []admission.InitializationValidator{p.celgate, p.upstream} {
		wants.Initialize(plugin.(admission.Interface))
		if err := plugin.ValidateInitialization(); err != nil {
			t.Fatal(err)
		}
	}
	factory.Start(t.Context().Done())
	factory.WaitForCacheSync(t.Context().Done())
	// Each wait ends after ten seconds, in which a busy machine does not compile hundreds of policies.
	for deadline := time.Now().Add(5 * time.Minute); !p.celgate.WaitForReady() || !p.upstream.WaitForReady(); {
		if time.Now().After(deadline) {
			t.Fatal("the plugins do not become ready")
		}
	}
	return p
}

// withSchemas is a client that also has the schemas of the built-in kinds.
type withSchemas struct{ *fake.Clientset }

func (c withSchemas) Discovery() discovery.DiscoveryInterfaces {
	return schemas{c.Clientset.Discovery()}
}

type schemas struct{ discovery.DiscoveryInterfaces }

func (schemas) OpenAPIV3() openapi.Client { return openapitest.NewEmbeddedFileClient() }

var objectInterfaces = admission.NewObjectInterfacesFromScheme(scheme.Scheme)

func create(object runtime.Object, kind, resource string) admission.Attributes {
	return admission.NewAttributesRecord(object, nil, schema.GroupVersionKind{Version: "v1", Kind: kind}, "default", "a",
		schema.GroupVersionResource{Version: "v1", Resource: resource}, "", admission.Create, nil, false, &user.DefaultInfo{Name: "alice"})
}

func update(object, old *corev1.Pod) admission.Attributes {
	return admission.NewAttributesRecord(object, old, object.GroupVersionKind(), "default", "a", corev1.SchemeGroupVersion.WithResource("pods"), "",
		admission.Update, nil, false, &user.DefaultInfo{Name: "alice"})
}

// pod has some of the fields that most have.
func pod() *corev1.Pod {
	object := &corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{Name: "a", Namespace: "default", Labels: map[string]string{"app": "a"}},
	}
	for i := range 2 {
		object.Spec.Containers = append(object.Spec.Containers, corev1.Container{
			Name: fmt.Sprint("c", i), Image: "registry.example.com/app:1", Ports: []corev1.ContainerPort{{ContainerPort: 80, Protocol: corev1.ProtocolTCP}},
			Env: []corev1.EnvVar{{Name: "A", Value: "b"}, {Name: "C", Value: "d"}},
			Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{
				corev1.ResourceMemory: resource.MustParse("64Mi"), corev1.ResourceCPU: resource.MustParse("100m"),
			}},
			VolumeMounts:   []corev1.VolumeMount{{Name: "data", MountPath: "/data"}},
			ReadinessProbe: &corev1.Probe{ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/ready", Port: intstr.FromInt32(80)}}},
		})
	}
	object.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
	return object
}

// admitted is the pod or the error after a plugin has seen it.
func admitted(ctx context.Context, t *testing.T, plugin admission.MutationInterface) string {
	t.Helper()
	return admittedPod(ctx, t, plugin, pod())
}

func admittedPod(ctx context.Context, t *testing.T, plugin admission.MutationInterface, object runtime.Object) string {
	t.Helper()
	if err := plugin.Admit(ctx, create(object, "Pod", "pods"), objectInterfaces); err != nil {
		return err.Error()
	}
	text, err := json.Marshal(object)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestAdmitsAsUpstream has one policy, or several whose order does not matter.
func TestAdmitsAsUpstream(t *testing.T) {
	withParams := policy("params", fmt.Sprintf(addLabel, "a"), "params.data.a == 'b'", "false")
	withParams[0].(*v1.MutatingAdmissionPolicy).Spec.ParamKind = &v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"}
	for name, policies := range map[string][]runtime.Object{
		"no policy":              nil,
		"not bound":              policy("a", fmt.Sprintf(addLabel, "a"))[:1],
		"no condition":           policy("a", fmt.Sprintf(addLabel, "a")),
		"excluded":               policy("a", fmt.Sprintf(addLabel, "a"), "true", "object.metadata.name == 'other'"),
		"one of two is excluded": append(policy("a", fmt.Sprintf(addLabel, "a"), "false"), policy("b", fmt.Sprintf(addLabel, "b"), "true")...),
		"an error":               policy("a", fmt.Sprintf(addLabel, "a"), "object.data.x == 'y'"),
		"an error in a mutation": policy("a", "Object{metadata: Object.metadata{name: object.data.x}}"),
		"does not compile":       policy("a", "nothing"),
		"an atomic list":         policy("a", "Object{spec: Object.spec{tolerations: [Object.spec.tolerations{key: 'a'}]}}"),
		"a container": policy("a", "Object{spec: Object.spec{containers: object.spec.containers.map(c, "+
			"Object.spec.containers{name: c.name, env: [Object.spec.containers.env{name: 'E', value: 'f'}]})}}"),
		"params": withParams,
	} {
		t.Run(name, func(t *testing.T) {
			p := start(t, policies...)
			if ours, theirs := admitted(t.Context(), t, p.celgate), admitted(t.Context(), t, p.upstream); ours != theirs {
				t.Errorf("celgate:\n%s\nupstream:\n%s", ours, theirs)
			}
		})
	}
}

// Upstream's order is random, so this has no oracle. Generated clusters compare such policies with upstream's in celgate's order.
func TestPoliciesSeeEarlierChanges(t *testing.T) {
	const count = "Object{metadata: Object.metadata{labels: {'%s': string(size(object.metadata.labels))}}}"
	twice := policy("b", fmt.Sprintf(count, "b"), "'a' in object.metadata.labels", "!('b' in object.metadata.labels)")
	spec := &twice[0].(*Policy).Spec
	spec.Mutations = append(
		spec.Mutations,
		v1.Mutation{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{Expression: fmt.Sprintf(count, "b2")}},
	)
	p := start(t, slices.Concat(
		policy("a", fmt.Sprintf(count, "a"), "true"),
		twice,
		policy("c", fmt.Sprintf(count, "c"), "!('a' in object.metadata.labels)"),
		policy("d", fmt.Sprintf(count, "d")),
	)...)
	const want = `"labels":{"a":"1","app":"a","b":"2","b2":"3","d":"4"}`
	if got := admitted(t.Context(), t, p.celgate); !strings.Contains(got, want) {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

// Whole structs compare raw JSON by its bytes, and other values by its content. A mutation sorts the keys of managedFields.
func TestRawJSONComparesAsUpstream(t *testing.T) {
	texts := []string{"", "null", "{}", `{"a":{},"b":{}}`, `{"b":{},"a":{}}`, `{"a":{}, "b":{}}`, `{"a":{},"a":{}}`, `{"a":{},"a": {}}`, `"a"`, `"\u0061"`}
	if serverversion.HasTypedValues() {
		texts = append(texts, "{") // docs/reference/differences.md
	}
	with := func(text string) *corev1.Pod {
		object := pod()
		object.ManagedFields = []metav1.ManagedFieldsEntry{{FieldsV1: metav1.NewFieldsV1(text)}}
		return object
	}
	for _, path := range []string{"metadata", "metadata.managedFields", "metadata.managedFields[0].fieldsV1"} {
		p := start(t, policy("a", "nothing", fmt.Sprintf("object.%s == oldObject.%[1]s", path))...)
		for _, text := range texts {
			for _, old := range texts {
				answer := func(plugin admission.MutationInterface) string {
					return fmt.Sprint(plugin.Admit(t.Context(), update(with(text), with(old)), objectInterfaces))
				}
				if ours, theirs := answer(p.celgate), answer(p.upstream); ours != theirs {
					t.Errorf("%s with %s and %s\ncelgate: %s\nupstream: %s", path, text, old, ours, theirs)
				}
			}
		}
	}
}

// BenchmarkAdmit is a Pod with policies that exclude it, add a label, add one if it is missing, or change nothing.
func BenchmarkAdmit(b *testing.B) {
	for name, make := range map[string]func(i int) []runtime.Object{
		"excluded": func(i int) []runtime.Object {
			return policy(fmt.Sprint("p", i), fmt.Sprintf(addLabel, "a"), fmt.Sprintf("object.metadata.name == 'other-%d'", i))
		},
		"label": func(i int) []runtime.Object {
			return policy(fmt.Sprint("p", i), fmt.Sprintf(addLabel, fmt.Sprint("l", i)))
		},
		"missing": func(i int) []runtime.Object {
			return policy(fmt.Sprint("p", i), fmt.Sprintf(addLabel, fmt.Sprint("l", i)), fmt.Sprintf("!('l%d' in object.metadata.labels)", i))
		},
		"unchanged": func(i int) []runtime.Object {
			return policy(fmt.Sprint("p", i), "Object{metadata: Object.metadata{labels: {'app': 'a'}}}")
		},
	} {
		for _, count := range []int{1, 20, 100} {
			var objects []runtime.Object
			for i := range count {
				objects = append(objects, make(i)...)
			}
			p := start(b, objects...)
			for engine, plugin := range map[string]admission.MutationInterface{"celgate": p.celgate, "upstream": p.upstream} {
				b.Run(fmt.Sprintf("%s/%d/%s", name, count, engine), func(b *testing.B) {
					for b.Loop() {
						if err := plugin.Admit(b.Context(), create(pod(), "Pod", "pods"), objectInterfaces); err != nil {
							b.Fatal(err)
						}
					}
				})
			}
		}
	}
}

// TestMutationsAreCounted counts mutations with upstream's metrics, also after a reset.
func TestMutationsAreCounted(t *testing.T) {
	if !checkVectors().Serves(t.Context()) {
		t.Fatal("upstream's metrics are not found")
	}
	p := start(t, append(policy("m1", fmt.Sprintf(addLabel, "a")), policy("m2", fmt.Sprintf(addLabel, "b"))...)...)
	for range 2 {
		legacyregistry.Reset()
		for range 3 {
			admitted(t.Context(), t, p.celgate)
		}
		want := "# HELP apiserver_mutating_admission_policy_check_total [ALPHA] " +
			"Mutation admission policy check total, labeled by policy and further identified by binding.\n" +
			"# TYPE apiserver_mutating_admission_policy_check_total counter\n" +
			"apiserver_mutating_admission_policy_check_total{error_type=\"no_error\",policy=\"m1\",policy_binding=\"m1\"} 3\n" +
			"apiserver_mutating_admission_policy_check_total{error_type=\"no_error\",policy=\"m2\",policy_binding=\"m2\"} 3\n"
		if err := testutil.GatherAndCompare(
			legacyregistry.DefaultGatherer, strings.NewReader(want), "apiserver_mutating_admission_policy_check_total",
		); err != nil {
			t.Error(err)
		}
	}
}
