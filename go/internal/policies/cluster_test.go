package policies

import (
	"fmt"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/authentication/user"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/fakewatch"
	"github.com/celgate/celgate/go/internal/wire"
)

type (
	validatingSnapshot = Snapshot[*v1.ValidatingAdmissionPolicy, *v1.ValidatingAdmissionPolicyBinding]
	validatingPlan     = Plan[*v1.ValidatingAdmissionPolicy, *v1.ValidatingAdmissionPolicyBinding]
	validatingCluster  = cluster[*v1.ValidatingAdmissionPolicy, *v1.ValidatingAdmissionPolicyBinding]
)

var validatingKind = &Kind[*v1.ValidatingAdmissionPolicy, *v1.ValidatingAdmissionPolicyBinding]{
	Name:               "ValidatingAdmissionPolicy",
	NewPolicyAccessor:  upstream.NewValidatingAdmissionPolicyAccessor,
	NewBindingAccessor: upstream.NewValidatingAdmissionPolicyBindingAccessor,
	PolicySpec:         func(policy *v1.ValidatingAdmissionPolicy) any { return &policy.Spec },
	BindingSpec:        func(binding *v1.ValidatingAdmissionPolicyBinding) any { return &binding.Spec },
	Policies: func(factory informers.SharedInformerFactory) (cache.SharedIndexInformer, Lister[*v1.ValidatingAdmissionPolicy]) {
		informer := factory.Admissionregistration().V1().ValidatingAdmissionPolicies()
		return informer.Informer(), informer.Lister()
	},
	Bindings: func(factory informers.SharedInformerFactory) (cache.SharedIndexInformer, Lister[*v1.ValidatingAdmissionPolicyBinding]) {
		informer := factory.Admissionregistration().V1().ValidatingAdmissionPolicyBindings()
		return informer.Informer(), informer.Lister()
	},
}

// limitKind is the custom kind that clusters can serve, as limits or as caps.
var limitKind = schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Limit"}

var objectInterfaces = admission.NewObjectInterfacesFromScheme(scheme.Scheme)

// cluster has the policies of a fake clientset in force. They change only when a test refreshes the source.
type cluster[P, B Object] struct {
	client    *fake.Clientset
	dynamic   *dynamicfake.FakeDynamicClient
	source    *Source[P, B]
	publisher *Publisher[P, B]
	evaluator dispatch.Evaluator
}

func startCluster[P, B Object](t testing.TB, kind *Kind[P, B], mapper meta.RESTMapper, objects ...runtime.Object) *cluster[P, B] {
	t.Helper()
	client := fake.NewClientset(append(objects, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "ns"}})...)
	factory := informers.NewSharedInformerFactory(client, 0)
	c := &cluster[P, B]{client: client, publisher: NewPublisher(kind)}
	c.dynamic = dynamicfake.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(), map[schema.GroupVersionResource]string{
		limitKind.GroupVersion().WithResource("limits"): "LimitList", limitKind.GroupVersion().WithResource("caps"): "LimitList",
	})
	fakewatch.ReplayDeletions(&client.Fake, client.Tracker())
	fakewatch.ReplayDeletions(&c.dynamic.Fake, c.dynamic.Tracker())
	c.source = NewSource(kind, factory, c.dynamic, mapper, c.publisher.Publish)
	c.evaluator.Namespaces = dispatch.Namespaces{Lister: factory.Core().V1().Namespaces().Lister(), Client: client}
	factory.Start(t.Context().Done())
	factory.WaitForCacheSync(t.Context().Done())
	c.source.Refresh(t.Context())
	if c.publisher.Load() == nil {
		t.Fatal("no snapshot is published")
	}
	return c
}

// untilChanged refreshes the source until another snapshot is in force.
func (c *cluster[P, B]) untilChanged(t testing.TB, change func() error) {
	t.Helper()
	before := c.publisher.Load()
	if err := change(); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(2 * time.Minute); c.publisher.Load() == before; c.source.Refresh(t.Context()) {
		if time.Now().After(deadline) {
			t.Fatal("the change has not come")
		}
	}
}

// create is a request to create an object, such as "Pod", in the core API group.
func create(kind string) admission.Attributes {
	object := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: kind}, ObjectMeta: metav1.ObjectMeta{Name: "x", Namespace: "ns"}}
	return admission.NewAttributesRecord(object, nil, schema.GroupVersionKind{Version: "v1", Kind: kind}, "ns", "x",
		schema.GroupVersionResource{Version: "v1", Resource: strings.ToLower(kind) + "s"}, "", admission.Create, nil, false, &user.DefaultInfo{Name: "alice"})
}

// plan returns the plan for a request.
func (c *cluster[P, B]) plan(t testing.TB, a admission.Attributes) *Plan[P, B] {
	t.Helper()
	p, err := c.publisher.Load().Plan(a, objectInterfaces)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// report lists what the core reports about a request: policies with their bindings and messages.
func (c *cluster[P, B]) report(t testing.TB, a admission.Attributes) (entries []string) {
	t.Helper()
	p := c.plan(t, a)
	if p.Empty {
		return nil
	}
	w := NewWork()
	defer w.Reset()
	if err := w.Begin(&p.Plan); err != nil {
		t.Fatal(err)
	}
	request := dispatch.NewRequest(a, objectInterfaces)
	defer request.Release()
	request.Encode(&p.Plan, &c.evaluator.Namespaces, nil)
	p.LoadParams(w)
	report, _, err := c.evaluator.Evaluate(t.Context(), &w.Work, &p.Plan, &request, w)
	if err != nil {
		t.Fatal(err)
	}
	reader := wire.NewReport(report)
	for entry := (wire.Entry{}); reader.Next(&entry); {
		binding := "-"
		if entry.Binding != wire.NoBinding {
			binding = p.Bindings[entry.Binding].GetName()
		}
		entries = append(entries, fmt.Sprintf("%s/%s: %s", p.Policies[entry.Hook].GetName(), binding, entry.Text))
	}
	if err := reader.Err(); err != nil {
		t.Fatal(err)
	}
	return entries
}

// constraints match all requests for a resource of the core API group.
func constraints(resource string) *v1.MatchResources {
	return &v1.MatchResources{
		NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{},
		ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
			Operations: []v1.OperationType{v1.OperationAll},
			Rule:       v1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{resource}},
		}}},
	}
}

// denying is a policy that denies all of a resource, and says so by its name and version.
func denying(resource, name, version string) *v1.ValidatingAdmissionPolicy {
	return &v1.ValidatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: name, ResourceVersion: version}, Spec: v1.ValidatingAdmissionPolicySpec{
		MatchConstraints: constraints(resource),
		Validations:      []v1.Validation{{Expression: "false", Message: name + " " + version}},
	}}
}

// bind returns the only binding of a policy, with the policy's name.
func bind(policy string) *v1.ValidatingAdmissionPolicyBinding {
	return &v1.ValidatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: policy, ResourceVersion: "1"},
		Spec: v1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName: policy, ValidationActions: []v1.ValidationAction{v1.Deny},
		}}
}
