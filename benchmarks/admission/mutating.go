package main

import (
	"fmt"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/openapi"
	"k8s.io/client-go/openapi/openapitest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/core"

	"github.com/celgate/celgate/go/benchmarks/workloads"
)

// mutatingWorkloads returns the workloads with MutatingAdmissionPolicies. Requests have internal objects, as
// kube-apiserver passes them to admission plugins.
func mutatingWorkloads() []*workloads.Workload {
	var all []*workloads.Workload
	add := func(name string, n int, mutation func(i int) v1.Mutation, conditions func(i int) []v1.MatchCondition) {
		all = append(all, &workloads.Workload{
			Name: fmt.Sprintf("mutating-%s/%d/internal", name, n), Objects: internalObjects, Requests: changeablePods, Renew: renew, Mutates: true,
			Cluster: func() (*workloads.Cluster, error) {
				cluster := &workloads.Cluster{}
				for i := range n {
					addMutatingPolicy(cluster, fmt.Sprintf("policy-%04d", i), mutation(i), conditions(i))
				}
				return cluster, nil
			},
		})
	}
	for _, n := range []int{1, 10, 20, 100} {
		add("excluded", n, labelByConfiguration, excludingCondition)
	}
	for _, n := range []int{1, 10, 20, 100} {
		add("label", n, labelByConfiguration, noCondition)
	}
	for _, n := range []int{1, 10, 20, 100} {
		add("unchanged", n, sameLabel, noCondition)
	}
	for _, n := range []int{1, 10, 20, 100} {
		add("label-if-missing", n, labelByConfiguration, labelIsMissing)
	}
	add("json-patch", 20, labelByJSONPatch, noCondition)
	return all
}

func addMutatingPolicy(cluster *workloads.Cluster, name string, mutation v1.Mutation, conditions []v1.MatchCondition) {
	fail, equivalent, scope := v1.Fail, v1.Equivalent, v1.AllScopes
	meta := metav1.ObjectMeta{Name: name, ResourceVersion: "1", UID: types.UID("uid-" + name)}
	cluster.Mutating = append(cluster.Mutating, &v1.MutatingAdmissionPolicy{ObjectMeta: meta, Spec: v1.MutatingAdmissionPolicySpec{
		FailurePolicy: &fail, ReinvocationPolicy: v1.NeverReinvocationPolicy,
		MatchConstraints: &v1.MatchResources{
			MatchPolicy: &equivalent, NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{},
			ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
				Operations: []v1.OperationType{v1.Create},
				Rule:       v1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"}, Scope: &scope},
			}}},
		},
		MatchConditions: conditions, Mutations: []v1.Mutation{mutation},
	}})
	cluster.MutatingBindings = append(cluster.MutatingBindings,
		&v1.MutatingAdmissionPolicyBinding{ObjectMeta: meta, Spec: v1.MutatingAdmissionPolicyBindingSpec{PolicyName: name}})
}

func noCondition(int) []v1.MatchCondition { return nil }

// excludingCondition returns a condition that is false for all requests.
func excludingCondition(i int) []v1.MatchCondition {
	return []v1.MatchCondition{{Name: "guarded", Expression: fmt.Sprintf("has(object.metadata.labels) && 'guarded-by-%d' in object.metadata.labels", i)}}
}

// labelIsMissing returns a condition that reads what labelByConfiguration changes, and is true before.
func labelIsMissing(i int) []v1.MatchCondition {
	return []v1.MatchCondition{{Name: "missing", Expression: fmt.Sprintf("!has(object.metadata.labels) || !('added-%d' in object.metadata.labels)", i)}}
}

// labelByConfiguration returns a mutation that adds a label of its own.
func labelByConfiguration(i int) v1.Mutation {
	return configuration(fmt.Sprintf("Object{metadata: Object.metadata{labels: {'added-%d': 'yes'}}}", i))
}

// sameLabel returns a mutation that sets a label that all Pods have already.
func sameLabel(int) v1.Mutation {
	return configuration("Object{metadata: Object.metadata{labels: {'owner': 'me'}}}")
}

func configuration(expression string) v1.Mutation {
	return v1.Mutation{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{Expression: expression}}
}

// labelByJSONPatch returns a mutation that adds a label of its own.
func labelByJSONPatch(i int) v1.Mutation {
	return v1.Mutation{PatchType: v1.PatchTypeJSONPatch, JSONPatch: &v1.JSONPatch{
		Expression: fmt.Sprintf("[JSONPatch{op: 'add', path: '/metadata/labels/added-%d', value: 'yes'}]", i),
	}}
}

// changeableRequest is a request whose Pod can get its original content again.
type changeableRequest struct {
	admission.Attributes
	original core.Pod
}

// changeablePods returns requests that create Pods. The Pods have defaults, as in kube-apiserver.
func changeablePods() ([]admission.Attributes, error) {
	requests, err := workloads.Requests(func(i int) (runtime.Object, runtime.Object, error) {
		pod, object := workloads.Pod(i), &core.Pod{}
		legacyscheme.Scheme.Default(pod)
		return object, nil, legacyscheme.Scheme.Convert(pod, object, nil)
	}, workloads.PodKind, workloads.PodResource)
	for i, request := range requests {
		requests[i] = &changeableRequest{Attributes: request, original: *request.GetObject().(*core.Pod)}
	}
	return requests, err
}

// renew returns a changeable request as it was before. It restores only the Pod's own fields, as plugins do not write to
// the lists and maps of a request. checkOriginals makes sure of that.
func renew(request admission.Attributes) admission.Attributes {
	r := request.(*changeableRequest)
	*r.GetObject().(*core.Pod) = r.original
	return admission.NewAttributesRecord(r.GetObject(), r.GetOldObject(), r.GetKind(), r.GetNamespace(), r.GetName(),
		r.GetResource(), "", r.GetOperation(), r.GetOperationOptions(), false, r.GetUserInfo())
}

// checkOriginals returns an error if a plugin has changed a part of a request that is not restored.
func (s *session) checkOriginals() error {
	if s.Renew == nil {
		return nil
	}
	unused, err := s.Requests()
	if err != nil {
		return err
	}
	for i, request := range s.requests {
		if !equality.Semantic.DeepEqual(s.Renew(request).GetObject(), unused[i].GetObject()) {
			return fmt.Errorf("a plugin has changed a list or map of request %d", i)
		}
	}
	return nil
}

// withSchemas gives a plugin a client that also has the schemas of the built-in kinds.
type withSchemas struct{ workloads.MutatingPlugin }

func (p withSchemas) SetExternalKubeClientSet(client kubernetes.Interface) {
	p.MutatingPlugin.SetExternalKubeClientSet(clientWithSchemas{client})
}

type clientWithSchemas struct{ kubernetes.Interface }

func (c clientWithSchemas) Discovery() discovery.DiscoveryInterfaces {
	return schemas{c.Interface.Discovery()}
}

type schemas struct{ discovery.DiscoveryInterfaces }

func (schemas) OpenAPIV3() openapi.Client { return openapitest.NewEmbeddedFileClient() }
