package harness

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/internal/serverversion"
)

// These tests need changes between requests and the plugins' own sources, which look for changes once a second.

// A plugin may take changeTime to see a change. What has not happened within neverTime counts as never.
const (
	changeTime = 2 * time.Minute
	neverTime  = 3 * time.Second
)

// startBoth starts both plugins in copies of a cluster.
func startBoth(t *testing.T, newSpec func() *ClusterSpec) map[string]*Cluster {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	theirs, err := upstream.NewPlugin(nil)
	if err != nil {
		t.Fatal(err)
	}
	ours, err := validating.NewPlugin(nil)
	if err != nil {
		t.Fatal(err)
	}
	clusters := map[string]*Cluster{}
	for name, plugin := range map[string]Plugin{"upstream": theirs, "celgate": ours} {
		spec := newSpec()
		spec.Default()
		if clusters[name], err = Start(ctx, plugin, spec); err != nil {
			t.Fatal(err)
		}
	}
	return clusters
}

func within(limit time.Duration, condition func() bool) bool {
	for deadline := time.Now().Add(limit); ; time.Sleep(50 * time.Millisecond) {
		if condition() {
			return true
		}
		if time.Now().After(deadline) {
			return false
		}
	}
}

func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	if !within(changeTime, condition) {
		t.Fatalf("this never happens: %s", what)
	}
}

// podsCluster returns a cluster with a policy for pods and one binding.
func podsCluster(paramKind *v1.ParamKind, ref *v1.ParamRef, expressions ...string) *ClusterSpec {
	policy := &v1.ValidatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: "p", ResourceVersion: "1"}}
	policy.Spec.ParamKind = paramKind
	policy.Spec.MatchConstraints = &v1.MatchResources{ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
		Operations: []v1.OperationType{v1.OperationAll},
		Rule:       v1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"}},
	}}}}
	for _, expression := range expressions {
		policy.Spec.Validations = append(policy.Spec.Validations, v1.Validation{Expression: expression})
	}
	binding := &v1.ValidatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: "b", ResourceVersion: "1"}}
	binding.Spec = v1.ValidatingAdmissionPolicyBindingSpec{PolicyName: "p", ParamRef: ref, ValidationActions: []v1.ValidationAction{v1.Deny}}
	return &ClusterSpec{
		Policies:   []*v1.ValidatingAdmissionPolicy{policy},
		Bindings:   []*v1.ValidatingAdmissionPolicyBinding{binding},
		Namespaces: []*corev1.Namespace{{ObjectMeta: metav1.ObjectMeta{Name: "ns"}}},
	}
}

func podNamed(name string) *Request {
	request, err := Create(&corev1.Pod{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}, ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "ns"}})
	if err != nil {
		panic(err)
	}
	return request
}

func (c *Cluster) allows(name string) bool {
	return c.Do(context.Background(), podNamed(name)).Status == ""
}

func configMap(version, name string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "param", Namespace: "ns", ResourceVersion: version}, Data: map[string]string{"name": name}}
}

// kubernetes#130887: celgate sees changes of built-in params even if the last binding was deleted and created again.
// Kubernetes 1.37 stops their informer forever.
func TestBuiltinParamsStayFreshWhenBindingsComeBack(t *testing.T) {
	t.Parallel()
	clusters := startBoth(t, func() *ClusterSpec {
		spec := podsCluster(&v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"}, &v1.ParamRef{Name: "param"}, "object.metadata.name == params.data.name")
		spec.Params = []runtime.Object{configMap("1", "one")}
		return spec
	})
	ctx := t.Context()
	for name, cluster := range clusters {
		bindings := cluster.Client.AdmissionregistrationV1().ValidatingAdmissionPolicyBindings()
		eventually(t, name+" applies the param", func() bool { return cluster.allows("one") && !cluster.allows("two") })
		binding, err := bindings.Get(ctx, "b", metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if err := bindings.Delete(ctx, "b", metav1.DeleteOptions{}); err != nil {
			t.Fatal(err)
		}
		eventually(t, name+" no longer applies the policy", func() bool { return cluster.allows("two") })
		binding.ResourceVersion = "7"
		if _, err := bindings.Create(ctx, binding, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
		eventually(t, name+" applies the policy again", func() bool { return !cluster.allows("two") })
		if _, err := cluster.Client.CoreV1().ConfigMaps("ns").Update(ctx, configMap("2", "two"), metav1.UpdateOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	fresh := func(cluster *Cluster) func() bool {
		return func() bool { return cluster.allows("two") && !cluster.allows("one") }
	}
	eventually(t, "celgate applies the changed param", fresh(clusters["celgate"]))
	if serverversion.Minor >= 38 {
		eventually(t, "upstream applies the changed param", fresh(clusters["upstream"]))
	} else if within(neverTime, fresh(clusters["upstream"])) {
		t.Error("upstream applies the changed param: it no longer differs")
	}
}

// cachedMapper is a RESTMapper that caches discovery: it knows the kinds that were served at its last reset.
type cachedMapper struct {
	meta.RESTMapper
	lock   sync.Mutex
	served []CaseKind
}

func (m *cachedMapper) RESTMapping(kind schema.GroupKind, versions ...string) (*meta.RESTMapping, error) {
	m.lock.Lock()
	defer m.lock.Unlock()
	return m.RESTMapper.RESTMapping(kind, versions...)
}

// Reset implements meta.ResettableRESTMapper.
func (m *cachedMapper) Reset() {
	m.lock.Lock()
	defer m.lock.Unlock()
	m.RESTMapper = (&ClusterSpec{Kinds: kindsOf(m.served)}).mapper()
}

func (m *cachedMapper) serve(kinds ...CaseKind) {
	m.lock.Lock()
	defer m.lock.Unlock()
	m.served = kinds
}

func limit(name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "example.com/v1", "kind": "Limit",
		"metadata": map[string]any{"name": "limit", "resourceVersion": "1"}, "spec": map[string]any{"name": name},
	}}
}

// kubernetes#124237: celgate applies a policy as soon as its paramKind is served. Upstream denies requests until
// somebody resets the mapper, which kube-apiserver does every 30 seconds.
func TestParamKindsAreFoundAsSoonAsTheyAreServed(t *testing.T) {
	t.Parallel()
	limits := CaseKind{APIVersion: "example.com/v1", Kind: "Limit"}
	mappers := []*cachedMapper{}
	clusters := startBoth(t, func() *ClusterSpec {
		spec := podsCluster(&v1.ParamKind{APIVersion: "example.com/v1", Kind: "Limit"}, &v1.ParamRef{Name: "limit"}, "object.metadata.name == params.spec.name")
		spec.Kinds = kindsOf([]CaseKind{limits})
		spec.Params = []runtime.Object{limit("one")}
		mapper := &cachedMapper{}
		mapper.Reset()
		mappers = append(mappers, mapper)
		spec.Mapper = mapper
		return spec
	})
	for name, cluster := range clusters {
		eventually(t, name+" denies, as the kind is not known", func() bool {
			return strings.Contains(cluster.Do(t.Context(), podNamed("one")).Status,
				"failed to find resource referenced by paramKind: 'example.com/v1, Kind=Limit'")
		})
	}
	for _, mapper := range mappers {
		mapper.serve(limits)
	}
	applied := func(cluster *Cluster) func() bool {
		return func() bool { return cluster.allows("one") && !cluster.allows("two") }
	}
	eventually(t, "celgate applies the param", applied(clusters["celgate"]))
	if within(neverTime, applied(clusters["upstream"])) {
		t.Error("upstream applies the param: it no longer differs")
	}
}

// kubernetes#141367: celgate reads a named param from the API server while the informer of its kind has not synced.
// Upstream waits a second and denies the request.
func TestNamedParamsAreReadWhileTheirInformerIsCold(t *testing.T) {
	t.Parallel()
	newSpec := func() *ClusterSpec {
		spec := podsCluster(&v1.ParamKind{APIVersion: "example.com/v1", Kind: "Limit"}, &v1.ParamRef{Name: "limit"}, "object.metadata.name == params.spec.name")
		spec.Kinds = kindsOf([]CaseKind{{APIVersion: "example.com/v1", Kind: "Limit"}})
		spec.Params = []runtime.Object{limit("one")}
		return spec
	}
	clusters := startBoth(t, func() *ClusterSpec {
		spec := newSpec()
		spec.Bindings = nil
		return spec
	})
	ctx := t.Context()
	for name, cluster := range clusters {
		cluster.Dynamic.(*dynamicfake.FakeDynamicClient).PrependReactor("list", "limits", func(clienttesting.Action) (bool, runtime.Object, error) {
			return true, nil, errors.New("cold")
		})
		if !cluster.allows("two") {
			t.Fatalf("%s denies without a binding", name)
		}
		spec := newSpec()
		spec.Default()
		if _, err := cluster.Client.AdmissionregistrationV1().ValidatingAdmissionPolicyBindings().Create(ctx,
			spec.Bindings[0], metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
		eventually(t, name+" applies the binding", func() bool { return !cluster.allows("two") })
	}
	if outcome := clusters["celgate"].Do(ctx, podNamed("one")); outcome.Status != "" {
		t.Errorf("celgate: %s", outcome)
	}
	const denial = "failed expression: object.metadata.name == params.spec.name"
	if outcome := clusters["celgate"].Do(ctx, podNamed("two")); !strings.Contains(outcome.Status, denial) {
		t.Errorf("celgate: %s", outcome)
	}
	if outcome := clusters["upstream"].Do(ctx, podNamed("one")); !strings.Contains(outcome.Status, "not yet synced to use for admission") {
		t.Errorf("upstream does not differ: %s", outcome)
	}
}

// If several plugins set an audit annotation, the first one wins.
func TestTheFirstPluginToSetAnAnnotationWins(t *testing.T) {
	t.Parallel()
	clusters := startBoth(t, func() *ClusterSpec {
		spec := podsCluster(nil, nil)
		spec.Policies[0].Spec.AuditAnnotations = []v1.AuditAnnotation{{Key: "k", ValueExpression: "'ours'"}, {Key: "other", ValueExpression: "'ours'"}}
		return spec
	})
	for name, cluster := range clusters {
		attributes := &annotated{Attributes: podNamed("web").attributes(), annotations: map[string]string{}}
		if err := attributes.AddAnnotation("p/k", "first"); err != nil {
			t.Fatal(err)
		}
		if err := cluster.Plugin.Validate(t.Context(), attributes, cluster.Objects); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if got := fmt.Sprint(attributes.annotations); got != "map[p/k:first p/other:ours]" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

// kubernetes#135757, #141404: concurrent requests may share objects and params while policies change. The race
// detector would notice if a plugin wrote to them.
func TestConcurrentRequestsShareObjectsWhilePoliciesChange(t *testing.T) {
	t.Parallel()
	clusters := startBoth(t, func() *ClusterSpec {
		spec := podsCluster(&v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"}, &v1.ParamRef{Name: "param"},
			"variables.limits.memory == '64Mi' && quantity(variables.limits.memory).isLessThan(quantity('1Gi')) && params.data.name == 'one'")
		spec.Policies[0].Spec.Variables = []v1.Variable{{Name: "limits", Expression: "object.spec.containers[0].resources.limits"}}
		spec.Params = []runtime.Object{configMap("1", "one")}
		return spec
	})
	for name, cluster := range clusters {
		shared := podNamed("web")
		shared.Object.(*corev1.Pod).Spec.Containers = []corev1.Container{{Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{
			corev1.ResourceMemory: *resource.NewQuantity(64<<20, resource.BinarySI),
		}}}}
		eventually(t, name+" applies the policy", func() bool { return !cluster.allows("without-containers") })
		ctx, cancel := context.WithTimeout(t.Context(), neverTime)
		var requests sync.WaitGroup
		for range 4 {
			requests.Go(func() {
				for ctx.Err() == nil {
					request := shared
					if name == "upstream" {
						request = shared.Copy()
					}
					if outcome := cluster.Do(context.Background(), request); outcome.Status != "" {
						t.Errorf("%s: %s", name, outcome)
						return
					}
				}
			})
		}
		policies := cluster.Client.AdmissionregistrationV1().ValidatingAdmissionPolicies()
		for version := 2; ctx.Err() == nil; version++ {
			policy, err := policies.Get(context.Background(), "p", metav1.GetOptions{})
			if err != nil {
				t.Fatal(err)
			}
			changed := policy.DeepCopy()
			changed.ResourceVersion = fmt.Sprint(version)
			changed.Spec.Variables = append(changed.Spec.Variables[:1:1], v1.Variable{Name: fmt.Sprint("v", version), Expression: "object.spec.containers"})
			if _, err := policies.Update(context.Background(), changed, metav1.UpdateOptions{}); err != nil {
				t.Fatal(err)
			}
			time.Sleep(20 * time.Millisecond)
		}
		requests.Wait()
		cancel()
	}
}
