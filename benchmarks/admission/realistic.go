package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/applyconfigurations"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	_ "k8s.io/kubernetes/pkg/apis/admissionregistration/install"
	"k8s.io/kubernetes/pkg/apis/coordination"
	_ "k8s.io/kubernetes/pkg/apis/coordination/install"
	"k8s.io/kubernetes/pkg/apis/core"

	"github.com/celgate/celgate/go/benchmarks/realistic"
	"github.com/celgate/celgate/go/benchmarks/workloads"
)

// realisticWorkloads returns the workloads of package realistic whose objects are Pods or Leases.
func realisticWorkloads() ([]*workloads.Workload, error) {
	rollouts, err := realistic.Rollouts()
	if err != nil {
		return nil, err
	}
	var all []*workloads.Workload
	for _, rollout := range rollouts {
		violated := inProcess(rollout)
		// celgate's plugin starts faster. The measurement then checks that upstream admits all requests, too.
		s, err := newSession(violated, []string{"celgate"})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", rollout, err)
		}
		s.close()
		warnings := strings.Join(s.decisions, "\n")
		admitted := rollout.Admitted(func(policy string) bool { return strings.Contains(warnings, "Policy '"+policy+"'") })
		if len(admitted.Policies) > 0 {
			all = append(all, inProcess(admitted))
		}
		all = append(all, violated)
	}
	mutations, err := realistic.PodMutations()
	if err != nil {
		return nil, err
	}
	generated, err := gatekeeperWorkloads()
	return slices.Concat(all, []*workloads.Workload{inProcess(mutations)}, generated), err
}

// gatekeeperWorkloads returns the creations of Pods and the updates of Leases under Gatekeeper's policies.
func gatekeeperWorkloads() (all []*workloads.Workload, err error) {
	scenarios, err := realistic.Gatekeeper()
	for _, scenario := range scenarios {
		if scenario.Traffic == realistic.WriteMix {
			continue
		}
		if scenario.Missing != nil {
			fmt.Fprintf(os.Stderr, "%s is not measured: %v\n", scenario.Name, scenario.Missing)
			continue
		}
		w := inProcess(scenario.Validating)
		w.Slow = true
		if scenario.Traffic == realistic.LeaseUpdates {
			w.Renew, w.Requests = nil, func() ([]admission.Attributes, error) { return leaseRequests(scenario.Validating.Requests) }
		}
		all = append(all, w)
	}
	return all, err
}

func inProcess(w *realistic.Workload) *workloads.Workload {
	return &workloads.Workload{
		Name: fmt.Sprintf("realistic/%s/%d/internal", w, len(w.Policies)), Objects: internalObjects, Renew: renew, Mutates: w.Mutating,
		Cluster:  func() (*workloads.Cluster, error) { return clusterOf(w) },
		Requests: func() ([]admission.Attributes, error) { return podRequests(w.Requests) },
	}
}

// clusterOf returns a workload's objects as a server stores them. The cluster has its own namespaces of the same names.
func clusterOf(w *realistic.Workload) (*workloads.Cluster, error) {
	cluster := &workloads.Cluster{}
	for _, object := range slices.Concat(w.Setup, w.Policies, w.Bindings) {
		object = object.DeepCopy()
		object.SetResourceVersion("1")
		object.SetUID(types.UID(object.GetName()))
		if !legacyscheme.Scheme.Recognizes(object.GroupVersionKind()) {
			if object.GetKind() != "CustomResourceDefinition" {
				cluster.CustomParams = append(cluster.CustomParams, object)
			}
			continue
		}
		stored, err := withDefaults(object)
		if err != nil {
			return nil, err
		}
		stored.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // as from an informer
		switch stored := stored.(type) {
		case *v1.ValidatingAdmissionPolicy:
			cluster.Policies = append(cluster.Policies, stored)
		case *v1.ValidatingAdmissionPolicyBinding:
			cluster.Bindings = append(cluster.Bindings, stored)
		case *v1.MutatingAdmissionPolicy:
			cluster.Mutating = append(cluster.Mutating, stored)
		case *v1.MutatingAdmissionPolicyBinding:
			cluster.MutatingBindings = append(cluster.MutatingBindings, stored)
		case *corev1.Namespace:
			cluster.Namespaces++
		case *corev1.ConfigMap:
			cluster.ConfigMaps = append(cluster.ConfigMaps, stored)
		}
	}
	return cluster, nil
}

func withDefaults(object *realistic.Object) (runtime.Object, error) {
	typed, err := legacyscheme.Scheme.New(object.GroupVersionKind())
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(object.Object, typed, true)
	}
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", object.GetKind(), object.GetName(), err)
	}
	legacyscheme.Scheme.Default(typed)
	return typed, nil
}

// podRequests returns requests as kube-apiserver passes them to plugins: with internal objects, defaults and managedFields.
func podRequests(requests []realistic.Request) (all []admission.Attributes, err error) {
	scheme := legacyscheme.Scheme
	manager, err := managedfields.NewDefaultFieldManager(
		applyconfigurations.NewTypeConverter(scheme), scheme, scheme, scheme, workloads.PodKind, core.SchemeGroupVersion, "", nil,
	)
	if err != nil {
		return nil, err
	}
	for i, request := range requests {
		versioned, err := withDefaults(request.Object)
		if err != nil {
			return nil, err
		}
		sent := &core.Pod{}
		if err := scheme.Convert(versioned, sent, nil); err != nil {
			return nil, err
		}
		object, err := manager.Update(&core.Pod{}, sent, "kube-controller-manager")
		if err != nil {
			return nil, err
		}
		var old, options runtime.Object = nil, &metav1.CreateOptions{}
		operation := admission.Create
		if request.Update != nil {
			old, options, operation = object, &metav1.UpdateOptions{}, admission.Update
			changed := object.(*core.Pod).DeepCopy()
			for name, value := range (&realistic.Object{Object: request.Update}).GetLabels() {
				changed.Labels[name] = value
			}
			if object, err = manager.Update(old, changed, "kubectl-label"); err != nil {
				return nil, err
			}
		}
		pod := object.(*core.Pod)
		for k := range pod.ManagedFields {
			pod.ManagedFields[k].Time = new(metav1.Unix(1.8e9+int64(i), 123456789)) // the same in each call
		}
		sender := &user.DefaultInfo{Name: fmt.Sprintf("system:serviceaccount:ci:deployer-%d", i%4), Groups: []string{user.AllAuthenticated}}
		all = append(all, &changeableRequest{original: *pod, Attributes: admission.NewAttributesRecord(
			pod, old, workloads.PodKind, pod.Namespace, pod.Name, workloads.PodResource, "", operation, options, false, sender,
		)})
	}
	return all, nil
}

// leaseRequests returns renewals of the requests' Leases, with internal objects. Each Lease has its own holder as the user.
func leaseRequests(requests []realistic.Request) (all []admission.Attributes, err error) {
	kind, resource := coordinationv1.SchemeGroupVersion.WithKind("Lease"), coordinationv1.SchemeGroupVersion.WithResource("leases")
	for _, request := range requests {
		versioned, err := withDefaults(request.Object)
		if err != nil {
			return nil, err
		}
		old := &coordination.Lease{}
		if err := legacyscheme.Scheme.Convert(versioned, old, nil); err != nil {
			return nil, err
		}
		lease := old.DeepCopy()
		lease.Spec.RenewTime.Time = old.Spec.RenewTime.Add(10 * time.Second)
		holder := &user.DefaultInfo{Name: fmt.Sprintf("system:serviceaccount:%s:%s", lease.Namespace, lease.Name), Groups: []string{user.AllAuthenticated}}
		all = append(all, admission.NewAttributesRecord(
			lease, old, kind, lease.Namespace, lease.Name, resource, "", admission.Update, &metav1.UpdateOptions{}, false, holder,
		))
	}
	return all, nil
}
