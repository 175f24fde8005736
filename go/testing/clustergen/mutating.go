package clustergen

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/objecttest"
	"github.com/celgate/celgate/go/testing/harness"
)

// MutatingGenerator generates random clusters of MutatingAdmissionPolicies with requests and changes. It makes them of
// validating policies, so constraints, bindings, params, match conditions and variables are the same.
type MutatingGenerator struct {
	*Generator
	// focus are the kinds that most policies and requests of a cluster are about.
	focus []*target
	// mutationsByPolicy has the mutations of policies by name.
	mutationsByPolicy map[string][]v1.Mutation
	// fixed says that expressions read only the namespace and params, so that different requests give the same record.
	fixed bool
}

// NewMutatingGenerator returns a generator.
func NewMutatingGenerator(g *Generator) *MutatingGenerator { return &MutatingGenerator{Generator: g} }

// Script returns a cluster with requests and changes.
func (g *MutatingGenerator) Script(requests int) *harness.Script {
	g.scripted = true
	script := &harness.Script{Cluster: g.Cluster()}
	for range requests {
		step := harness.Step{}
		if g.oneIn(8) {
			step.Changes = []harness.Change{g.Change()}
		}
		step.Request = g.withOutage(g.Request())
		step.Request.Reinvocation = pick(g.Generator, harness.ReinvokedNever, harness.ReinvokedIfAsked, harness.ReinvokedIfAsked, harness.ReinvokedAfterChange)
		script.Steps = append(script.Steps, step)
	}
	return script
}

// Cluster returns a new cluster. Later changes apply to it.
func (g *MutatingGenerator) Cluster() *harness.ClusterSpec {
	return g.Mutating(g.Generator.Cluster())
}

// Mutating makes the policies of a cluster mutating ones.
func (g *MutatingGenerator) Mutating(cluster *harness.ClusterSpec) *harness.ClusterSpec {
	g.mutationsByPolicy = map[string][]v1.Mutation{}
	g.focus, g.fixed = nil, g.oneIn(5)
	for range 2 {
		g.focus = append(g.focus, pick(g.Generator, pick(g.Generator, mutableTargets, builtinTargets())...))
	}
	if g.converting {
		g.focus = slices.DeleteFunc(slices.Clone(mutableTargets), func(t *target) bool { return t.kind != harness.WidgetKind })
	}
	converted := *cluster
	for _, policy := range cluster.Policies {
		converted.Mutating = append(converted.Mutating, g.policy(policy))
	}
	for _, binding := range cluster.Bindings {
		converted.MutatingBindings = append(converted.MutatingBindings, g.binding(binding))
	}
	converted.Policies, converted.Bindings, converted.Static = nil, nil, g.manifestsLike(cluster.Static)
	return &converted
}

// manifestsLike makes the policies of manifests mutating ones. like may be nil.
func (g *MutatingGenerator) manifestsLike(like *harness.Static) *harness.Static {
	if like == nil {
		return nil
	}
	static := &harness.Static{Broken: like.Broken}
	for _, policy := range like.Policies {
		static.Mutating = append(static.Mutating, g.policy(policy))
	}
	for _, binding := range like.Bindings {
		static.MutatingBindings = append(static.MutatingBindings, g.binding(binding))
	}
	return static
}

// Change returns a random change that the API server would accept.
func (g *MutatingGenerator) Change() harness.Change {
	change := g.Generator.Change()
	change.Apply, change.Delete, change.Static = g.Like(change.Apply), g.Like(change.Delete), g.manifestsLike(change.Static)
	return change
}

// Like returns the mutating policy or binding like a validating one, and other objects as they are.
func (g *MutatingGenerator) Like(object runtime.Object) runtime.Object {
	switch object := object.(type) {
	case *v1.ValidatingAdmissionPolicy:
		return g.policy(object)
	case *v1.ValidatingAdmissionPolicyBinding:
		return g.binding(object)
	}
	return object
}

func (g *MutatingGenerator) policy(like *v1.ValidatingAdmissionPolicy) *v1.MutatingAdmissionPolicy {
	policy := &v1.MutatingAdmissionPolicy{ObjectMeta: *like.ObjectMeta.DeepCopy()}
	about := pick(g.Generator, g.focus...)
	spec := like.DeepCopy().Spec
	policy.Spec = v1.MutatingAdmissionPolicySpec{
		ParamKind: spec.ParamKind, MatchConstraints: spec.MatchConstraints, Variables: spec.Variables, MatchConditions: spec.MatchConditions,
		FailurePolicy:      pointer(pick(g.Generator, v1.Fail, v1.Ignore, v1.Ignore, v1.Ignore)),
		ReinvocationPolicy: pick(g.Generator, v1.NeverReinvocationPolicy, v1.IfNeededReinvocationPolicy),
	}
	// Fewer of these, as policies that do not apply change nothing.
	if g.branching == nil && g.oneIn(2) {
		policy.Spec.ParamKind = nil
	}
	if g.branching == nil && g.oneIn(2) {
		policy.Spec.MatchConditions = nil
	}
	if g.fixed {
		policy.Spec.Variables = nil
		policy.Spec.MatchConditions = slices.DeleteFunc(policy.Spec.MatchConditions, func(c v1.MatchCondition) bool {
			return ofRequest.MatchString(c.Expression)
		})
	}
	if g.mutationsByPolicy[like.Name] == nil || g.oneIn(2) {
		g.mutationsByPolicy[like.Name] = g.mutations(&policy.Spec, about.kindOf())
		for g.fixed && slices.ContainsFunc(g.mutationsByPolicy[like.Name], readsRequest) {
			g.mutationsByPolicy[like.Name] = g.mutations(&policy.Spec, about.kindOf())
		}
	}
	policy.Spec.Mutations = g.mutationsByPolicy[like.Name]
	g.mostlyValid(policy.Spec.MatchConstraints)
	if match := policy.Spec.MatchConstraints; match != nil && len(match.ResourceRules) > 0 && !g.oneIn(4) {
		rule := v1.Rule{
			APIGroups: []string{about.group}, APIVersions: []string{pick(g.Generator, about.version, about.version, "*")}, Resources: []string{about.resource},
		}
		match.ResourceRules = []v1.NamedRuleWithOperations{
			{RuleWithOperations: v1.RuleWithOperations{Operations: []v1.OperationType{v1.OperationAll}, Rule: rule}},
		}
	}
	return policy
}

// ofRequest finds the variables that differ from request to request.
var ofRequest = regexp.MustCompile(`\b(object|oldObject|request|authorizer)\b`)

func readsRequest(mutation v1.Mutation) bool {
	if mutation.JSONPatch != nil {
		return ofRequest.MatchString(mutation.JSONPatch.Expression)
	}
	return ofRequest.MatchString(mutation.ApplyConfiguration.Expression)
}

// mostlyValid removes most invalid selectors. Policies with them change nothing.
func (g *MutatingGenerator) mostlyValid(match *v1.MatchResources) {
	if match != nil && !g.oneIn(8) {
		match.NamespaceSelector, match.ObjectSelector = validSelector(match.NamespaceSelector), validSelector(match.ObjectSelector)
	}
}

func (g *MutatingGenerator) binding(like *v1.ValidatingAdmissionPolicyBinding) *v1.MutatingAdmissionPolicyBinding {
	spec := like.DeepCopy().Spec
	g.mostlyValid(spec.MatchResources)
	return &v1.MutatingAdmissionPolicyBinding{
		ObjectMeta: *like.ObjectMeta.DeepCopy(),
		Spec:       v1.MutatingAdmissionPolicyBindingSpec{PolicyName: spec.PolicyName, ParamRef: spec.ParamRef, MatchResources: spec.MatchResources},
	}
}

// Request returns a random request. None deletes, as the plugin does not handle deletions.
func (g *MutatingGenerator) Request() *harness.Request {
	for {
		r := g.Generator.Request()
		if !g.oneIn(10) {
			about := pick(g.Generator, g.focus...)
			r = &harness.Request{
				Namespace: pick(g.Generator, "prod", "prod", "prod", "prod", "dev", "dev", "dev", "plain", "plain", "late"),
				Name:      r.Name, DryRun: r.DryRun, User: r.User,
			}
			about.about(g.Generator, r)
			g.objectsOf(r, about)
			g.options(r)
		}
		if r.Operation == admission.Delete {
			continue
		}
		for _, object := range []runtime.Object{r.Object, r.OldObject} {
			if _, custom := object.(*unstructured.Unstructured); object != nil && !custom {
				object.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // as internal objects have none
			}
		}
		return r
	}
}

func (t *target) kindOf() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: t.group, Version: t.version, Kind: t.kind}
}

// builtinTargets have each built-in kind once, in each version. Their scope does not matter to mutations.
var builtinTargets = sync.OnceValue(func() (all []*target) {
	for _, kind := range slices.SortedFunc(maps.Keys(kindSchemas()), func(a, b schema.GroupVersionKind) int {
		return strings.Compare(a.String(), b.String())
	}) {
		all = append(all, schemaTarget(kind, false))
	}
	return all
})

func schemaTarget(kind schema.GroupVersionKind, cluster bool) *target {
	resource, _ := meta.UnsafeGuessKindToResource(kind)
	changes := []admission.Operation{admission.Create, admission.Create, admission.Update}
	return &target{
		group: resource.Group, version: resource.Version, kind: kind.Kind,
		resource: resource.Resource, cluster: cluster, operations: changes, build: fromSchema,
	}
}

// mutableTargets are the resources that most policies are about.
var mutableTargets = func() (all []*target) {
	add := func(apiVersion string, cluster bool, kinds ...string) {
		for _, kind := range kinds {
			all = append(all, schemaTarget(schema.FromAPIVersionAndKind(apiVersion, kind), cluster))
		}
	}
	add("v1", false, "Pod", "Pod", "Pod", "Pod", "ConfigMap", "Secret", "Service", "Service", "ServiceAccount",
		"PersistentVolumeClaim", "ReplicationController", "ResourceQuota", "LimitRange", "Endpoints", "Namespace")
	add("v1", true, "Node", "PersistentVolume")
	add("apps/v1", false, "Deployment", "Deployment", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet")
	add("apps/v1beta1", false, "Deployment")
	add("batch/v1", false, "Job", "CronJob")
	add("discovery.k8s.io/v1", false, "EndpointSlice")
	add("example.com/v1", false, harness.WidgetKind, harness.WidgetKind)
	add("example.com/v2", false, harness.WidgetKind, harness.WidgetKind)
	return all
}()

// fromSchema makes an object of the request's kind, with values that fit its schema.
func fromSchema(g *Generator, r *harness.Request) runtime.Object {
	f := &filler{Generator: g, kindSchema: kindSchemas()[r.Kind]}
	content := f.structure(f.root, 5)
	if property, known := f.root.Properties["spec"]; known {
		content["spec"] = f.value(&property, "spec", 4)
	}
	content["apiVersion"], content["kind"], content["metadata"] = r.Kind.GroupVersion().String(), r.Kind.Kind, g.meta(r)
	data, err := json.Marshal(content)
	if err != nil {
		panic(err) // values are plain JSON
	}
	object, err := harness.Decode(data)
	if err != nil {
		panic(string(data) + err.Error())
	}
	objecttest.Roughen(g.random.IntN, object)
	harness.Defaulter.Default(object)
	object.(metav1.Object).SetManagedFields(g.managedFields(r))
	return object
}

// managedFields returns entries as admission sees them. Stored ones have whole seconds, and the request's own has
// nanoseconds. The API server sorts ports by their number, and not as text.
func (g *Generator) managedFields(r *harness.Request) (entries []metav1.ManagedFieldsEntry) {
	const usual = `{"f:metadata":{"f:labels":{".":{},"f:app":{}}}}`
	const ports = `{"f:spec":{"f:ports":{"k:{\"port\":80}":{},"k:{\"port\":443}":{}}}}`
	for _, manager := range some(g, 2, []string{"kubectl", "controller"}) {
		entries = append(entries, metav1.ManagedFieldsEntry{
			Manager: manager, Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: r.Kind.GroupVersion().String(),
			Time:       pick(g, nil, new(metav1.Unix(1e9, 0)), new(metav1.Unix(1e9, 5e8)), new(metav1.Unix(1e9, 1))),
			FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(pick(g, usual, usual, usual, usual, ports, `{"f:data":{"f:a<b":{}}}`)),
		})
	}
	return entries
}
