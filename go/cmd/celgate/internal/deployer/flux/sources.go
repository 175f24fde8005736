package flux

import (
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
)

// source is the sourceRef of a Flux Kustomization.
type source struct{ Kind, Name string }

// bootstrapSource is the GitRepository that `flux bootstrap` writes for the repository that it is in.
var bootstrapSource = source{"GitRepository", "flux-system"}

// choose finds the Flux Kustomizations for this repository among the documents, and warns about doubtful ones.
func (l *layout) choose(documents []*manifests.Document) {
	var all []*kustomization
	paths := map[source][]string{}
	for _, document := range documents {
		if k := l.parse(document); k != nil {
			all = append(all, k)
			if l.isForRepository(k) && !slices.Contains(paths[k.SourceRef], k.path) {
				paths[k.SourceRef] = append(paths[k.SourceRef], k.path)
			}
		}
	}
	l.foreign = foreignSources(documents, l.Settings.Root)
	maps.DeleteFunc(l.foreign, func(s source, _ bool) bool { return len(paths[s]) > 1 }) // that is no coincidence
	var lost, foreign []string
	for _, k := range all {
		switch name := fmt.Sprintf("%s (%s)", k.Path, k.Place); {
		case l.isForRepository(k):
			l.written = append(l.written, k)
		case slices.Contains(paths[k.SourceRef], k.path):
			foreign = append(foreign, name)
		case len(paths[k.SourceRef]) > 0 && !l.foreign[k.SourceRef] && !files.Exists(k.path) && !strings.Contains(k.Path, "${"):
			lost = append(lost, name)
		}
	}
	if len(lost) > 0 {
		l.Repository.Warn("the repository lacks these paths of Flux Kustomizations: " + display.Names(lost))
	}
	if len(foreign) > 0 {
		l.Repository.Warn(
			"these paths of Flux Kustomizations are not followed, as no git remote has the name of their source: " + display.Names(foreign))
	}
}

// foreignSources returns the GitRepositories among the documents that are other repositories than the one
// in root. Forks and mirrors have other owners and hosts, so only the last part of a URL is compared.
func foreignSources(documents []*manifests.Document, root string) map[source]bool {
	urls := map[source][]string{}
	for _, d := range documents {
		if url, _, _ := unstructured.NestedString(d.Object.Object, "spec", "url"); url != "" {
			s := source{d.Object.GetKind(), d.Object.GetName()}
			urls[s] = append(urls[s], url)
		}
	}
	if len(urls) == 0 {
		return nil
	}
	own := map[string]bool{}
	for _, url := range slices.Concat(repository.RemoteURLs(root), urls[bootstrapSource], []string{filepath.Base(root)}) {
		own[repositoryName(url)] = true
	}
	foreign := map[source]bool{}
	for s, all := range urls {
		foreign[s] = !slices.ContainsFunc(all, func(url string) bool { return own[repositoryName(url)] || strings.Contains(url, "${") })
	}
	return foreign
}

func repositoryName(url string) string {
	return strings.ToLower(strings.TrimSuffix(path.Base(url), ".git"))
}
