package argocd

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

var namespaceKind = schema.GroupKind{Kind: "Namespace"}

// addNamespace mirrors Argo CD's autoCreateNamespace and syncNamespace. A manifest of the namespace takes precedence.
func (a *application) addNamespace() {
	key := gitops.Key{GroupKind: namespaceKind, Name: a.Destination.Namespace}
	if !a.hasOption("CreateNamespace=true") || key.Name == "" || slices.ContainsFunc(a.tasks, func(t task) bool { return t.Key == key }) {
		return
	}
	document := &manifests.Document{Place: a.origin.Place, BuiltFrom: a.origin.BuiltFrom, Rendered: true, Object: &unstructured.Unstructured{}}
	document.Object.SetGroupVersionKind(namespaceKind.WithVersion("v1"))
	document.Object.SetName(key.Name)
	managed := a.SyncPolicy.ManagedNamespaceMetadata
	if managed != nil {
		document.AddMetadata(managed.Labels, managed.Annotations)
		document.AddMetadata(nil, map[string]string{optionsAnnotation: "ServerSideApply=true"})
	}
	t := task{Object: gitops.NewObject(document), Phase: preSync, isDestination: true}
	t.IsImplied = managed == nil
	a.tasks = append(a.tasks, t)
}

// isWorthReporting is for the verdict on an implied Namespace, which many Applications may share.
func isWorthReporting(t *task, v *cluster.Response, target *deployer.Target) bool {
	isNew := v.Operation != settings.Update
	hasFinding := v.Decision == cluster.Denied || v.Decision == cluster.Undecided || v.IsWarned() || v.IsAudited()
	if t.IsImplied {
		return isNew && hasFinding
	}
	return isNew || hasFinding || target.Pass != nil
}

// isDefinedElsewhere reports whether a namespace has metadata, which CreateNamespace=true alone cannot have given it.
func isDefinedElsewhere(server *apiserver.Server, name string) bool {
	mapping, err := server.Find(namespaceKind.WithVersion("v1"))
	if err != nil {
		return false
	}
	existing, _ := server.Get(mapping, name)
	return existing != nil && (len(existing.GetLabels()) > 1 || len(existing.GetAnnotations()) > 0) // the server adds one label
}
