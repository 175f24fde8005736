package apiserver

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	api "k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/pkg/apis/core/helper"
	"k8s.io/kubernetes/pkg/apis/storage"
)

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

// BindClaim gives a pending PersistentVolumeClaim the status that its controller would, as only a bound claim can grow. It
// ignores other objects.
func (s *Session) BindClaim(resource schema.GroupResource, key string) {
	claim, ok := s.get(s.server.table(resource), key).(*api.PersistentVolumeClaim)
	if !ok || claim.Status.Phase != api.ClaimPending {
		return
	}
	if s.server.Complete && helper.GetPersistentVolumeClaimClass(claim) == "" { // nothing provisions it
		return
	}
	claim = claim.DeepCopy()
	claim.Status = api.PersistentVolumeClaimStatus{Phase: api.ClaimBound, Capacity: claim.Spec.Resources.Requests}
	s.replace(resource, key, claim)
}
