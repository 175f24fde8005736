// Package appset generates the Applications of an ApplicationSet as Argo CD 3.6 does. Comments name the functions in its
// directory applicationset that the code mirrors.
package appset

import (
	"bytes"
	"cmp"
	"context"
	"strings"
	"sync"

	"github.com/google/uuid"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// controllerName is that of the ServiceAccount and the field manager.
const controllerName = "argocd-applicationset-controller"

var setKind = schema.GroupVersionKind{Group: argocd.Group, Version: "v1alpha1", Kind: "ApplicationSet"}

// Controller deploys ApplicationSets.
var Controller = gitops.Controller{Kind: setKind.GroupKind(), IsOwner: true, Build: build}

// location is a git repository. Path is a directory that is expected in it.
type location struct{ URL, Revision, Path string }

// The worker asks only for what its generators need, so that the build is not repeated for other changes of the cluster.
var (
	findSource   = worker.NewCallback[location, sourcetree.Source]("source of a git generator")
	findClusters = worker.NewCallback[string, registry]("clusters of Argo CD")
	generate     = worker.Register("generating Applications", generateInWorker)
)

func generateInWorker(_ context.Context, r *request) (*reply, error) {
	clusters := sync.OnceValue(func() registry { return findClusters.Call(r.Installation.Namespace) })
	g := &generation{request: r, open: r.openSource, clusters: clusters}
	return g.run(), nil
}

func (r *request) openSource(at location) (*sourcetree.FS, error) {
	found := findSource.Call(at)
	if missing := found.Missing(r.Downloads); len(missing) > 0 {
		return nil, &unchecked{*argocd.NotDownloaded(missing)}
	}
	return found.Open(r.Downloads)
}

func build(ctx context.Context, env *gitops.Environment, set *manifests.Document) *gitops.Result {
	encoded := manifests.Encode(set.Object.Object["spec"])
	if set.Object.Object["sops"] != nil && bytes.Contains(encoded, []byte(manifests.Encrypted)) {
		return gitops.Unchecked(cause.Encrypted, "SOPS has encrypted values of its spec")
	}
	r := &request{Owner: ownerOf(set), Spec: encoded, Unresolved: set.Unresolved, Installation: findInstallation(env, set.Object.GetNamespace()), Downloads: env.Settings.Downloads}
	generated, err := generate.Run(ctx, env.Workers, r,
		findSource.Handle(func(at location) (sourcetree.Source, error) {
			return argocd.Locate(env, &api.Source{RepoURL: at.URL, TargetRevision: at.Revision, Path: at.Path}), nil
		}),
		findClusters.Handle(func(namespace string) (registry, error) { return findRegistry(env, namespace), nil }))
	if err != nil {
		return gitops.Failed("%s", err)
	}
	result := &gitops.Result{Failures: generated.Failures, Unchecked: generated.Unchecked, Assumptions: generated.Assumptions, Used: generated.Used}
	for _, app := range generated.Applications {
		document := *set
		if document.Object, err = convert[unstructured.Unstructured](app); err != nil {
			return gitops.Failed("%s", err)
		}
		document.Rendered = true
		result.Objects = append(result.Objects, gitops.NewObject(&document))
	}
	result.Remover = newRemover(set.Object, r.Installation)
	result.Deploy = func(ctx context.Context, target *deployer.Target) error {
		for _, i := range generated.EmptyGenerators {
			target.Cluster.Warnf("%s: spec.generators[%d] generates no Application. Check its paths and selectors", gitops.KeyOf(set.Object), i)
		}
		return create(ctx, target, result.Objects, r.Installation.Namespace)
	}
	return result
}

// ownerOf gives an ApplicationSet the UID that an owner reference requires.
func ownerOf(set *manifests.Document) metav1.ObjectMeta {
	key := gitops.KeyOf(set.Object)
	uid := types.UID(uuid.NewSHA1(uuid.Nil, []byte(key.String())).String())
	return metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name, UID: uid}
}

// create sends the Applications as CreateOrUpdate does, which does not apply them.
func create(ctx context.Context, target *deployer.Target, apps []gitops.Object, namespace string) error {
	request := gitops.AsController(target.Request, namespace, controllerName)
	request.Store = target.Deploys()
	if request.AsDeployed {
		request.Operation = ""
		request.Options = kubeclient.Options{FieldManager: controllerName, DryRun: request.DryRun}
	}
	for _, app := range apps {
		entry := deployment.Entry{Document: app.Document()}
		if err := target.DeployPart(app.Part(target), func(target *deployer.Target) error { return target.Send(ctx, entry, request) }); err != nil {
			return err
		}
	}
	return nil
}

// installation has the settings of Argo CD that affect ApplicationSets.
type installation struct {
	Namespace string
	// IsKnown is true if the cluster has argocd-cmd-params-cm.
	IsKnown                        bool
	NewGlobbing, HiddenDirectories bool
	// Policy is the default of applicationsSync, or "".
	Policy          string
	AllowsOwnPolicy bool
}

func findInstallation(env *gitops.Environment, namespace string) installation {
	in := installation{Namespace: argocd.Namespace(env, namespace), AllowsOwnPolicy: true}
	found := env.Get(gitops.Key{GroupKind: schema.GroupKind{Kind: "ConfigMap"}, Namespace: in.Namespace, Name: "argocd-cmd-params-cm"})
	if found == nil {
		return in
	}
	get := func(key string) string {
		value, _, _ := unstructured.NestedString(found.Object.Object, "data", key)
		return value
	}
	isEnabled := func(key string) bool { return strings.EqualFold(get(key), "true") }
	in.IsKnown = true
	in.NewGlobbing = isEnabled("applicationsetcontroller.enable.new.git.file.globbing")
	in.HiddenDirectories = isEnabled("reposerver.include.hidden.directories")
	in.Policy = get("applicationsetcontroller.policy")
	override := strings.ToLower(get("applicationsetcontroller.enable.policy.override"))
	in.AllowsOwnPolicy = override == "true" || override != "false" && in.Policy == ""
	return in
}

// remover deletes the Applications of an ApplicationSet.
type remover struct {
	key gitops.Key
	// namespace is that of Argo CD.
	namespace    string
	policy       string
	hasFinalizer bool
}

// newRemover mirrors DefaultPolicy.
func newRemover(set *unstructured.Unstructured, in installation) *remover {
	policy := cmp.Or(in.Policy, "sync")
	if own, _, _ := unstructured.NestedString(set.Object, "spec", "syncPolicy", "applicationsSync"); in.AllowsOwnPolicy {
		policy = cmp.Or(own, policy)
	}
	return &remover{key: gitops.KeyOf(set), namespace: in.Namespace, policy: policy, hasFinalizer: len(set.GetFinalizers()) > 0}
}

// Prune implements gitops.Remover.
func (r *remover) Prune(gitops.Leftover) gitops.Fate {
	if r.policy != "sync" && r.policy != "create-delete" {
		return gitops.Kept("%s has the policy %s", r.key, r.policy)
	}
	return gitops.Deleted("%s no longer generates it", r.key)
}

// Finalize implements gitops.Remover. Only a finalizer lets removeOwnerReferencesOnDeleteAppSet run before the garbage collector.
func (r *remover) Finalize(app gitops.Leftover) gitops.Fate {
	if fate := r.Prune(app); !fate.IsDeleted && r.hasFinalizer {
		return fate
	}
	return gitops.Deleted("%s is deleted", r.key)
}

// AsUser implements gitops.Remover.
func (r *remover) AsUser(request cluster.Request) cluster.Request {
	return gitops.AsController(request, r.namespace, controllerName)
}
