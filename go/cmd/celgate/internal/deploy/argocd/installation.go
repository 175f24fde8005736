package argocd

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gobwas/glob"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

const (
	defaultNamespace = "argocd"
	buildOptionsKey  = "kustomize.buildOptions"
)

// installation has the settings of Argo CD.
type installation struct {
	namespace string
	// config has the keys of argocd-cm. isKnown is true if the cluster has that ConfigMap, so that a missing key has its default.
	config  map[string]string
	isKnown bool

	exclusions, inclusions []resourceFilter
}

// findInstallation returns the installation that serves the Applications of a namespace.
func findInstallation(env *gitops.Environment, namespace string) *installation {
	configured := env.Settings.ArgoCD
	candidates := []string{namespace, defaultNamespace}
	if configured.Namespace != "" {
		candidates = []string{configured.Namespace}
	}
	in := &installation{namespace: candidates[0], config: map[string]string{}}
	for _, candidate := range slices.Compact(candidates) {
		if found := env.Get(gitops.Key{GroupKind: schema.GroupKind{Kind: "ConfigMap"}, Namespace: candidate, Name: "argocd-cm"}); found != nil {
			data, _, err := unstructured.NestedNullCoercingStringMap(found.Object.Object, "data")
			maps.Copy(in.config, data)
			in.namespace = candidate
			in.isKnown = err == nil
			break
		}
	}
	maps.Copy(in.config, configured.Config)
	return in
}

// Namespace returns that of the installation that serves the units of a namespace.
func Namespace(env *gitops.Environment, namespace string) string {
	return findInstallation(env, namespace).namespace
}

func (in *installation) parseFilters() error {
	return errors.Join(in.decode("resource.exclusions", &in.exclusions), in.decode("resource.inclusions", &in.inclusions))
}

func (in *installation) decode(key string, into any) error {
	text := []byte(in.config[key])
	err := new(manifests.AliasLimit).Check(text)
	if err == nil {
		err = yaml.Unmarshal(text, into)
	}
	if err != nil {
		return fmt.Errorf("%s of argocd-cm: %w", key, err)
	}
	return nil
}

// resourceFilter selects kinds. An empty list matches everything.
type resourceFilter struct{ APIGroups, Kinds, Clusters []string }

// neverSynced are Argo CD's coreExcludedResources.
var neverSynced = []resourceFilter{
	{APIGroups: []string{"events.k8s.io", "metrics.k8s.io"}},
	{APIGroups: []string{""}, Kinds: []string{"Event"}},
	{APIGroups: []string{"coordination.k8s.io"}, Kinds: []string{"Lease"}},
}

// excludes mirrors Argo CD's IsExcludedResource.
func (in *installation) excludes(kind schema.GroupKind, server string) bool {
	allows := func(patterns []string, text string) bool {
		return len(patterns) == 0 || slices.ContainsFunc(patterns, func(pattern string) bool { return matches(pattern, text) })
	}
	isForCluster := func(f resourceFilter) bool { return allows(f.Clusters, server) }
	selects := func(f resourceFilter) bool {
		hasKind := len(f.Kinds) == 0 || slices.Contains(f.Kinds, "*") || slices.Contains(f.Kinds, kind.Kind)
		return hasKind && allows(f.APIGroups, kind.Group) && isForCluster(f)
	}
	return slices.ContainsFunc(slices.Concat(neverSynced, in.exclusions), selects) ||
		slices.ContainsFunc(in.inclusions, isForCluster) && !slices.ContainsFunc(in.inclusions, selects)
}

// matches reports whether a glob matches a text. An invalid glob matches nothing.
func matches(pattern, text string, separators ...rune) bool {
	defer func() { _ = recover() }() // the library panics on some invalid patterns
	compiled, err := glob.Compile(pattern, separators...)
	return err == nil && compiled.Match(text)
}

// The cluster in which Argo CD runs.
const (
	LocalServer = "https://kubernetes.default.svc"
	LocalName   = "in-cluster"
)

// registration is a cluster as Argo CD knows it. Its name or its server is "" if the repository does not tell.
type registration struct {
	name, server, project, namespaces string
	// secret is the zero value unless a Secret registers the cluster.
	secret gitops.Key
}

// findCluster returns the cluster of a valid destination.
func findCluster(env *gitops.Environment, d api.Destination) registration {
	var known []registration
	for _, c := range env.Settings.Clusters {
		if c.Server != "" {
			known = append(known, registration{name: c.Name, server: c.Server, project: c.Project})
		}
	}
	for _, secret := range secretsOfType(env, "cluster") {
		data := SecretData(secret)
		maps.DeleteFunc(data, func(_, value string) bool { return value == manifests.Encrypted })
		known = append(known, registration{data["name"], data["server"], data["project"], data["namespaces"], gitops.KeyOf(secret.Object)})
	}
	server := strings.TrimRight(d.Server, "/")
	for _, c := range append(known, registration{name: LocalName, server: LocalServer}) {
		c.server = strings.TrimRight(c.server, "/")
		if d.Name != "" && c.name == d.Name || server != "" && c.server == server {
			return c
		}
	}
	return registration{name: d.Name, server: server}
}

// destination returns a gitops.Result.Destination.
func (c registration) destination() string {
	if c.server == LocalServer {
		return ""
	}
	return cmp.Or(c.name, c.server)
}

// SecretTypeLabel marks the Secrets that Argo CD reads.
const SecretTypeLabel = "argocd.argoproj.io/secret-type"

// secretsOfType returns the Secrets that register clusters or repositories.
func secretsOfType(env *gitops.Environment, secretType string) []*manifests.Document {
	return env.List(schema.GroupKind{Kind: "Secret"}, labels.Set{SecretTypeLabel: secretType})
}

// SecretData returns the decoded values of a Secret. Those that SOPS has encrypted are manifests.Encrypted.
func SecretData(secret *manifests.Document) map[string]string {
	values := map[string]string{}
	for _, field := range []string{"data", "stringData"} {
		texts, _, _ := unstructured.NestedNullCoercingStringMap(secret.Object.Object, field)
		for key, text := range texts {
			if strings.HasPrefix(text, manifests.Encrypted) {
				text = manifests.Encrypted
			} else if decoded, err := base64.StdEncoding.DecodeString(text); field == "data" && err == nil {
				text = string(decoded)
			}
			values[key] = text
		}
	}
	return values
}
