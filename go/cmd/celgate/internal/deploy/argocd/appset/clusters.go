package appset

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// hiddenAnnotations are excludedClusterAnnotations. The first has a copy of the credentials.
var hiddenAnnotations = []string{
	corev1.LastAppliedConfigAnnotation, "argocd.argoproj.io/tracking-id", "argocd.argoproj.io/installation-id",
	"argocd.argoproj.io/refresh", "argocd.argoproj.io/refresh-timestamp", "argocd.argoproj.io/hydrate", "argocd.argoproj.io/hydrate-timestamp",
}

type clusterGenerator struct {
	Selector metav1.LabelSelector `json:"selector"`
	Template applicationTemplate  `json:"template"`
	Values   generatorValues      `json:"values"`
	FlatList bool                 `json:"flatList"`
}

func (c *clusterGenerator) overrides() applicationTemplate { return c.Template }

// generate mirrors ClusterGenerator.GenerateParams.
func (c *clusterGenerator) generate(g *generation, _ int) (rows []parameters, err error) {
	written := c.Selector.DeepCopy()
	selectsAll := len(written.MatchLabels)+len(written.MatchExpressions) == 0
	selector, err := metav1.LabelSelectorAsSelector(metav1.AddLabelToSelector(written, argocd.SecretTypeLabel, "cluster"))
	if err != nil {
		return nil, fmt.Errorf("clusters.selector: %w", err)
	}
	g.usesClusters = true
	registry := g.clusters()
	needsLocal := selectsAll
	for _, cluster := range registry.Clusters {
		if selector.Matches(labels.Set(cluster.Labels)) {
			rows = append(rows, g.clusterParameters(cluster))
			needsLocal = needsLocal && cluster.Server != argocd.LocalServer
		}
	}
	// Unknown Secrets would change a flat list, and could give labels to the local cluster.
	if registry.Missing != "" && (c.FlatList || len(registry.Clusters) == 0 && !selectsAll) {
		return nil, unknownClusters(registry.Missing)
	}
	if needsLocal && (registry.Missing == "" || !readsMetadata(g.Spec)) {
		rows = append(rows, parameters{"name": argocd.LocalName, "nameNormalized": argocd.LocalName, "server": argocd.LocalServer, "project": ""})
	}
	if err := g.addValues(rows, c.Values); err != nil {
		return nil, fmt.Errorf("clusters.%w", err)
	}
	if c.FlatList {
		return []parameters{{"clusters": rows}}, nil
	}
	return rows, nil
}

// readsMetadata reports whether a template in a spec may read the labels or annotations of a cluster.
func readsMetadata(spec []byte) bool {
	return slices.ContainsFunc(strings.Split(string(spec), "{{")[1:], func(rest string) bool {
		action, _, _ := strings.Cut(rest, "}}")
		return strings.Contains(action, "metadata")
	})
}

func unknownClusters(reason string) error {
	return uncheckedf(cause.UnknownObject, "the clusters generator needs the clusters that are registered in Argo CD, but %s. %s", reason, listClusters)
}

const listClusters = "List them under `clusters` in celgate.yaml, with name, server and labels"

// clusterParameters mirrors getClusterParameters.
func (g *generation) clusterParameters(cluster settings.ManagedCluster) parameters {
	row := parameters{"name": cluster.Name, "nameNormalized": normalize(cluster.Name), "server": cluster.Server, "project": cluster.Project}
	annotations := maps.Clone(cluster.Annotations)
	for _, key := range hiddenAnnotations {
		delete(annotations, key)
	}
	if !g.spec.GoTemplate {
		addPrefixed(row, "metadata.labels.", cluster.Labels)
		addPrefixed(row, "metadata.annotations.", annotations)
		return row
	}
	metadata := parameters{"labels": maps.Clone(cluster.Labels)}
	if len(cluster.Annotations) > 0 {
		metadata["annotations"] = annotations
	}
	row["metadata"] = metadata
	return row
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
