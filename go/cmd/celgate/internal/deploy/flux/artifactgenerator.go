package flux

import (
	"cmp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

var artifactGeneratorKind = schema.GroupKind{Group: "source.extensions.fluxcd.io", Kind: "ArtifactGenerator"}

// artifactGenerator has the implemented fields of source-watcher's type.
type artifactGenerator struct {
	metav1.ObjectMeta `json:"metadata"`
	Spec              struct {
		CommonMetadata any `json:"commonMetadata"`
		Sources        []struct {
			Alias     string `json:"alias"`
			Kind      string `json:"kind"`
			Name      string `json:"name"`
			Namespace string `json:"namespace"`
		} `json:"sources"`
		Artifacts []struct {
			Name           string          `json:"name"`
			Revision       string          `json:"revision"`
			OriginRevision string          `json:"originRevision"`
			Copy           []copyOperation `json:"copy"`
		} `json:"artifacts"`
	} `json:"spec"`
}

type copyOperation struct {
	From     string   `json:"from"`
	To       string   `json:"to"`
	Exclude  []string `json:"exclude"`
	Strategy string   `json:"strategy"`
	Optional bool     `json:"optional"`
}

// generated resolves an ExternalArtifact.
func (r *sourceResolver) generated(key gitops.Key, path string) (sourcetree.Source, *gitops.Result) {
	var unreadable *gitops.Result
	for _, d := range r.env.List(artifactGeneratorKind, nil) {
		if d.Object.GetNamespace() != key.Namespace {
			continue
		}
		var generator artifactGenerator
		if problem := decode(d, &generator); problem != nil {
			unreadable = problem
			continue
		}
		for _, artifact := range generator.Spec.Artifacts {
			if artifact.Name == key.Name {
				return r.copies(d, &generator, artifact.Copy)
			}
		}
	}
	if unreadable == nil && r.env.Get(key) == nil {
		return r.absent(key, path)
	}
	return sourcetree.Source{}, cmp.Or(unreadable, gitops.Unchecked(cause.NotRendered, "no ArtifactGenerator makes %s", key))
}

func (r *sourceResolver) copies(d *manifests.Document, generator *artifactGenerator, operations []copyOperation) (sourcetree.Source, *gitops.Result) {
	sources := map[string]gitops.Key{}
	for _, s := range generator.Spec.Sources {
		sources["@"+s.Alias] = sourceKey(s.Kind, cmp.Or(s.Namespace, generator.Namespace), s.Name)
	}
	artifact := &sourcetree.Artifact{}
	for _, operation := range operations {
		alias, from, _ := strings.Cut(operation.From, "/")
		key, isSource := sources[alias]
		to, isArtifact := strings.CutPrefix(operation.To, "@artifact/")
		switch {
		case !isSource || !isArtifact:
			return sourcetree.Source{}, gitops.Failed("%s copies from %q to %q, but must copy from the alias of a source to @artifact/",
				gitops.KeyOf(d.Object), operation.From, operation.To)
		case !slices.Contains([]string{"", "Overwrite", "Merge"}, operation.Strategy):
			return sourcetree.Source{}, gitops.Unchecked(cause.NotRendered, "celgate does not implement the strategy %q of %s", operation.Strategy, gitops.KeyOf(d.Object))
		}
		other, problem := r.resolve(key, strings.TrimRight(from, "*"))
		problem = cmp.Or(requireKnown(d, "spec.artifacts", from, to), problem)
		if problem != nil {
			return sourcetree.Source{}, problem
		}
		artifact.Copies = append(artifact.Copies, sourcetree.Copy{
			Source: other, From: from, To: to, Exclude: operation.Exclude, Merge: operation.Strategy == "Merge", Optional: operation.Optional,
		})
	}
	return sourcetree.Source{Artifact: artifact}, nil
}
