package policies

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/client-go/informers"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"
)

// limitCRD is a CRD of Limits with one object. param is its namespace/name, and has no namespace if the CRD is cluster-scoped.
type limitCRD struct {
	plural, version, param string
}

// changingMapper knows the CRD of now.
type changingMapper struct {
	meta.RESTMapper
	current atomic.Pointer[meta.DefaultRESTMapper]
}

func (m *changingMapper) RESTMapping(kind schema.GroupKind, versions ...string) (*meta.RESTMapping, error) {
	return m.current.Load().RESTMapping(kind, versions...)
}

func (m *changingMapper) serve(crd *limitCRD) {
	mapper := meta.NewDefaultRESTMapper(nil)
	if crd != nil {
		scope := meta.RESTScopeRoot
		if crd.name().Namespace != "" {
			scope = meta.RESTScopeNamespace
		}
		mapper.AddSpecific(crd.resource().GroupVersion().WithKind(limitKind.Kind), crd.resource(), crd.resource(), scope)
	}
	m.current.Store(mapper)
}

func (crd *limitCRD) resource() schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: limitKind.Group, Version: crd.version, Resource: crd.plural}
}

func (crd *limitCRD) name() cache.ObjectName {
	name, _ := cache.ParseObjectName(crd.param)
	return name
}

func (crd *limitCRD) object() *unstructured.Unstructured {
	param := &unstructured.Unstructured{}
	param.SetGroupVersionKind(crd.resource().GroupVersion().WithKind(limitKind.Kind))
	param.SetNamespace(crd.name().Namespace)
	param.SetName(crd.name().Name)
	return param
}

var (
	limitParams = &v1.ParamKind{APIVersion: "example.com/v1", Kind: "Limit"}
	allParams   = &v1.ParamRef{Selector: &metav1.LabelSelector{}, ParameterNotFoundAction: new(v1.AllowAction)}
	// namesItsParam fails with the name of its param.
	namesItsParam = []v1.MatchCondition{{Name: "c", Expression: "params[params.metadata.name] == 1"}}
)

// A param's CRD is deleted or created again. While a policy is bound, it keeps the resource and the scope that it has found first.
// They are resolved again when it gets a binding after having none. Upstream's source runs beside ours.
func TestParamKindsFollowTheirCRDAsUpstream(t *testing.T) {
	t.Cleanup(generic.SetPolicyRefreshIntervalForTests(10 * time.Millisecond))
	const unknown = "failed to find resource referenced by paramKind: 'example.com/v1, Kind=Limit'"
	namespaced, clusterScoped := &limitCRD{"limits", "v1", "ns/old"}, &limitCRD{"limits", "v1", "old"}
	for name, change := range map[string]crdChange{
		"the same":         {namespaced, &limitCRD{"limits", "v1", "ns/new"}, "new", "new"},
		"cluster-scoped":   {namespaced, &limitCRD{"limits", "v1", "new"}, "", "new"},
		"namespaced":       {clusterScoped, &limitCRD{"limits", "v1", "ns/new"}, "new", "new"},
		"other namespace":  {clusterScoped, &limitCRD{"limits", "v1", "other/new"}, "new", ""},
		"other plural":     {namespaced, &limitCRD{"caps", "v1", "ns/new"}, "", "new"},
		"plural and scope": {namespaced, &limitCRD{"caps", "v1", "new"}, "", "new"},
		"other version":    {namespaced, &limitCRD{"limits", "v2", "ns/new"}, "", unknown},
		"gone":             {namespaced, nil, "", unknown},
	} {
		t.Run("validating/"+name, func(t *testing.T) {
			policy, binding := denying("pods", "p", "1"), bind("p")
			policy.Spec.ParamKind = limitParams
			policy.Spec.MatchConditions = namesItsParam
			binding.Spec.ParamRef = allParams
			checkCRDChange(t, validatingKind, policy, binding, change)
		})
		t.Run("mutating/"+name, func(t *testing.T) {
			policy := &v1.MutatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: "p"}, Spec: v1.MutatingAdmissionPolicySpec{
				ParamKind: limitParams, MatchConstraints: constraints("pods"), MatchConditions: namesItsParam,
			}}
			binding := &v1.MutatingAdmissionPolicyBinding{
				ObjectMeta: metav1.ObjectMeta{Name: "p"}, Spec: v1.MutatingAdmissionPolicyBindingSpec{PolicyName: "p", ParamRef: allParams},
			}
			checkCRDChange(t, mutatingKind, policy, binding, change)
		})
	}
}

// crdChange replaces a CRD. after is nil if it is only deleted. bound is the param or the error that a request in the namespace ns
// then gets, and rebound the one after the binding has been deleted and created again.
type crdChange struct {
	before, after  *limitCRD
	bound, rebound string
}

func checkCRDChange[P, B Object](t *testing.T, kind *Kind[P, B], policy P, binding B, change crdChange) {
	mapper := &changingMapper{}
	mapper.serve(change.before)
	c := startCluster(t, kind, mapper, policy, binding)
	theirs := startUpstreamSource(t, kind, c, mapper)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	expect := func(stage string, hooks int, want string) {
		t.Helper()
		eventually(t, func() error {
			c.source.Refresh(t.Context())
			ours, upstream := paramIn(c.report(t, create("Pod"))), upstreamParam(theirs.Hooks())
			if ours != want || upstream != want || len(c.source.Hooks()) != hooks || len(theirs.Hooks()) != hooks {
				return fmt.Errorf("%s: celgate has %q and upstream %q, want %q", stage, ours, upstream, want)
			}
			return nil
		})
	}
	params := c.dynamic.Tracker()
	must(params.Create(change.before.resource(), change.before.object(), change.before.name().Namespace))
	expect("at first", 1, "old")

	must(params.Delete(change.before.resource(), change.before.name().Namespace, change.before.name().Name))
	mapper.serve(change.after)
	if change.after != nil {
		must(params.Create(change.after.resource(), change.after.object(), change.after.name().Namespace))
	}
	expect("while bound", 1, change.bound)

	informer := c.source.Hooks()[0].ParamInformer.Informer()
	bindings := v1.SchemeGroupVersion.WithResource(strings.ToLower(strings.TrimPrefix(fmt.Sprintf("%Ts", binding), "*v1.")))
	must(c.client.Tracker().Delete(bindings, "", binding.GetName()))
	expect("while unbound", 0, "")
	eventually(t, func() error {
		if !informer.IsStopped() {
			return errors.New("the informer runs without a bound policy")
		}
		return nil
	})

	must(c.client.Tracker().Create(bindings, binding, ""))
	expect("when bound again", 1, change.rebound)
}

func startUpstreamSource[P, B Object](t *testing.T, kind *Kind[P, B], c *cluster[P, B], mapper meta.RESTMapper) generic.Source[Hook[P, B]] {
	factory := informers.NewSharedInformerFactory(c.client, 0)
	policies, _ := kind.Policies(factory)
	bindings, _ := kind.Bindings(factory)
	compile := func(P) *Evaluator { return nil }
	source := generic.NewPolicySource(policies, bindings, kind.NewPolicyAccessor, kind.NewBindingAccessor, compile, factory, c.dynamic, mapper)
	factory.Start(t.Context().Done())
	go source.Run(t.Context())
	return source
}

// paramIn returns the param that namesItsParam has named in a report, or else the cause of its last entry.
func paramIn(report []string) string {
	if len(report) == 0 {
		return ""
	}
	last := report[len(report)-1]
	for _, prefix := range []string{"no such key: ", "failed to configure policy: ", "failed to configure binding: "} {
		if _, rest, found := strings.Cut(last, prefix); found {
			return rest
		}
	}
	return last
}

// upstreamParam returns the names of the params that a selector finds for the namespace ns, or the configuration error.
func upstreamParam[P, B Object](hooks []Hook[P, B]) string {
	if len(hooks) == 0 {
		return ""
	}
	hook := hooks[0]
	if hook.ConfigurationError != nil {
		return hook.ConfigurationError.Error()
	}
	var lister cache.GenericNamespaceLister = hook.ParamInformer.Lister()
	if hook.ParamScope.Name() == meta.RESTScopeNameNamespace {
		lister = hook.ParamInformer.Lister().ByNamespace("ns")
	}
	everything, _ := metav1.LabelSelectorAsSelector(allParams.Selector)
	params, _ := lister.List(everything)
	var names []string
	for _, param := range params {
		names = append(names, param.(metav1.Object).GetName())
	}
	return strings.Join(names, " ")
}

// A named param is read from the API server while its informer has not synced, but not for ever: a resource that cannot be listed
// is then a configuration error, as upstream, and not a missing param.
func TestInformersThatNeverSyncAreAnError(t *testing.T) {
	crd := &limitCRD{"limits", "v1", "ns/param"}
	mapper := &changingMapper{}
	mapper.serve(crd)
	policy, binding := denying("pods", "p", "1"), bind("p")
	policy.Spec.ParamKind = limitParams
	binding.Spec.ParamRef = &v1.ParamRef{Name: "param", ParameterNotFoundAction: new(v1.AllowAction)}
	c := startCluster(t, validatingKind, mapper, policy)
	c.dynamic.PrependReactor("list", "limits", func(clienttesting.Action) (bool, runtime.Object, error) {
		return true, nil, errors.New("cannot list")
	})
	c.untilChanged(t, func() error { return c.client.Tracker().Add(binding) })
	set := c.source.Hooks()[0].ParamInformer.(*paramSet)
	reads := func() int {
		return len(slices.DeleteFunc(c.dynamic.Actions(), func(action clienttesting.Action) bool { return action.GetVerb() != "get" }))
	}

	set.started = time.Now().Add(time.Hour) // however slow the machine is
	if got := c.report(t, create("Pod")); len(got) != 0 || reads() != 1 {
		t.Errorf("at first, %d reads and the report %q", reads(), got)
	}
	set.started = time.Now().Add(-firstSyncTime)
	want := "paramKind kind `&ParamKind{APIVersion:example.com/v1,Kind:Limit,}` not yet synced to use for admission"
	if got := paramIn(c.report(t, create("Pod"))); got != want || reads() != 1 {
		t.Errorf("later, %d reads and the error %q", reads(), got)
	}
}

func eventually(t *testing.T, check func() error) {
	t.Helper()
	deadline := time.Now().Add(2 * time.Minute)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Millisecond)
	}
}
