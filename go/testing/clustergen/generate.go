package clustergen

import (
	"fmt"
	"math/rand/v2"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/testing/harness"
)

// Generator generates random scripts. The same seed, prefix and corpus give the same scripts.
type Generator struct {
	random *rand.Rand
	// prefix is the prefix of all names of policies and bindings.
	prefix string
	corpus *Corpus
	// small clusters have few policies, bindings and params, so that some tries are enough to meet upstream's random
	// order. Their kinds are always served, as it depends on timing when a source of upstream's notices a new kind.
	small bool
	// real clusters have only what fake clients support.
	real bool
	// themed clusters have more policies that test one feature each, and fewer with random expressions.
	themed bool

	// The present content of the cluster.
	policies map[string]*v1.ValidatingAdmissionPolicy
	bindings map[string]*v1.ValidatingAdmissionPolicyBinding
	kinds    []harness.Kind
	// scripted clusters may have manifests, as these can change only between requests. static means that the present
	// cluster has some.
	scripted, static bool
	// converting says that most rules of the present cluster name one version of Widgets, and most requests another.
	converting bool
	// branching is the kind of the present cluster's params if it is a branching one, or else nil.
	branching *v1.ParamKind
	// recent has requests that may come again.
	recent []*harness.Request
	// objects has examples for the policies that came from the corpus.
	objects []runtime.Object
}

// NewGenerator returns a generator. corpus may be nil.
func NewGenerator(seed, stream uint64, prefix string, corpus *Corpus) *Generator {
	return &Generator{random: rand.New(rand.NewPCG(seed, stream)), prefix: prefix, corpus: corpus}
}

// Themed makes most policies test one feature each, so that a few policies test much.
func (g *Generator) Themed() *Generator {
	g.themed = true
	return g
}

// oneIn returns true once in n times.
func (g *Generator) oneIn(n int) bool { return g.random.IntN(n) == 0 }

func pick[T any](g *Generator, from ...T) T { return from[g.random.IntN(len(from))] }

// some returns up to n different elements in random order.
func some[T any](g *Generator, n int, from []T) []T {
	var picked []T
	for _, i := range g.random.Perm(len(from))[:g.random.IntN(min(n, len(from))+1)] {
		picked = append(picked, from[i])
	}
	return picked
}

// Script returns a cluster with requests and changes.
func (g *Generator) Script(requests int) *harness.Script {
	g.scripted = true
	script := &harness.Script{Cluster: g.Cluster()}
	for range requests {
		step := harness.Step{}
		if g.oneIn(6) || g.branching != nil && g.oneIn(6) {
			for range 1 + g.random.IntN(2) {
				step.Changes = append(step.Changes, g.Change())
			}
		}
		step.Request = g.withOutage(g.Request())
		script.Steps = append(script.Steps, step)
	}
	return script
}

// convertingOneIn is the share of clusters that convert much.
const convertingOneIn = 8

// namespaces has the labels of a new cluster's namespaces, by name. Requests also name "late", which only changes
// create, and "missing", which never exists.
var namespaces = map[string]map[string]string{
	"prod":  {"env": "prod", "team": "a", "pss.security.kolteq.com/enforce": "restricted", "pss.security.kolteq.com/audit": "baseline"},
	"dev":   {"env": "dev", "pss.security.kolteq.com/warn": "restricted"},
	"plain": nil,
}

// Cluster returns a new cluster. Later changes apply to it.
func (g *Generator) Cluster() *harness.ClusterSpec {
	g.policies, g.bindings, g.objects = map[string]*v1.ValidatingAdmissionPolicy{}, map[string]*v1.ValidatingAdmissionPolicyBinding{}, nil
	g.kinds, g.converting = g.someKinds(), g.oneIn(convertingOneIn)
	g.branching, g.recent = g.branchingKind(), nil
	cluster := &harness.ClusterSpec{Kinds: g.kinds, Authorize: harness.AuthorizeByVerb}
	if g.static = g.scripted && g.oneIn(4); g.static {
		cluster.Static = g.manifests()
	}
	for _, name := range []string{"prod", "dev", "plain"} {
		cluster.Namespaces = append(cluster.Namespaces, namespace(name, namespaces[name]))
	}
	count := 2 + g.random.IntN(5)
	if g.small {
		count = 1 + g.random.IntN(2)
	}
	for i := range count {
		name := fmt.Sprintf("%spolicy-%d", g.prefix, i)
		if g.static && g.oneIn(12) {
			// The suffix is reserved for manifests, but objects that an older API server stored may have it.
			name = fmt.Sprintf("%sstatic-%d%s", g.prefix, i, staticSuffix)
		}
		policy, bindings, params := g.boundPolicy(name)
		cluster.Policies = append(cluster.Policies, policy)
		cluster.Bindings = append(cluster.Bindings, bindings...)
		cluster.Params = append(cluster.Params, params...)
	}
	for _, params := range [][]runtime.Object{g.params(), cluster.Params} {
		for _, param := range params {
			cluster.Params = slices.DeleteFunc(cluster.Params, func(other runtime.Object) bool { return param != other && sameObject(param, other) })
			if !slices.Contains(cluster.Params, param) {
				cluster.Params = append(cluster.Params, param)
			}
		}
	}
	return cluster
}

// Resume returns to an earlier cluster of this generator. Later changes apply to it.
func (g *Generator) Resume(cluster *harness.ClusterSpec) {
	g.policies, g.bindings, g.objects = map[string]*v1.ValidatingAdmissionPolicy{}, map[string]*v1.ValidatingAdmissionPolicyBinding{}, nil
	for _, policy := range cluster.Policies {
		g.policies[policy.Name] = policy
	}
	for _, binding := range cluster.Bindings {
		g.bindings[binding.Name] = binding
	}
	g.kinds, g.static = cluster.Kinds, cluster.Static != nil
}

func namespace(name string, labels map[string]string) *corev1.Namespace {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{
		Name: name, UID: "uid-of-namespace", Labels: labels,
		// Validations cannot see these fields of a namespace.
		ManagedFields:   []metav1.ManagedFieldsEntry{{Manager: "m", Operation: metav1.ManagedFieldsOperationUpdate}},
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Node", Name: "n", UID: "u"}},
	}}
}

// sameObject reports whether two objects have the same kind and name.
func sameObject(a, b runtime.Object) bool {
	x, okA := a.(metav1.Object)
	y, okB := b.(metav1.Object)
	return okA && okB && fmt.Sprintf("%T", a) == fmt.Sprintf("%T", b) && x.GetName() == y.GetName() && x.GetNamespace() == y.GetNamespace() &&
		a.GetObjectKind().GroupVersionKind().GroupKind() == b.GetObjectKind().GroupVersionKind().GroupKind()
}

// boundPolicy returns a policy with its bindings. If it comes from the corpus, it also returns the params that it
// needs.
func (g *Generator) boundPolicy(name string) (*v1.ValidatingAdmissionPolicy, []*v1.ValidatingAdmissionPolicyBinding, []runtime.Object) {
	if g.corpus != nil && g.oneIn(5) {
		chosen := pick(g, g.corpus.entries...)
		policy, bindings := chosen.named(g, name)
		g.remember(policy, bindings)
		g.objects = append(g.objects, chosen.objects...)
		return policy, bindings, chosen.params
	}
	policy := g.policy(name)
	var bindings []*v1.ValidatingAdmissionPolicyBinding
	for j := range min(pick(g, 1, 1, 1, 1, 2, 3), g.maxBindings()) {
		bindings = append(bindings, g.binding(policy, fmt.Sprintf("%s-b%d", name, j)))
	}
	g.remember(policy, bindings)
	return policy, bindings, nil
}

func (g *Generator) maxBindings() int {
	if g.small {
		return 2
	}
	return 3
}

func (g *Generator) remember(policy *v1.ValidatingAdmissionPolicy, bindings []*v1.ValidatingAdmissionPolicyBinding) {
	g.policies[policy.Name] = policy
	for _, binding := range bindings {
		g.bindings[binding.Name] = binding
	}
}

// customKinds are the custom kinds that clusters may have, all of example.com.
var customKinds = []struct {
	kind, resource string
	versions       []string
	namespaced     bool
}{
	{"Limit", "limits", []string{"v1", "v2"}, false},
	{"Quota", "quotas", []string{"v1", "v1beta1"}, true},
	{harness.WidgetKind, "widgets", []string{"v1", "v2", "v3"}, true},
}

func (g *Generator) someKinds() []harness.Kind {
	kinds := []harness.Kind{}
	for _, custom := range customKinds {
		for _, version := range custom.versions {
			if g.oneIn(7) && !g.small {
				continue
			}
			gv := schema.GroupVersion{Group: "example.com", Version: version}
			kinds = append(kinds, harness.Kind{Kind: gv.WithKind(custom.kind), Resource: gv.WithResource(custom.resource), Namespaced: custom.namespaced})
		}
	}
	if g.corpus != nil {
		kinds = append(kinds, g.corpus.kinds...)
	}
	return kinds
}
