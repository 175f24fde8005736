package verifying

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	celmetrics "k8s.io/apiserver/pkg/admission/plugin/policy/validating/metrics"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/apiserver/pkg/warning"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/internal/answer"
)

// testCluster gives policies that deny, warn and audit, and one whose expression has an error.
func testCluster() (objects []runtime.Object) {
	for i, policy := range []struct {
		expression string
		actions    []v1.ValidationAction
	}{
		{"object.metadata.name != 'denied'", []v1.ValidationAction{v1.Deny}},
		{"object.metadata.name != 'denied' && object.metadata.name != 'twice'", []v1.ValidationAction{v1.Deny, v1.Audit}},
		{"object.metadata.name != 'warned'", []v1.ValidationAction{v1.Warn, v1.Audit}},
		{"object.metadata.labels.nothing == 'x'", []v1.ValidationAction{v1.Warn}},
	} {
		objects = append(objects, bound(string(rune('a'+i)), v1.ValidatingAdmissionPolicySpec{
			Validations:      []v1.Validation{{Expression: policy.expression, MessageExpression: "'secret ' + string(object.metadata.name)"}},
			AuditAnnotations: []v1.AuditAnnotation{{Key: "name", ValueExpression: "string(object.metadata.name)"}},
		}, policy.actions...)...)
	}
	return objects
}

// bound returns a policy for all requests, and its binding.
func bound(name string, spec v1.ValidatingAdmissionPolicySpec, actions ...v1.ValidationAction) []runtime.Object {
	all := []string{"*"}
	spec.MatchConstraints = &v1.MatchResources{NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{},
		ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
			Operations: []v1.OperationType{v1.OperationAll}, Rule: v1.Rule{APIGroups: all, APIVersions: all, Resources: all},
		}}}}
	metadata := metav1.ObjectMeta{Name: name, ResourceVersion: name}
	return []runtime.Object{
		&v1.ValidatingAdmissionPolicy{ObjectMeta: metadata, Spec: spec},
		&v1.ValidatingAdmissionPolicyBinding{ObjectMeta: metadata, Spec: v1.ValidatingAdmissionPolicyBindingSpec{PolicyName: name, ValidationActions: actions}},
	}
}

func namespace() runtime.Object {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "ns", ResourceVersion: "1"}}
}

// initialize gives a plugin a cluster with objects, until the test ends.
func initialize(t *testing.T, plugin admission.Interface, objects ...runtime.Object) *fake.Clientset {
	t.Helper()
	client := fake.NewClientset(objects...)
	mapper := meta.NewDefaultRESTMapper(nil)
	mapper.Add(corev1.SchemeGroupVersion.WithKind("ConfigMap"), meta.RESTScopeNamespace)
	factory := informers.NewSharedInformerFactory(client, 0)
	initializer.New(withSchemas{client}, dynamicfake.NewSimpleDynamicClient(scheme.Scheme), factory, authorizerfactory.NewAlwaysAllowAuthorizer(),
		utilfeature.DefaultFeatureGate, nil, t.Context().Done(), mapper).Initialize(plugin)
	if err := admission.ValidateInitialization(plugin); err != nil {
		t.Fatal(err)
	}
	factory.Start(t.Context().Done())
	return client
}

func start(t *testing.T) *Plugin {
	t.Helper()
	return startWith(t, testCluster()...)
}

// startWith starts the plugin with policies and bindings, and waits until celgate knows them. Upstream's engine waits by itself.
func startWith(t *testing.T, objects ...runtime.Object) *Plugin {
	t.Helper()
	plugin, err := NewPlugin(nil)
	if err != nil {
		t.Fatal(err)
	}
	initialize(t, plugin, append(objects, namespace())...)
	validations.requests.Reset()
	for isNotReady(plugin.celgate.Validate(t.Context(), attributes("first"), objectInterfaces)) {
		time.Sleep(10 * time.Millisecond)
	}
	return plugin
}

func attributes(name string) admission.Attributes {
	pod := &corev1.Pod{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}, ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "ns"}}
	return admission.NewAttributesRecord(pod, nil, pod.GroupVersionKind(), "ns", name, corev1.SchemeGroupVersion.WithResource("pods"), "",
		admission.Create, &metav1.CreateOptions{}, false, nil)
}

// settled waits until all comparisons have been made, and gives their number with that result.
func settled(t *testing.T, plugin *Plugin, r result) int {
	t.Helper()
	plugin.Wait()
	return counted(t, "celgate_verify_requests_total", r)
}

// counted is the value of a metric for a value of its only label.
func counted[Label ~string](t *testing.T, metric string, label Label) int {
	t.Helper()
	families, err := legacyregistry.DefaultGatherer.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range families {
		for _, value := range family.GetMetric() {
			if family.GetName() == metric && value.GetLabel()[0].GetValue() == string(label) {
				return int(value.GetCounter().GetValue())
			}
		}
	}
	return 0
}

// The client gets upstream's answer, and both engines' answers are the same.
func TestSame(t *testing.T) {
	plugin := start(t)
	celmetrics.Metrics.Reset()
	names := []string{"allowed", "denied", "twice", "warned"}
	for _, name := range names {
		warnings := &answer.Warnings{}
		err := plugin.Validate(warning.WithWarningRecorder(context.Background(), warnings), attributes(name), objectInterfaces)
		if denied := name == "denied" || name == "twice"; denied != (err != nil) {
			t.Errorf("%s: %v", name, err)
		}
		if len(warnings.Texts()) == 0 {
			t.Errorf("%s: no warning reached the client", name)
		}
	}
	if n := settled(t, plugin, same); n != len(names) {
		t.Errorf("%d of %d are the same; different %d, not ready %d", n, len(names), settled(t, plugin, different), settled(t, plugin, notReady))
	}
}

// A difference is counted; a panic and an endless evaluation are, too, and the request does not notice.
func TestNotSame(t *testing.T) {
	plugin := start(t)
	validate := func(name string) error {
		return plugin.Validate(context.Background(), attributes(name), objectInterfaces)
	}
	for _, test := range []struct {
		name   string
		decide func(context.Context, admission.Attributes, admission.ObjectInterfaces) error
		want   result
	}{
		{"denied", func(context.Context, admission.Attributes, admission.ObjectInterfaces) error { return nil }, different},
		{"allowed", func(context.Context, admission.Attributes, admission.ObjectInterfaces) error { return errors.New("no") }, different},
		{"warned", func(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
			return a.AddAnnotation("a/name", "other")
		}, different},
		{"allowed", func(context.Context, admission.Attributes, admission.ObjectInterfaces) error { panic("no") }, failed},
		{"allowed", func(context.Context, admission.Attributes, admission.ObjectInterfaces) error {
			return admission.NewForbidden(attributes("x"), errors.New("not yet ready to handle request"))
		}, notReady},
	} {
		before := settled(t, plugin, test.want)
		plugin.decide = test.decide
		if err := validate(test.name); (err != nil) != (test.name == "denied") {
			t.Errorf("%s: %v", test.name, err)
		}
		if n := settled(t, plugin, test.want); n != before+1 {
			t.Errorf("%s: %s was counted %d times", test.name, test.want, n-before)
		}
	}
}

// As many comparisons as there are places run at once; requests beyond them are not held up.
func TestSkipped(t *testing.T) {
	plugin := start(t)
	release := make(chan struct{})
	plugin.decide = func(context.Context, admission.Attributes, admission.ObjectInterfaces) error {
		<-release
		return nil
	}
	for range cap(plugin.free) + 3 {
		if err := plugin.Validate(context.Background(), attributes("allowed"), objectInterfaces); err != nil {
			t.Fatal(err)
		}
	}
	close(release)
	if n := settled(t, plugin, skipped); n != 3 {
		t.Errorf("%d were skipped", n)
	}
}

// A request whose client has gone says nothing: upstream may have been interrupted anywhere.
func TestEndedRequestsAreSkipped(t *testing.T) {
	plugin := start(t)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if err := plugin.Validate(ctx, attributes("allowed"), objectInterfaces); err != nil {
		t.Fatal(err)
	}
	if n := settled(t, plugin, skipped); n != 1 {
		t.Errorf("%d were skipped", n)
	}
}

// Nothing that an expression or a user wrote is in what a difference is logged with.
func TestVerdictHasNoContent(t *testing.T) {
	plugin := start(t)
	o := &observed{Attributes: attributes("denied"), warnings: &answer.Warnings{}}
	o.err = plugin.Plugin.Validate(context.Background(), o, objectInterfaces)
	if got := o.verdict(); got != `422 Invalid by policy "a", binding "a"` && got != `422 Invalid by policy "b", binding "b"` {
		t.Error(got)
	}
}

// Orders that come from Go's maps are no difference; other values are.
func TestOrders(t *testing.T) {
	answered := func(err error, warnings []string, annotations map[string]string) *observed {
		recorded := &answer.Warnings{}
		for _, text := range warnings {
			recorded.AddWarning("", text)
		}
		return &observed{err: err, warnings: recorded, annotations: annotations}
	}
	one, other := errors.New("one"), errors.New("other")
	ours := answered(one, []string{"a", "b"}, map[string]string{"p/k": "x, y", validating.FailuresKey: `[{"m":1},{"m":2}]`})
	ours.denials = []error{one, other}
	for _, test := range []struct {
		theirs *observed
		want   string
	}{
		{answered(other, []string{"b", "a"}, map[string]string{"p/k": "y, x", validating.FailuresKey: `[{"m":2},{"m":1}]`}), ""},
		{answered(errors.New("third"), []string{"b", "a"}, ours.annotations), "error"},
		{answered(nil, []string{"b", "a"}, ours.annotations), "verdict"},
		{answered(one, []string{"b", "a", "a"}, ours.annotations), "warnings"},
		{answered(one, []string{"b", "a"}, map[string]string{"p/k": "x, y, z", validating.FailuresKey: ours.annotations[validating.FailuresKey]}), "annotations"},
		{answered(one, []string{"b", "a"}, map[string]string{"p/k": "x, y", validating.FailuresKey: `[{"m":2},{"m":3}]`}), "annotations"},
		{answered(one, []string{"b", "a"}, map[string]string{"p/k": "x, y"}), "annotations"},
	} {
		if got := strings.Join(answer.Parts(differencesOf(test.theirs, ours)), ""); got != test.want {
			t.Errorf("%q instead of %q", got, test.want)
		}
	}
}
