package argocd

import (
	"cmp"
	"encoding/base64"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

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
