package argocd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// project has the restrictions of an AppProject. A nil project permits everything.
type project struct {
	name, file string

	SourceRepos, SourceNamespaces                          []string
	Destinations                                           []api.Destination
	ClusterResourceWhitelist, ClusterResourceBlacklist     []kindPattern
	NamespaceResourceWhitelist, NamespaceResourceBlacklist []kindPattern
}

type kindPattern struct{ Group, Kind, Name string }

// findProject mirrors Argo CD's GetAppProjectByName. It returns nil if the restrictions are not known.
func (a *application) findProject(env *gitops.Environment) *project {
	p := &project{name: a.Project}
	key := gitops.Key{GroupKind: schema.GroupKind{Group: Group, Kind: "AppProject"}, Namespace: a.installation.namespace, Name: p.name}
	found := env.Get(key)
	if p.name != "default" {
		env.Require(key)
	}
	// Argo CD creates the default project. Any namespace counts, as that of Argo CD may not be known.
	hasName := func(other *manifests.Document) bool { return other.Object.GetName() == p.name }
	if found == nil && p.name != "default" && !slices.ContainsFunc(env.List(key.GroupKind, nil), hasName) {
		a.result.Needs = append(a.result.Needs, key)
	}
	if found == nil || len(found.Unresolved) > 0 || json.Unmarshal(manifests.Encode(found.Object.Object["spec"]), p) != nil {
		return nil
	}
	p.file = found.File
	if a.installation.config["globalProjects"] != "" {
		a.assume("AppProjects permit these Applications", "celgate does not implement globalProjects")
		return nil
	}
	for _, secret := range secretsOfType(env, "repository") {
		repository := SecretData(secret)
		if repository["project"] == p.name || repository["project"] == manifests.Encrypted {
			p.SourceRepos = append(p.SourceRepos, strings.Replace(repository["url"], manifests.Encrypted, "*", 1))
		}
	}
	if a.cluster.project == p.name {
		for _, namespace := range splitList(cmp.Or(a.cluster.namespaces, "*")) {
			p.Destinations = append(p.Destinations, api.Destination{Server: "*", Namespace: namespace})
		}
	}
	return p
}

// checkApplication mirrors Argo CD's IsAppNamespacePermitted and ValidatePermissions.
func (p *project) checkApplication(a *application) error {
	if p == nil {
		return nil
	}
	if a.isInOtherNamespace() && !p.servesNamespace(a.key.Namespace) {
		return p.forbid("Applications in namespace %q. Add it to sourceNamespaces", a.key.Namespace)
	}
	for _, s := range a.allSources() {
		if !p.permitsRepository(s.RepoURL) {
			return p.forbid("the repository %q. Add it to sourceRepos", secrets.StripFromURLs(s.RepoURL))
		}
	}
	return p.checkDestination(a.cluster, a.Destination.Namespace)
}

// forbid returns the error for what a project does not permit. The text must end with the field to edit.
func (p *project) forbid(format string, args ...any) error {
	return fmt.Errorf("AppProject %s does not permit %s in %s", p.name, fmt.Sprintf(format, args...), p.file)
}

// servesNamespace takes each regular expression for a match, as Argo CD's dialect is not Go's.
func (p *project) servesNamespace(namespace string) bool {
	return slices.ContainsFunc(p.SourceNamespaces, func(pattern string) bool { return strings.HasPrefix(pattern, "/") || matches(pattern, namespace) })
}

// permitsRepository mirrors Argo CD's IsSourcePermitted. A negated pattern permits all that it does not forbid.
func (p *project) permitsRepository(url string) (isPermitted bool) {
	for _, entry := range p.SourceRepos {
		pattern, isNegated := strings.CutPrefix(entry, "!")
		isMatch := entry == "*" || matches(normalizeURL(pattern), normalizeURL(url), '/')
		if isMatch && isNegated {
			return false
		}
		isPermitted = isPermitted || isMatch || isNegated
	}
	return isPermitted
}

// normalizeURL mirrors Argo CD's NormalizeGitURL.
func normalizeURL(url string) string {
	url = strings.ToLower(strings.TrimSpace(url))
	if strings.Contains(url, "@") && !strings.Contains(url, "://") {
		url = strings.Replace(url, ":", "/", 1)
	}
	return strings.TrimPrefix(strings.TrimSuffix(url, ".git"), "ssh://")
}

// checkDestination mirrors Argo CD's isDestinationMatched. A name or server that is not known may match any pattern.
func (p *project) checkDestination(c registration, namespace string) error {
	permits := func(entry, text string) bool {
		pattern, isNegated := strings.CutPrefix(entry, "!")
		return matches(pattern, text) != isNegated
	}
	forbids := func(entry, text string) bool {
		return text != "" && strings.HasPrefix(entry, "!") && !permits(entry, text)
	}
	isForCluster := func(d api.Destination) bool {
		return c.name != "" && permits(d.Name, c.name) || c.server != "" && permits(d.Server, c.server)
	}
	isPermitted := slices.ContainsFunc(p.Destinations, func(d api.Destination) bool {
		return permits(d.Namespace, namespace) && (isForCluster(d) || c.name == "" && d.Name != "" || c.server == "" && d.Server != "")
	})
	isForbidden := slices.ContainsFunc(p.Destinations, func(d api.Destination) bool {
		return permits(d.Namespace, namespace) && (forbids(d.Name, c.name) || forbids(d.Server, c.server)) ||
			isForCluster(d) && forbids(d.Namespace, namespace)
	})
	if isPermitted && !isForbidden {
		return nil
	}
	return p.forbid("namespace %q of cluster %q. Add it to destinations", namespace, cmp.Or(c.name, c.server))
}

// checkObject mirrors Argo CD's validateSyncPermissions. The key has a namespace if its kind has one.
func (p *project) checkObject(c registration, key gitops.Key) error {
	if p == nil {
		return nil
	}
	isIn := func(list []kindPattern) bool {
		return slices.ContainsFunc(list, func(pattern kindPattern) bool { return pattern.matches(key) })
	}
	refuse := func(field string) error {
		return p.forbid("%s. See its %s", key.GroupKind, field)
	}
	switch {
	case key.Namespace == "" && !isIn(p.ClusterResourceWhitelist):
		return refuse("clusterResourceWhitelist")
	case key.Namespace == "" && isIn(p.ClusterResourceBlacklist):
		return refuse("clusterResourceBlacklist")
	case key.Namespace == "":
		return nil
	case p.NamespaceResourceWhitelist != nil && !isIn(p.NamespaceResourceWhitelist):
		return refuse("namespaceResourceWhitelist")
	case isIn(p.NamespaceResourceBlacklist):
		return refuse("namespaceResourceBlacklist")
	}
	return p.checkDestination(c, key.Namespace)
}

func (p kindPattern) matches(key gitops.Key) bool {
	isMatch, _ := path.Match(p.Group+"/"+p.Kind+"/"+cmp.Or(p.Name, "*"), key.Group+"/"+key.Kind+"/"+key.Name)
	return isMatch
}
