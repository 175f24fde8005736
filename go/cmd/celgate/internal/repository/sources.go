package repository

import (
	"fmt"
	"maps"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// source is the sourceRef of a Flux Kustomization.
type source struct{ Kind, Name string }

// bootstrapSource is the GitRepository that `flux bootstrap` writes for the repository that it is in.
var bootstrapSource = source{"GitRepository", "flux-system"}

// chooseFlux finds the Flux Kustomizations for this repository among the documents, and warns about doubtful ones.
func (r *Repository) chooseFlux(documents []*manifests.Document) {
	var all []*fluxKustomization
	paths := map[source][]string{}
	for _, document := range documents {
		if f := r.readFlux(document); f != nil {
			if all = append(all, f); r.follows(f) && !slices.Contains(paths[f.SourceRef], f.path) {
				paths[f.SourceRef] = append(paths[f.SourceRef], f.path)
			}
		}
	}
	r.foreign = foreignSources(documents, r.options.Root)
	maps.DeleteFunc(r.foreign, func(s source, _ bool) bool { return len(paths[s]) > 1 }) // that is no coincidence
	var lost, foreign []string
	for _, f := range all {
		switch name := fmt.Sprintf("%s (%s)", f.Path, f.Place); {
		case r.follows(f):
			r.flux = append(r.flux, f)
		case slices.Contains(paths[f.SourceRef], f.path):
			foreign = append(foreign, name)
		case len(paths[f.SourceRef]) > 0 && !r.foreign[f.SourceRef] && !exists(f.path) && !strings.Contains(f.Path, "${"):
			lost = append(lost, name)
		}
	}
	if len(lost) > 0 {
		r.warnings = append(r.warnings, "the repository lacks these paths of Flux Kustomizations: "+display.Names(lost))
	}
	if len(foreign) > 0 {
		r.warnings = append(r.warnings,
			"these paths of Flux Kustomizations are not followed, as no git remote has the name of their source: "+display.Names(foreign))
	}
}

// foreignSources returns the GitRepositories among the documents that stand for other repositories than the one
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
	remotes, _ := exec.Command("git", "-C", root, "config", "--get-regexp", `^remote\..*\.url$`).Output() // it may have none
	own := map[string]bool{}
	for _, url := range slices.Concat(strings.Fields(string(remotes)), urls[bootstrapSource], []string{filepath.Base(root)}) {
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
