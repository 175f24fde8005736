package apiserver

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/tools/cache"
	api "k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/pkg/apis/core/helper"
	"k8s.io/kubernetes/pkg/apis/scheduling"
	schedulingv1 "k8s.io/kubernetes/pkg/apis/scheduling/v1"
	"k8s.io/kubernetes/pkg/apis/storage"
)

// errUnknown aborts a request whose answer depends on unknown objects. Answer.Unknown lists them.
var errUnknown = errors.New("cannot be decided")

// assumeReferences runs before all admission plugins. It assumes that unknown objects exist, or aborts the request,
// before they report them as not found.
func (s *Server) assumeReferences(a admission.Attributes) error {
	current := s.current.Load()
	if current == nil || s.Complete {
		return nil
	}
	namespace := a.GetNamespace()
	if a.GetKind().Kind != "Namespace" {
		if err := s.AssumeNamespace(namespace); err != nil {
			return err
		}
	}
	pod, ok := a.GetObject().(*api.Pod)
	if !ok || !s.HasNamespace(namespace) {
		return nil
	}
	for _, ref := range referencesOf(pod, namespace) {
		if err := s.need(current, ref); err != nil {
			return err
		}
	}
	if len(current.answer.Unknown) > 0 {
		return errUnknown
	}
	return nil
}

// reference is an object that others need.
type reference struct {
	resource, version, kind, namespace, name string
	// content has the required fields of an object that is assumed.
	content map[string]any
}

func (r reference) key() string { return cache.NewObjectName(r.namespace, r.name).String() }

func referencesOf(pod *api.Pod, namespace string) []reference {
	all := []reference{{"serviceaccounts", "v1", "ServiceAccount", namespace, cmp.Or(pod.Spec.ServiceAccountName, "default"), nil}}
	// Only the server itself creates classes with the reserved prefix.
	if class := pod.Spec.PriorityClassName; class != "" && !strings.HasPrefix(class, scheduling.SystemPriorityClassPrefix) {
		all = append(all, reference{"priorityclasses", "scheduling.k8s.io/v1", "PriorityClass", "", class, nil})
	}
	if class := pod.Spec.RuntimeClassName; class != nil {
		all = append(all, reference{"runtimeclasses", "node.k8s.io/v1", "RuntimeClass", "", *class, map[string]any{"handler": *class}})
	}
	return all
}

func (s *Server) need(current *exchange, ref reference) error {
	switch key := ref.key(); {
	case s.objects.table(ref.resource).get(key) != nil, s.session.Load().expects(ref.resource + " " + key):
	case s.session.Load().AssumesReferences:
		current.recordAssumption(Assumption{Fact: "these objects that Pods need exist, with default values", Subject: ref.kind + " " + key, Advice: addThem})
		return s.addIfAbsent(ref)
	default:
		current.recordUnknown(ref.kind + " " + key)
	}
	return nil
}

// builtInNamespaces exist in every cluster.
var builtInNamespaces = []string{"default", "kube-system", "kube-public", "kube-node-lease"}

// AssumeNamespace adds a namespace without labels, unless it is known, or cannot exist.
func (s *Server) AssumeNamespace(name string) error {
	if s.Complete || s.HasNamespace(name) || s.session.Load().expects("namespaces "+name) || len(validation.IsDNS1123Label(name)) > 0 {
		return nil
	}
	if err := s.addIfAbsent(reference{"namespaces", "v1", "Namespace", "", name, nil}); err != nil {
		return err
	}
	s.assumedNamespaces[name] = true
	return s.AddDefaultAccount(name)
}

// AddDefaults adds the objects that exist in every cluster, unless they are already known.
func (s *Server) AddDefaults() error {
	for _, name := range builtInNamespaces {
		if s.HasNamespace(name) {
			continue
		}
		if err := s.addIfAbsent(reference{"namespaces", "v1", "Namespace", "", name, nil}); err != nil {
			return err
		}
		s.assumedNamespaces[name] = true
	}
	for _, class := range schedulingv1.SystemPriorityClasses() {
		content := map[string]any{"value": int64(class.Value), "description": class.Description}
		ref := reference{"priorityclasses", "scheduling.k8s.io/v1", "PriorityClass", "", class.Name, content}
		if err := s.addIfAbsent(ref); err != nil {
			return err
		}
	}
	for _, namespace := range s.list(api.Resource("namespaces")) {
		if err := s.AddDefaultAccount(namespace.(*api.Namespace).Name); err != nil {
			return err
		}
	}
	return nil
}

// AddDefaultAccount adds the ServiceAccount that a controller creates in each namespace, unless it is known already.
func (s *Server) AddDefaultAccount(namespace string) error {
	return s.addIfAbsent(reference{"serviceaccounts", "v1", "ServiceAccount", namespace, "default", nil})
}

func (s *Server) addIfAbsent(ref reference) error {
	if s.objects.table(ref.resource).get(ref.key()) != nil {
		return nil
	}
	object := &unstructured.Unstructured{Object: maps.Clone(ref.content)}
	object.SetAPIVersion(ref.version)
	object.SetKind(ref.kind)
	object.SetNamespace(ref.namespace)
	object.SetName(ref.name)
	return s.Add(object)
}

// assumingResize wraps the plugin PersistentVolumeClaimResize, which takes an unknown StorageClass for one without expansion.
type assumingResize struct {
	admission.ValidationInterface
	server *Server
}

// Validate implements admission.ValidationInterface.
func (r assumingResize) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	err := r.ValidationInterface.Validate(ctx, a, o)
	old, ok := a.GetOldObject().(*api.PersistentVolumeClaim)
	if err == nil || !ok || r.server.Complete || old.Status.Phase != api.ClaimBound || !r.hasUnknownClass(old) {
		return err
	}
	r.server.current.Load().recordAssumption(Assumption{
		Fact: "the StorageClasses of these claims allow expansion", Subject: old.Name, Advice: addThem,
	})
	return nil
}

func (r assumingResize) hasUnknownClass(claim *api.PersistentVolumeClaim) bool {
	if class := helper.GetPersistentVolumeClaimClass(claim); class != "" {
		return !r.server.Has(storage.Resource("storageclasses"), class)
	}
	return claim.Spec.StorageClassName == nil && claim.Spec.VolumeName == "" // the default class provisions it
}

// BindClaim gives a pending PersistentVolumeClaim the status that its controller would, as only a bound claim can grow,
// and a volume, which may be "". It ignores other objects.
func (s *Session) BindClaim(resource schema.GroupResource, key, volume string) {
	claim, ok := s.get(s.server.table(resource), key).(*api.PersistentVolumeClaim)
	if !ok || claim.Status.Phase != api.ClaimPending {
		return
	}
	if s.server.Complete && helper.GetPersistentVolumeClaimClass(claim) == "" { // nothing provisions it
		return
	}
	claim = claim.DeepCopy()
	claim.Spec.VolumeName = cmp.Or(claim.Spec.VolumeName, volume)
	claim.Status = api.PersistentVolumeClaimStatus{Phase: api.ClaimBound, Capacity: claim.Spec.Resources.Requests}
	s.replace(resource, key, claim)
}
