package flux

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

func sourceKey(kind, namespace, name string) gitops.Key {
	return gitops.Key{GroupKind: sourcev1.GroupVersion.WithKind(kind).GroupKind(), Namespace: namespace, Name: name}
}

// bootstrapSource is the GitRepository that `flux bootstrap` writes for the repository that it is in.
var bootstrapSource = sourceKey(sourcev1.GitRepositoryKind, systemNamespace, systemNamespace)

func needsDownloads(missing []pulled.Request) *gitops.Result {
	result := gitops.Unchecked(cause.NeedsDownload, "%s %s", missing[0], pulled.ErrMissing)
	result.Unchecked[0].Needs = "`celgate pull`"
	result.Unchecked[0].Downloads = missing
	return result
}

func missingSource(key gitops.Key) *gitops.Result {
	result := gitops.Unchecked(cause.UnknownObject, "unknown: %s. Correct the reference, or add the source with --with FILE", key)
	result.Needs = []gitops.Key{key}
	return result
}

// sourceResolver follows a source to those that it includes or copies from.
type sourceResolver struct {
	env         *gitops.Environment
	assumptions []apiserver.Assumption
	needs       []gitops.Key
	steps       int
	// wantsArchive is true if the source must be a packaged chart, which a checkout is not.
	wantsArchive bool
}

// find returns a source that can be opened, or else the result of the unit. The unit expects path in the source.
func (r *sourceResolver) find(key gitops.Key, path string) (sourcetree.Source, *gitops.Result) {
	found, problem := r.resolve(key, path)
	if problem != nil {
		return sourcetree.Source{}, problem
	}
	if missing := found.Missing(r.env.Settings.Downloads); len(missing) > 0 {
		return sourcetree.Source{}, needsDownloads(missing)
	}
	return found, nil
}

// addTo adds what the source rests on to the result of its unit.
func (r *sourceResolver) addTo(result *gitops.Result) {
	result.Assumptions = append(result.Assumptions, r.assumptions...)
	result.Needs = append(result.Needs, r.needs...)
}

// maxSourceSteps ends cycles, and sources that double with each level.
const maxSourceSteps = 200

func (r *sourceResolver) resolve(key gitops.Key, path string) (sourcetree.Source, *gitops.Result) {
	r.steps++
	if r.steps > maxSourceSteps {
		return sourcetree.Source{}, gitops.Failed("%s includes itself, or more than %d sources", key, maxSourceSteps)
	}
	path = sourcetree.Clean(path)
	r.env.Require(key)
	switch d := r.env.Get(key); {
	case key.Kind == sourcev1.ExternalArtifactKind:
		return r.generated(key, path)
	case !slices.Contains([]string{sourcev1.GitRepositoryKind, sourcev1.OCIRepositoryKind, sourcev1.BucketKind}, key.Kind):
		return sourcetree.Source{}, gitops.Unchecked(cause.NotRendered, "celgate does not read sources of the kind %q", key.Kind)
	case d == nil:
		return r.absent(key, path)
	case key.Kind == sourcev1.GitRepositoryKind:
		return r.git(d, path)
	case key.Kind == sourcev1.OCIRepositoryKind:
		return r.oci(d, path)
	}
	return sourcetree.Source{}, gitops.Unchecked(cause.NotRendered, "celgate does not download %s", key)
}

func (r *sourceResolver) checkout(artifact *sourcetree.Artifact) sourcetree.Source {
	checkout := r.env.Checkout()
	checkout.Artifact = artifact
	return checkout
}

// absent resolves a source that something outside the repository creates, such as Terraform.
func (r *sourceResolver) absent(key gitops.Key, path string) (sourcetree.Source, *gitops.Result) {
	checkout := r.checkout(&sourcetree.Artifact{})
	if key == bootstrapSource {
		return checkout, nil
	}
	if path == "." || !files.Exists(filepath.Join(checkout.Root, path)) { // every repository has a root
		return sourcetree.Source{}, missingSource(key)
	}
	if key.Kind == sourcev1.GitRepositoryKind && r.env.Get(bootstrapSource) != nil { // the cluster has the checkout under another name
		r.needs = append(r.needs, key)
		return checkout, nil
	}
	r.assumptions = append(r.assumptions, apiserver.Assumption{
		Fact: "these sources exist, and are this repository", Subject: key.String(), Advice: addWith,
	})
	return checkout, nil
}

func (r *sourceResolver) git(d *manifests.Document, path string) (sourcetree.Source, *gitops.Result) {
	var repository sourcev1.GitRepository
	if problem := decode(d, &repository); problem != nil {
		return sourcetree.Source{}, problem
	}
	spec := repository.Spec
	artifact := &sourcetree.Artifact{Ignore: ptr.Deref(spec.Ignore, ""), SparseCheckout: spec.SparseCheckout}
	for _, include := range spec.Include {
		other, problem := r.resolve(sourceKey(sourcev1.GitRepositoryKind, repository.Namespace, include.GitRepositoryRef.Name), include.GetFromPath())
		if problem != nil {
			return sourcetree.Source{}, problem
		}
		artifact.Includes = append(artifact.Includes, sourcetree.Include{Source: other, From: include.GetFromPath(), To: include.GetToPath()})
	}
	reference := gitReference(spec)
	revision := strings.TrimPrefix(reference.Version, branchPrefix) + reference.Range
	if gitops.KeyOf(d.Object) == bootstrapSource || r.env.IsCheckout(spec.URL, revision, path) {
		checkout := r.checkout(artifact)
		if !spec.RecurseSubmodules {
			checkout.Submodules = r.env.Submodules()
		}
		return checkout, nil
	}
	return sourcetree.Source{Remote: reference, Artifact: artifact}, requireKnown(d, "spec.url or spec.ref", spec.URL, revision)
}

const branchPrefix = "refs/heads/"

// gitReference has the precedence of Clone in Flux's git client.
func gitReference(spec sourcev1.GitRepositorySpec) pulled.Reference {
	reference := pulled.Reference{Kind: pulled.Git, URL: spec.URL, SkipSubmodules: !spec.RecurseSubmodules}
	switch ref := ptr.Deref(spec.Reference, sourcev1.GitRepositoryRef{}); {
	case ref.Commit != "" || ref.Name != "":
		reference.Version = cmp.Or(ref.Commit, ref.Name)
	case ref.Tag != "":
		reference.Version = "refs/tags/" + ref.Tag
	case ref.SemVer != "":
		reference.Range = ref.SemVer
	default:
		reference.Version = branchPrefix + cmp.Or(ref.Branch, "master")
	}
	return reference
}

func (r *sourceResolver) oci(d *manifests.Document, path string) (sourcetree.Source, *gitops.Result) {
	var repository sourcev1.OCIRepository
	if problem := decode(d, &repository); problem != nil {
		return sourcetree.Source{}, problem
	}
	var artifact *sourcetree.Artifact
	if repository.GetLayerOperation() != sourcev1.OCILayerCopy {
		artifact = &sourcetree.Artifact{Ignore: ptr.Deref(repository.Spec.Ignore, "")}
	}
	if !r.wantsArchive && r.env.IsCheckout(repository.Spec.URL, "", path) { // CI may push the repository as an artifact
		return r.checkout(artifact), nil
	}
	reference := ociReference(&repository)
	return sourcetree.Source{Remote: reference, Artifact: artifact}, requireKnown(d, "spec.url or spec.ref", reference.URL, reference.Version, reference.Range)
}

// ociReference mirrors getArtifactRef of source-controller.
func ociReference(repository *sourcev1.OCIRepository) pulled.Reference {
	reference := pulled.Reference{Kind: pulled.OCI, URL: repository.Spec.URL, MediaType: repository.GetLayerMediaType()}
	if ref := ptr.Deref(repository.Spec.Reference, sourcev1.OCIRepositoryRef{}); ref.Digest == "" && ref.SemVer != "" {
		reference.Range = ref.SemVer
		reference.Filter = ref.SemverFilter
	} else {
		reference.Version = cmp.Or(ref.Digest, ref.Tag)
	}
	return reference
}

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
