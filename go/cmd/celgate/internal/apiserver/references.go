package apiserver

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apiserver/pkg/admission"
	schedulingv1 "k8s.io/kubernetes/pkg/apis/scheduling/v1"

	api "k8s.io/kubernetes/pkg/apis/core"
)

// errUnknown aborts a request whose answer depends on unknown objects. Answer.Unknown lists them.
var errUnknown = errors.New("cannot be decided")

// references is the first admission plugin. It aborts requests that refer to unknown objects, before other plugins
// report them as not found.
type references struct{ server *Server }

var _ admission.MutationInterface = references{}

// Handles implements admission.Interface.
func (references) Handles(admission.Operation) bool { return true }

// Admit implements admission.MutationInterface.
func (r references) Admit(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	current := r.server.current.Load()
	if current == nil || r.server.Complete {
		return nil
	}
	need := func(resource, key, what string) {
		if r.server.objects.table(resource).get(key) == nil {
			current.recordUnknown(what)
		}
	}
	namespace := a.GetNamespace()
	if namespace != "" && a.GetKind().Kind != "Namespace" {
		need("namespaces", namespace, fmt.Sprintf("Namespace %s", namespace))
	}
	pod, ok := a.GetObject().(*api.Pod)
	if ok && len(current.answer.Unknown) == 0 {
		account := pod.Spec.ServiceAccountName
		if account == "" {
			account = "default"
		}
		need("serviceaccounts", namespace+"/"+account, fmt.Sprintf("ServiceAccount %s/%s", namespace, account))
		if class := pod.Spec.PriorityClassName; class != "" {
			need("priorityclasses", class, "PriorityClass "+class)
		}
		if class := pod.Spec.RuntimeClassName; class != nil {
			need("runtimeclasses", *class, "RuntimeClass "+*class)
		}
	}
	if len(current.answer.Unknown) > 0 {
		return errUnknown
	}
	return nil
}

// AddDefaults adds the objects that exist in every cluster, unless they are already known.
func (s *Server) AddDefaults() error {
	for _, name := range []string{"default", "kube-system", "kube-public", "kube-node-lease"} {
		assumed := s.assumedNamespaces[name] || s.objects.table("namespaces").get(name) == nil
		if err := s.addIfAbsent("namespaces", name, "v1", "Namespace", "", name, nil); err != nil {
			return err
		}
		s.assumedNamespaces[name] = assumed
	}
	for _, class := range schedulingv1.SystemPriorityClasses() {
		content := map[string]any{"value": int64(class.Value), "description": class.Description}
		if err := s.addIfAbsent("priorityclasses", class.Name, "scheduling.k8s.io/v1", "PriorityClass", "", class.Name, content); err != nil {
			return err
		}
	}
	for _, namespace := range s.objects.table("namespaces").list("") {
		if err := s.AddDefaultAccount(namespace.(*api.Namespace).Name); err != nil {
			return err
		}
	}
	return nil
}

// AddDefaultAccount adds the ServiceAccount that a controller creates in each namespace, unless it is known already.
func (s *Server) AddDefaultAccount(namespace string) error {
	return s.addIfAbsent("serviceaccounts", namespace+"/default", "v1", "ServiceAccount", namespace, "default", nil)
}

func (s *Server) addIfAbsent(prefix, key, version, kind, namespace, name string, content map[string]any) error {
	if s.objects.table(prefix).get(key) != nil {
		return nil
	}
	object := &unstructured.Unstructured{Object: map[string]any{}}
	for field, value := range content {
		object.Object[field] = value
	}
	object.SetAPIVersion(version)
	object.SetKind(kind)
	object.SetNamespace(namespace)
	object.SetName(name)
	return s.Add(object)
}
