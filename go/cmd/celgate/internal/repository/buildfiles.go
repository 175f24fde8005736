package repository

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// Limits of one build. Bases that include each other twice double the work with each level.
const (
	maxBuildFiles = 20_000
	maxBuildBytes = 128 << 20
)

// buildFiles is the file system as a build sees it. It enforces limits, and changes the first kustomization if
// kustomize is to track origins or to make Flux's changes.
type buildFiles struct {
	filesys.FileSystem
	*build
	files, bytes int
	aliases      manifests.AliasLimit
	// generatorFiles are copied into ConfigMaps and Secrets as they are.
	generatorFiles map[string]bool
	// parsed are the files that kustomize reads as YAML.
	parsed []string
	// failure is the first refusal. Kustomize hides some errors of reading.
	failure error
	// hasSchema is true if a kustomization has the field openapi.
	hasSchema, tracksOrigins bool
	// resources are the paths that kustomizations list as resources, and generated the objects of their generators.
	resources []string
	generated []writtenObject
}

func (b *build) newFiles(tracksOrigins bool) *buildFiles {
	return &buildFiles{FileSystem: filesys.MakeFsOnDisk(), build: b, generatorFiles: map[string]bool{}, tracksOrigins: tracksOrigins}
}

// ReadFile implements filesys.FileSystem.
func (f *buildFiles) ReadFile(path string) ([]byte, error) {
	if f.Generated != nil && path == filepath.Join(f.Dir, konfig.DefaultKustomizationFileName()) {
		k := &types.Kustomization{Resources: f.Generated}
		f.noteSources(path, k)
		return f.change(k)
	}
	info, err := os.Stat(path)
	if err != nil || info.IsDir() {
		return f.FileSystem.ReadFile(path)
	}
	text, err := f.read(path, info)
	if err != nil {
		f.failure = cmp.Or(f.failure, fmt.Errorf("%s: %w", path, err))
	}
	return text, err
}

func (f *buildFiles) read(path string, info os.FileInfo) ([]byte, error) {
	f.files, f.bytes = f.files+1, f.bytes+int(info.Size())
	switch {
	case !info.Mode().IsRegular():
		return nil, errors.New("it is not a regular file")
	case f.files > maxBuildFiles || f.bytes > maxBuildBytes:
		return nil, fmt.Errorf("the build reads more than %d files or %d MiB, which is the limit", maxBuildFiles, maxBuildBytes>>20)
	case f.LoadAnywhere && !contains(f.Root, canonical(path)) && !(f.Remote && isClone(path)):
		return nil, errors.New("it is outside the repository")
	}
	text, err := f.FileSystem.ReadFile(path)
	if err != nil {
		return nil, err
	}
	normal, err := manifests.Normalize(text)
	if err != nil {
		return nil, err
	}
	for document := range bytes.SplitSeq(normal, []byte("\n---")) {
		if err := f.aliases.Check(document); manifests.IsAliasLimit(err) {
			return nil, err
		}
	}
	own := isKustomization(filepath.Base(path))
	if !own && (!manifests.HasExtension(path) || f.generatorFiles[canonical(path)]) {
		return text, nil
	}
	if f.parsed = append(f.parsed, path); !own {
		return normal, nil
	}
	return f.readKustomization(path, normal)
}

// causeOf returns a syntax error in one of the files, whose line and likely cause kustomize does not tell, or else err.
func (f *buildFiles) causeOf(err error) error {
	for _, path := range slices.Backward(f.parsed) {
		text, _ := readText(path) // it was read before
		if wrong := manifests.CheckSyntax(path, text); wrong != nil && filepath.Ext(path) != ".json" {
			return wrong
		}
	}
	return err
}

// isClone reports whether a file is in a repository that kustomize has cloned.
func isClone(path string) bool {
	return strings.HasPrefix(path, filepath.Join(canonical(os.TempDir()), "kustomize-"))
}

func (f *buildFiles) readKustomization(path string, text []byte) ([]byte, error) {
	k := &types.Kustomization{}
	if err := k.Unmarshal(text); err != nil {
		if bytes.Contains(text, []byte(fluxGroup)) && filepath.Dir(path) != f.Dir {
			return text, nil // a resource with this name
		}
		return nil, err
	}
	k.FixKustomization()
	f.hasSchema = f.hasSchema || len(k.OpenAPI) > 0
	for _, source := range generatorFilesOf(k) {
		f.generatorFiles[canonical(filepath.Join(filepath.Dir(path), source))] = true
	}
	references := referencesOf(k)
	if at := slices.IndexFunc(references, isRemote); at >= 0 && !f.Remote {
		return nil, fmt.Errorf("%s is remote, and %w", withoutCredentials.ReplaceAllString(references[at], "//"), errRemote)
	}
	if f.noteSources(path, k); filepath.Dir(path) != f.Dir || f.Flux == nil && !f.tracksOrigins {
		return text, nil
	}
	return f.change(k)
}

var withoutCredentials = regexp.MustCompile(`//[^/]*@`)

// change returns the text of the first kustomization.
func (f *buildFiles) change(k *types.Kustomization) ([]byte, error) {
	if f.Flux != nil {
		f.Flux.change(k, f.Dir)
	}
	// Flux adds this to an empty kustomization, which kustomize would reject.
	if f.tracksOrigins || k.CheckEmpty() != nil {
		k.BuildMetadata = append(k.BuildMetadata, types.OriginAnnotations)
	}
	return yaml.Marshal(k)
}
