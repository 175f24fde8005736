package flux

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	fluxkustomize "github.com/fluxcd/pkg/kustomize"
	ssautils "github.com/fluxcd/pkg/ssa/utils"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

var buildTask = worker.Register("kustomize-controller", func(ctx context.Context, b *buildRequest) (*buildReply, error) {
	reply := &buildReply{}
	if err := b.run(ctx, reply); err != nil {
		reply.fail(manifests.Place{}, err)
	}
	return reply, nil
})

// buildRequest asks a worker for the objects of a Kustomization.
type buildRequest struct {
	Kustomization *kustomizev1.Kustomization
	Source        sourcetree.Source
	Options       kustomize.Options
	Variables     *variables
}

// buildReply has canonical paths, which are empty for what is not in the checkout.
type buildReply struct {
	// Objects are in the order in which they are applied.
	Objects  []*preparedObject
	Failures []*deployment.Failure
	// Dir is spec.path. Directories also has the bases and components that its kustomization lists.
	Dir               string
	Directories, Read []string
	// UnknownField is the first that Flux drops from the kustomization.
	UnknownField string
}

// Outcome is for the debug log.
func (r *buildReply) Outcome() (objects int, failed bool) { return len(r.Objects), len(r.Failures) > 0 }

func (r *buildReply) fail(place manifests.Place, err error) {
	r.Failures = append(r.Failures, &deployment.Failure{Place: place, Cause: cause.BuildFailed, Text: err.Error()})
}

// claim records a file or directory of the build, which a failure may keep kustomize from reading.
func (r *buildReply) claim(tree *sourcetree.FS, name string) {
	switch local := tree.Local(name); {
	case local == "":
	case tree.IsDir(name):
		r.Directories = append(r.Directories, local)
	default:
		r.Read = append(r.Read, local)
	}
}

// checkDuplicates mirrors ResMap.Replace, which the controller calls after each substitution.
func (r *buildReply) checkDuplicates() {
	seen := map[string]bool{}
	for _, object := range r.Objects {
		id := object.content.GetAPIVersion() + " " + object.Key.String()
		if seen[id] && len(unknownIn(&object.Origin, id)) == 0 {
			r.fail(object.Origin.Place, fmt.Errorf("with the values of their variables, two objects are %s", object.Key))
		}
		seen[id] = true
	}
}

// run mirrors KustomizationReconciler.reconcile, up to the first request. Unlike that, it goes on after an object has failed.
func (b *buildRequest) run(ctx context.Context, reply *buildReply) error {
	built, err := b.kustomize(reply)
	if err != nil {
		return err
	}
	if err := b.Variables.checkNames(ctx); err != nil {
		return err
	}
	for _, object := range built {
		place := manifests.Place{File: object.File, Line: object.Line}
		unset := b.Variables.unsetIn(object.JSON)
		prepared, err := b.postBuild(ctx, place, object.JSON)
		if err != nil {
			reply.Failures = append(reply.Failures, &deployment.Failure{Place: place, Cause: cause.BuildFailed, Text: err.Error(), Unset: unset})
		}
		for _, p := range prepared {
			p.Origin.Unset = unset
		}
		reply.Objects = append(reply.Objects, prepared...)
	}
	reply.checkDuplicates()
	sortForApply(reply.Objects)
	return nil
}

func (b *buildRequest) kustomize(reply *buildReply) ([]kustomize.Object, error) {
	tree, err := b.Source.Open(b.Options.Downloads)
	if err != nil {
		return nil, err
	}
	dir := sourcetree.Clean(b.Kustomization.Spec.Path)
	if _, err := tree.Resolve(dir); err != nil {
		return nil, fmt.Errorf("kustomization path not found: %w", err)
	}
	if !tree.IsDir(dir) {
		return nil, fmt.Errorf("spec.path must be a directory, but %s is a file", dir)
	}
	reply.Dir = tree.Local(dir)
	place := manifests.Place{Line: 1}
	if file := kustomize.FileIn(tree, dir); file != "" {
		place.File = tree.Local(file)
		reply.UnknownField = unknownFieldIn(tree, file)
	}
	if place.File != "" { // an ArtifactGenerator may have copied it without its directory
		reply.Dir = filepath.Dir(place.File)
	}
	if reply.Dir != "" {
		reply.Directories = []string{reply.Dir}
	}
	top, err := generate(tree, dir, b.Kustomization)
	if err != nil {
		return nil, err
	}
	var generated types.Kustomization
	_ = generated.Unmarshal(top) // the build reports the error
	for _, name := range slices.Concat(generated.Resources, generated.Components) {
		reply.claim(tree, path.Join(dir, name))
	}
	b.Options.AsFlux = true
	built := kustomize.BuildSource(tree, dir, top, b.Options)
	reply.Read = append(reply.Read, built.Read...)
	if built.Failure != nil {
		built.Failure.Place = place
		if kustomize.FileIn(tree, dir) == "" && strings.Contains(built.Failure.Text, "missing Resource metadata") {
			built.Failure.Text += "\nFlux applies every YAML file below " + dir + ". List other files in .sourceignore"
		}
		reply.Failures = append(reply.Failures, built.Failure)
	}
	return built.Objects, nil
}

// postBuild returns what Flux applies for a built object. That is nothing for a kustomization, and several objects for a list.
func (b *buildRequest) postBuild(ctx context.Context, place manifests.Place, encoded []byte) (prepared []*preparedObject, err error) {
	encoded, unresolved, err := b.Variables.substitute(ctx, encoded)
	if err != nil {
		return nil, err
	}
	objects, err := ssautils.ReadObjects(bytes.NewReader(encoded))
	if err != nil || len(objects) == 0 && !bytes.Contains(encoded, []byte(types.KustomizationVersion)) {
		return nil, errors.New("an object needs an apiVersion, a kind and a metadata.name, which must be strings") // err would quote it
	}
	for _, object := range objects {
		prepared = append(prepared, prepare(b.Kustomization, &manifests.Document{Place: place, Object: object, Substituted: true, Unresolved: unresolved}))
	}
	return prepared, nil
}

// generate returns the kustomization that Flux builds for a directory.
//
// Flux's generator reads only the disk, so it gets a temporary directory with the names that it looks for. The manifests are
// empty there. It would only parse them, which the build does again, within its limits.
func generate(tree *sourcetree.FS, dir string, k *kustomizev1.Kustomization) ([]byte, error) {
	dirs := []string{dir}
	for _, component := range k.Spec.Components {
		if name := path.Join(dir, component); tree.IsDir(name) {
			dirs = append(dirs, name)
		}
	}
	contents := skeletonOf(tree, dir)
	file := kustomize.FileIn(tree, dir)
	if file != "" {
		text, err := tree.ReadFile(file)
		if err != nil {
			return nil, err
		}
		contents[0].Data = text
	}
	root, remove, err := files.TempTree(dirs, contents)
	if err != nil {
		return nil, fmt.Errorf("writing to the temporary directory, which TMPDIR selects: %w", err)
	}
	defer remove()
	generated, _, _, err := fluxkustomize.NewGenerator(root, asUnstructured(k)).GenerateManifest(filepath.Join(root, dir))
	if err != nil {
		return nil, fmt.Errorf("%s: %s", cmp.Or(file, dir), manifests.WithoutValues(strings.ReplaceAll(err.Error(), root, ".")))
	}
	return generated, nil
}

// skeletonOf returns empty files for the outermost kustomizations at or below a directory, and for the manifests outside them.
func skeletonOf(tree *sourcetree.FS, dir string) (contents []files.Content) {
	if file := kustomize.FileIn(tree, dir); file != "" {
		return []files.Content{{Name: file}}
	}
	children, _ := tree.List(dir) // it is a directory
	for _, child := range children {
		name := path.Join(dir, child)
		switch resolved, _ := tree.Resolve(name); {
		case resolved != name: // Flux unpacks no symlinks
		case tree.IsDir(name):
			contents = append(contents, skeletonOf(tree, name)...)
		case manifests.HasExtension(name):
			contents = append(contents, files.Content{Name: name})
		}
	}
	return contents
}

// unknownFieldIn returns the quoted field for which kustomize would reject a kustomization, or "". The generator drops it.
func unknownFieldIn(tree *sourcetree.FS, file string) string {
	text, _ := tree.ReadFile(file) // generate reports the error
	_, field, _ := strings.Cut(fmt.Sprint(new(types.Kustomization).Unmarshal(text)), "json: unknown field ")
	return field
}
