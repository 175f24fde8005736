package flux

import (
	"cmp"
	"context"
	"encoding/json"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// Instances deploys the source and the Kustomization that Flux Operator documents for spec.sync of a FluxInstance.
var Instances = gitops.Controller{Kind: schema.GroupKind{Group: "fluxcd.controlplane.io", Kind: "FluxInstance"}, Build: buildInstance}

const operatorName = "flux-operator"

// instance has the fields that the objects for spec.sync depend on.
type instance struct {
	Metadata struct{ Namespace string }
	Spec     struct {
		Sync      *struct{ Name, Kind, URL, Ref, Path, Interval, PullSecret, Provider string }
		Cluster   struct{ Multitenant bool }
		Kustomize struct{ Patches []types.Patch }
	}
}

// read rejects unknown fields only in spec.sync.
func (i *instance) read(d *manifests.Document) error {
	whole := []byte(asJSON(d.Object.Object))
	wanted := []byte(asJSON(mapAt(d.Object.Object, "spec")["sync"]))
	return cmp.Or(json.Unmarshal(whole, i), yaml.UnmarshalStrict(wanted, &i.Spec.Sync))
}

func buildInstance(ctx context.Context, env *gitops.Environment, d *manifests.Document) *gitops.Result {
	var i instance
	if err := i.read(d); err != nil {
		return gitops.Unchecked(cause.NotRendered, "celgate cannot read its spec: %s", err)
	}
	result := gitops.Unchecked(cause.NotRendered, "celgate does not render Flux's own components")
	if i.Spec.Sync == nil || i.Spec.Sync.Kind == sourcev1.BucketKind {
		return result
	}
	objects, err := syncTask.Run(ctx, env.Workers, &i)
	if err != nil {
		return gitops.Failed("building the objects of spec.sync: %s", err)
	}
	for _, object := range *objects {
		generated := *d
		generated.Object = object
		generated.Rendered = true
		result.Objects = append(result.Objects, gitops.NewObject(&generated))
	}
	result.Deploy = func(ctx context.Context, target *deployer.Target) error {
		request := gitops.ServerSide(gitops.AsController(target.Request, systemNamespace, operatorName), operatorName)
		request.Store = target.Deploys()
		for _, object := range result.Objects {
			send := func(target *deployer.Target) error {
				return target.Send(ctx, deployment.Entry{Document: object.Document()}, request)
			}
			if err := target.DeployPart(object.Part(target), send); err != nil {
				return err
			}
		}
		return nil
	}
	return result
}

func (i *instance) syncObjects() []any {
	wanted := i.Spec.Sync
	namespace := cmp.Or(i.Metadata.Namespace, systemNamespace)
	name := cmp.Or(wanted.Name, namespace)
	from := map[string]any{"interval": cmp.Or(wanted.Interval, "1m"), "url": wanted.URL, "ref": map[string]string{"name": wanted.Ref}}
	if wanted.Kind == sourcev1.OCIRepositoryKind {
		from["ref"] = map[string]string{"tag": wanted.Ref}
	}
	if wanted.PullSecret != "" {
		from["secretRef"] = map[string]string{"name": wanted.PullSecret}
	}
	if wanted.Provider != "" {
		from["provider"] = wanted.Provider
	}
	spec := map[string]any{"interval": "10m", "prune": true, "path": wanted.Path, "sourceRef": map[string]string{"kind": wanted.Kind, "name": name}}
	if i.Spec.Cluster.Multitenant {
		spec["serviceAccountName"] = owner.Field
	}
	metadata := map[string]string{"namespace": namespace, "name": name}
	return []any{
		map[string]any{"apiVersion": sourcev1.GroupVersion.String(), "kind": wanted.Kind, "metadata": metadata, "spec": from},
		map[string]any{"apiVersion": kustomizev1.GroupVersion.String(), "kind": kustomizev1.KustomizationKind, "metadata": metadata, "spec": spec},
	}
}

// patches returns those that may be for the objects of spec.sync. They often add spec.decryption.
func (i *instance) patches() (patches []types.Patch) {
	for _, p := range i.Spec.Kustomize.Patches {
		var header metav1.TypeMeta
		_ = yaml.Unmarshal([]byte(p.Patch), &header) // a JSON patch has a target instead
		if p.Target != nil || header.Kind == kustomizev1.KustomizationKind || header.Kind == i.Spec.Sync.Kind {
			patches = append(patches, types.Patch{Patch: p.Patch, Target: p.Target})
		}
	}
	return patches
}

var syncTask = worker.Register(operatorName, func(_ context.Context, i *instance) (*[]*unstructured.Unstructured, error) {
	const input = "sync.yaml"
	kustomization, _ := yaml.Marshal(types.Kustomization{Resources: []string{input}, Patches: i.patches()})
	list, _ := yaml.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": i.syncObjects()}) // plain data
	built, err := kustomize.BuildInMemory(kustomization, input, list)
	if err != nil {
		return nil, err
	}
	var objects []*unstructured.Unstructured
	for _, r := range built.Resources() {
		content, err := r.Map()
		if err != nil {
			return nil, err
		}
		objects = append(objects, &unstructured.Unstructured{Object: content})
	}
	return &objects, nil
})
