package workloads

import (
	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// Cluster has the objects of a workload's cluster, except its namespaces.
type Cluster struct {
	// Namespaces is the number of namespaces, if requests need more than those of this package.
	Namespaces int
	Policies   []*v1.ValidatingAdmissionPolicy
	Bindings   []*v1.ValidatingAdmissionPolicyBinding
	ConfigMaps []*corev1.ConfigMap
	// CustomParams are custom resources without a namespace.
	CustomParams []*unstructured.Unstructured
	// Webhooks is nil unless the workload measures the plugin for webhooks.
	Webhooks *v1.ValidatingWebhookConfiguration
	// Mutating and MutatingBindings are empty unless the workload measures the plugin for MutatingAdmissionPolicies.
	Mutating         []*v1.MutatingAdmissionPolicy
	MutatingBindings []*v1.MutatingAdmissionPolicyBinding
}

// Objects returns all objects of the cluster, including its namespaces.
func (cluster *Cluster) Objects() []runtime.Object {
	var all []runtime.Object
	for _, o := range namespaces(max(cluster.Namespaces, namespaceCount)) {
		all = append(all, o)
	}
	for _, o := range cluster.Policies {
		all = append(all, o)
	}
	for _, o := range cluster.Bindings {
		all = append(all, o)
	}
	for _, o := range cluster.Mutating {
		all = append(all, o)
	}
	for _, o := range cluster.MutatingBindings {
		all = append(all, o)
	}
	if cluster.Webhooks != nil {
		all = append(all, cluster.Webhooks)
	}
	return append(all, cluster.params()...)
}

// params returns the objects that plugins read through the dynamic client.
func (cluster *Cluster) params() []runtime.Object {
	var all []runtime.Object
	for _, o := range cluster.ConfigMaps {
		all = append(all, o)
	}
	return all
}
