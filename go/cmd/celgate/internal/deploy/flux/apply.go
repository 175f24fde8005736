package flux

import (
	"cmp"
	"context"
	"fmt"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/jsondiff"
	ssautils "github.com/fluxcd/pkg/ssa/utils"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

var (
	owner                = ssa.Owner{Field: "kustomize-controller", Group: kustomize.FluxGroup}
	exclusionSelector    = map[string]string{kustomize.FluxGroup + "/reconcile": kustomizev1.DisabledValue, ssaAnnotation: kustomizev1.IgnoreValue}
	ifNotPresentSelector = map[string]string{ssaAnnotation: kustomizev1.IfNotPresentValue}
	forceSelector        = map[string]string{kustomize.FluxGroup + "/force": kustomizev1.EnabledValue}
)

const ssaAnnotation = kustomize.FluxGroup + "/ssa"

// triedFirst is the origin of all objects. Flux applies none of a stage unless all pass their dry runs.
var triedFirst = deployer.Origin{StopsUnit: true}

// applier sends the objects of a Kustomization.
type applier struct {
	*kustomizev1.Kustomization
	flags   controllerFlags
	exclude files.Patterns
	objects []*preparedObject
}

func (a *applier) deploy(ctx context.Context, target *deployer.Target) error {
	request := gitops.ServerSide(a.AsUser(target.Request), owner.Field)
	request.Store = target.Deploys()
	refused, err := a.tryServices(ctx, target, request)
	if err != nil {
		return err
	}
	for _, object := range a.objects {
		if object.IsIgnored && target.Pass != nil { // for a comparison, only the other version has it
			continue
		}
		request.Pending = a.pendingFor(object, target.Request.Pending)
		err := target.DeployPart(object.Part(target), func(target *deployer.Target) error {
			if refused[object] != nil {
				return target.Deliver(refused[object], triedFirst)
			}
			return a.applyAndReport(ctx, target, object, request)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// tryServices returns the Services that fail in Flux's dry run, in which all others still have their old ports and addresses.
// Force does not help: Flux deletes the Service, and tries it again at once.
func (a *applier) tryServices(ctx context.Context, target *deployer.Target, request cluster.Request,
) (map[*preparedObject]*cluster.Response, error) {
	refused := map[*preparedObject]*cluster.Response{}
	request.Store = false
	request.Pending = nil
	for _, object := range a.objects {
		isService := object.Key.GroupKind == schema.GroupKind{Kind: "Service"}
		if !isService || !target.Pass.IsUpdate() || !target.Pass.Sends(object.Part(target)) {
			continue
		}
		d := object.Document()
		v, err := target.Cluster.SendEntry(ctx, deployment.Entry{Document: d}, request)
		if err != nil {
			return nil, fmt.Errorf("the dry run of %s: %w", object.Key, err)
		}
		isKept := ssautils.AnyInMetadata(d.Object, ifNotPresentSelector) && target.Cluster.OldVersion(ctx, d) != nil
		isExempt := isKept || object.IsIgnored || a.exclude.Match(object.Origin.File)
		if v.LacksPort() && !isExempt {
			v.Advise("Flux first tries each Service while the others still have their old ports, even with force. Free the port in an earlier change")
			refused[object] = v
		}
	}
	return refused, nil
}

func (a *applier) applyAndReport(ctx context.Context, target *deployer.Target, object *preparedObject, request cluster.Request) error {
	v, err := a.apply(ctx, target, object, request)
	if err != nil {
		return err
	}
	if v.Decision == cluster.Admitted {
		v.Warn(object.Warnings...)
	}
	return target.Deliver(v, triedFirst)
}

func (a *applier) apply(ctx context.Context, target *deployer.Target, object *preparedObject, request cluster.Request) (*cluster.Response, error) {
	d := object.Document()
	entry := deployment.Entry{Document: d, Excluded: object.IsIgnored || a.exclude.Match(d.File)}
	if target.Cluster.Skips(entry) {
		return target.Cluster.SendEntry(ctx, entry, request)
	}
	target.Borrow(d.Object.GroupVersionKind(), d.File)
	mapping, err := target.Cluster.Server().Find(d.Object.GroupVersionKind())
	switch {
	case object.Refusal != "":
		return cluster.Refused(d, "Flux: "+object.Refusal, request), nil
	case err != nil || !request.AsDeployed || !target.Deploys():
		return target.Cluster.SendEntry(ctx, entry, request)
	case mapping.Scope.Name() == meta.RESTScopeNameNamespace && d.Object.GetNamespace() == "" && !target.Cluster.HasOnlySchema(mapping.GroupVersionKind):
		return cluster.Refused(d, "Flux: namespace not specified. Set metadata.namespace, or spec.targetNamespace of Kustomization "+a.Name, request), nil
	case target.Cluster.OldVersion(ctx, d) == nil: // Flux's dry run would get the same answer
		return target.Cluster.SendEntry(ctx, entry, request)
	}
	v, err := (&updateClient{cluster: target.Cluster, mapping: mapping, document: d, request: request}).update(ctx, a.options())
	isSkipped := ssautils.AnyInMetadata(d.Object, ifNotPresentSelector)
	if err != nil || !target.IsAbandoned() || !isSkipped && (v.Decision != cluster.Denied || v.Excepted || v.Recreation != "") {
		return v, err
	}
	request.Recreate = true // it keeps the labels of its old Kustomization
	if v, err = target.Cluster.SendEntry(ctx, entry, request); err == nil {
		v.MarkRecreated("its new Kustomization cannot take it over, so it is pruned first")
	}
	return v, err
}

// pendingFor mirrors ResourceManager.ApplyAllStaged, which applies a stage only after a dry run of all its objects. Units,
// ServiceAccounts and Roles are in the last stage, unless a flag moves them.
func (a *applier) pendingFor(object *preparedObject, all []cluster.Pending) (pending []cluster.Pending) {
	for _, p := range all {
		isEarlier := a.flags.customStage.Has(p.Via.GroupKind) && !a.flags.customStage.Has(object.Key.GroupKind)
		isRetried := p.Kind == "ServiceAccount" && object.Key.Kind != "Pod" // by the controller of a workload
		if !isEarlier && !isRetried {
			p.Advice = cmp.Or(p.Advice, "Flux tries all objects of a Kustomization in a dry run first. Split the Kustomization, and order the parts with dependsOn")
			pending = append(pending, p)
		}
	}
	return pending
}

// options are those of KustomizationReconciler.apply.
func (a *applier) options() ssa.ApplyOptions {
	options := ssa.DefaultApplyOptions()
	options.Force = a.Spec.Force
	options.ExclusionSelector = exclusionSelector
	options.IfNotPresentSelector = ifNotPresentSelector
	options.ForceSelector = forceSelector
	options.Cleanup = ssa.ApplyCleanupOptions{
		Exclusions:    map[string]string{ssaAnnotation: kustomizev1.MergeValue},
		Labels:        []string{"fluxcd.io/sync-gc-mark"},
		Annotations:   []string{corev1.LastAppliedConfigAnnotation, kustomize.FluxGroup + "/checksum", "fluxcd.io/sync-checksum"},
		FieldManagers: []ssa.FieldManager{{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationApply}},
	}
	for _, name := range []string{"kubectl", "before-first-apply", owner.Field} {
		options.Cleanup.FieldManagers = append(options.Cleanup.FieldManagers, ssa.FieldManager{Name: name, OperationType: metav1.ManagedFieldsOperationUpdate})
	}
	for _, written := range a.Spec.Ignore {
		rule := jsondiff.IgnoreRule{Paths: written.Paths}
		if t := written.Target; t != nil {
			rule.Selector = &jsondiff.Selector{
				Group: t.Group, Version: t.Version, Kind: t.Kind, Namespace: t.Namespace, Name: t.Name,
				LabelSelector: t.LabelSelector, AnnotationSelector: t.AnnotationSelector,
			}
		}
		options.DriftIgnoreRules = append(options.DriftIgnoreRules, rule)
	}
	return options
}
