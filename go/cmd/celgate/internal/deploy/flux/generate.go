package flux

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	fluxkustomize "github.com/fluxcd/pkg/kustomize"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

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
