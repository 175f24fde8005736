package appset

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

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

// registry has the clusters that are registered in Argo CD.
type registry struct {
	// Clusters are sorted by name.
	Clusters []settings.ManagedCluster
	// IsDeclared is true if the settings list clusters. The user then answers for those whose Secrets cannot be read.
	IsDeclared bool
	// Missing says why there may be further clusters, or is "".
	Missing string
}

// findRegistry combines cluster Secrets and settings. A cluster of the settings replaces a Secret with its name.
func findRegistry(env *gitops.Environment, namespace string) (r registry) {
	required := labels.Set{argocd.SecretTypeLabel: "cluster"}
	byName := map[string]settings.ManagedCluster{}
	for _, secret := range env.List(schema.GroupKind{Kind: "Secret"}, required) {
		if secret.Object.GetNamespace() != namespace {
			continue
		}
		if cluster, isReadable := clusterOf(secret); isReadable {
			byName[cluster.Name] = cluster
		} else {
			r.Missing = fmt.Sprintf("%s has encrypted or unknown values", gitops.KeyOf(secret.Object))
		}
	}
	for _, cluster := range env.Settings.Clusters {
		hasOtherArgoCD := cluster.Server == argocd.LocalServer && len(cluster.EntryPoints) > 0 && cluster.Name != env.Name()
		if cluster.Server != "" && !hasOtherArgoCD {
			cluster.Labels = labels.Merge(cluster.Labels, required)
			byName[cluster.Name] = cluster
			r.IsDeclared = true
			r.Missing = ""
		}
	}
	if len(byName) == 0 {
		r.Missing = cmp.Or(r.Missing, "the repository deploys no cluster Secret")
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		r.Clusters = append(r.Clusters, byName[name])
	}
	return r
}

// clusterOf reads what identifies a cluster. The credentials may be encrypted, as they are not used.
func clusterOf(secret *manifests.Document) (cluster settings.ManagedCluster, isReadable bool) {
	data := argocd.SecretData(secret)
	cluster = settings.ManagedCluster{
		Name: data["name"], Server: data["server"], Project: data["project"],
		Labels: secret.Object.GetLabels(), Annotations: secret.Object.GetAnnotations(),
	}
	text := fmt.Sprint(cluster)
	isUnresolved := func(name string) bool { return slices.Contains(secret.Unresolved, name) }
	return cluster, !strings.Contains(text, manifests.Encrypted) && !slices.ContainsFunc(manifests.VariablesIn(text), isUnresolved)
}
