package flux

import (
	"cmp"
	"context"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	ssautils "github.com/fluxcd/pkg/ssa/utils"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

var kustomizationKind = kustomizev1.GroupVersion.WithKind(kustomizev1.KustomizationKind).GroupKind()

// Kustomizations deploys as kustomize-controller does.
var Kustomizations = gitops.Controller{Kind: kustomizationKind, TriesFirst: true, Build: buildKustomization}

// kustomization is a unit during its build.
type kustomization struct {
	*kustomizev1.Kustomization
	env      *gitops.Environment
	document *manifests.Document
	flags    controllerFlags
}

func buildKustomization(ctx context.Context, env *gitops.Environment, d *manifests.Document) *gitops.Result {
	k := &kustomization{&kustomizev1.Kustomization{}, env, d, flagsOf(env, owner.Field)}
	if problem := decode(d, k.Kustomization); problem != nil {
		return problem
	}
	result := k.build(ctx)
	result.Failures = append(result.Failures, checkExpressions(ctx, env, d)...)
	result.Destination = destinationOf(k.Namespace, k.Spec.KubeConfig)
	result.Path = sourcetree.Clean(k.Spec.Path)
	for _, dependency := range k.Spec.DependsOn {
		key := gitops.Key{GroupKind: kustomizationKind, Namespace: cmp.Or(dependency.Namespace, k.Namespace), Name: dependency.Name}
		if len(unknownIn(d, key.String())) == 0 {
			result.DependsOn = append(result.DependsOn, key)
		}
	}
	if k.Spec.Suspend {
		assumeResumed(result, d)
	}
	return result
}

func (k *kustomization) build(ctx context.Context) *gitops.Result {
	key := sourceKey(k.Spec.SourceRef.Kind, cmp.Or(k.Spec.SourceRef.Namespace, k.Namespace), k.Spec.SourceRef.Name)
	problem := cmp.Or(
		requireKnown(k.document, "spec.sourceRef", key.String()),
		requireKnown(k.document, "spec.path", k.Spec.Path),
		requireKnown(k.document, "spec.components", k.Spec.Components...),
		k.flags.checkReference(k.Namespace, key),
	)
	if problem != nil {
		return problem
	}
	resolver := &sourceResolver{env: k.env}
	source, problem := resolver.find(key, k.Spec.Path)
	if problem != nil {
		return problem
	}
	variables, err := k.loadVariables(ctx)
	if err != nil {
		return gitops.Failed("spec.postBuild: %s", err)
	}
	request := &buildRequest{Kustomization: k.Kustomization, Source: source, Variables: variables}
	request.Options = kustomize.OptionsOf(k.env.Settings)
	request.Options.NoRemoteBases = k.flags.noRemoteBases
	built, err := buildTask.Run(ctx, k.env.Workers, request)
	if err != nil {
		return gitops.Failed("%s", err)
	}
	result := k.resultOf(built)
	resolver.addTo(result)
	k.checkVariableSources(result)
	return result
}

func (k *kustomization) resultOf(built *buildReply) *gitops.Result {
	result := &gitops.Result{Claimed: built.Directories, Used: built.Read}
	for _, failure := range built.Failures {
		failure.Place = k.placeOf(failure.Place)
		if failure.Needs == "" {
			result.Failures = append(result.Failures, failure)
		} else {
			result.Unchecked = append(result.Unchecked, failure)
		}
	}
	dir := sourcetree.Clean(k.Spec.Path)
	if built.Dir != "" {
		dir = k.env.Settings.NameOf(built.Dir)
	}
	if built.UnknownField != "" {
		assume(result, "these unknown fields of kustomizations are not needed", built.UnknownField+" in "+dir,
			"Flux ignores them")
	}
	unset := sets.New[string]()
	for _, object := range built.Objects {
		object.Origin.Rendered = object.Origin.File == ""
		object.Origin.Place = k.placeOf(object.Origin.Place)
		object.Origin.BuiltFrom = dir
		object.IsInstalledOnce = len(object.Defines) > 0 && ssautils.AnyInMetadata(object.Document().Object, ifNotPresentSelector)
		if !object.IsIgnored {
			result.Objects = append(result.Objects, object.Object)
		} else if skipped := object.Document().Object; isAwaited(skipped) {
			result.Awaits = append(result.Awaits, object.Object)
			if !k.env.Settings.Complete {
				assume(result, "these objects exist, which Flux skips", object.Key.String(), "Flux still waits for them")
			}
		}
		if object.Key.Kind == "Service" {
			result.MayRecreate = result.MayRecreate || k.Spec.Force || ssautils.AnyInMetadata(object.Document().Object, forceSelector)
		}
		if !object.IsIgnored && object.Key.Kind != "Secret" { // a name could be a part of its values
			unset.Insert(object.Origin.Unset...)
		}
	}
	for _, name := range sets.List(unset) {
		assume(result, "these unset variables are meant to be empty", name, "To keep the text ${NAME}, write $${NAME}")
	}
	a := &applier{k.Kustomization, k.flags, k.env.Settings.Exclude, built.Objects}
	result.Deploy = a.deploy
	result.Remover = a
	return result
}

// isAwaited reports whether an object is in the first two stages of ApplyAllStaged. The controller's library is newer than
// ours, and has CSIDrivers there, too.
func isAwaited(object *unstructured.Unstructured) bool {
	return stageOf(object) < 2 || object.GetKind() == "CSIDriver"
}

// placeOf converts a place that the worker has returned.
func (k *kustomization) placeOf(local manifests.Place) manifests.Place {
	if local.File == "" {
		return k.document.Place
	}
	return manifests.Place{File: k.env.Settings.NameOf(local.File), Line: local.Line}
}

// asUnstructured returns a Kustomization as Flux's libraries take it.
func asUnstructured(k *kustomizev1.Kustomization) unstructured.Unstructured {
	content, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(k) // it was decoded from JSON
	return unstructured.Unstructured{Object: content}
}
