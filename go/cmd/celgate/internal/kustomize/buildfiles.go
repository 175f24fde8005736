package kustomize

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// Limits of one build. Bases that include each other twice double the work with each level.
const (
	maxBuildFiles = 20_000
	maxBuildBytes = 128 << 20
)

// buildFiles is the repository's file system as kustomize sees it. It enforces the limits of a build, and edits the first
// kustomization if origins are tracked or a deployer has changes.
type buildFiles struct {
	// FileSystem resolves paths and removes clones. All contents come from source.
	filesys.FileSystem
	*build
	source *files.FS

	// read has the paths of the files so far, and bytes their size.
	read    []string
	bytes   int
	aliases manifests.AliasLimit
	// generatorFiles are copied into ConfigMaps and Secrets as they are.
	generatorFiles map[string]bool
	// kustomizations has those that were read, by their directories.
	kustomizations map[string]*types.Kustomization
	// refusal is the first one. Kustomize hides some errors of reading.
	refusal error
	// hasSchema is true if a kustomization has the field openapi.
	hasSchema, tracksOrigins bool
	// resources are the paths that kustomizations list as resources, and generated the objects of their generators.
	resources []string
	generated []writtenObject
}

func (b *build) newFiles(tracksOrigins bool) *buildFiles {
	return &buildFiles{
		FileSystem: filesys.MakeFsOnDisk(), build: b, source: files.New(b.Allowed...), aliases: manifests.AliasLimit{Inline: true},
		generatorFiles: map[string]bool{}, kustomizations: map[string]*types.Kustomization{}, tracksOrigins: tracksOrigins,
	}
}

func (f *buildFiles) refuse(err error) error {
	f.refusal = cmp.Or(f.refusal, err)
	return err
}

// ReadFile implements filesys.FileSystem.
func (f *buildFiles) ReadFile(path string) ([]byte, error) {
	isAssumed := f.Changes != nil && f.Changes.Resources != nil && path == filepath.Join(f.Dir, konfig.DefaultKustomizationFileName())
	if !isAssumed && (!files.Exists(path) || files.IsDir(path)) {
		return f.source.ReadFile(path) // kustomize tries several names, and tries each directory as a file
	}
	var text []byte
	var err error
	if isAssumed {
		text, err = f.prepare(path, []byte("{}"))
	} else {
		text, err = f.load(path)
	}
	if err != nil {
		return nil, f.refuse(fmt.Errorf("%s: %w", path, err))
	}
	return text, nil
}

func (f *buildFiles) load(path string) ([]byte, error) {
	canonical := files.Canonical(path)
	if f.Remote && isClone(canonical) {
		f.source.Allow(filepath.Dir(canonical))
	}
	content, err := f.source.ReadFile(path)
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	f.read = append(f.read, canonical)
	f.bytes += len(content)
	if len(f.read) > maxBuildFiles || f.bytes > maxBuildBytes {
		return nil, fmt.Errorf("the build reads more than %d files or %d MiB, which is the limit", maxBuildFiles, maxBuildBytes>>20)
	}
	text, err := manifests.Normalize(content)
	if err != nil {
		return nil, err
	}
	if err := f.checkAliases(text); err != nil {
		return nil, err
	}
	switch {
	case f.generatorFiles[canonical]:
		return content, nil
	case isKustomization(filepath.Base(path)):
		return f.prepare(path, text)
	case manifests.HasExtension(path):
		return text, nil
	}
	return content, nil
}

// checkAliases leaves syntax errors to kustomize.
func (f *buildFiles) checkAliases(text []byte) error {
	for document := range bytes.SplitSeq(text, []byte("\n---")) {
		if err := f.aliases.Check(document); manifests.IsAliasLimit(err) {
			return err
		}
	}
	return nil
}

// isClone reports whether a file is in a repository that kustomize has cloned.
func isClone(path string) bool {
	return strings.HasPrefix(path, filepath.Join(files.Canonical(os.TempDir()), "kustomize-"))
}

// prepare takes note of a kustomization, and returns the text that kustomize gets.
func (f *buildFiles) prepare(path string, text []byte) ([]byte, error) {
	dir := filepath.Dir(path)
	k := &types.Kustomization{}
	if err := k.Unmarshal(text); err != nil {
		if bytes.Contains(text, []byte(FluxGroup)) && dir != f.Dir {
			return text, nil // a resource with this name
		}
		return nil, err
	}
	k.FixKustomization()
	if dir == f.Dir && f.Changes != nil {
		f.Changes.apply(k)
	}
	f.kustomizations[dir] = k
	f.hasSchema = f.hasSchema || len(k.OpenAPI) > 0
	f.noteSources(path, k)
	for _, source := range generatorFilesOf(k) {
		f.generatorFiles[files.Canonical(filepath.Join(dir, source))] = true
	}
	references := referencesOf(k)
	if at := slices.IndexFunc(references, isRemote); at >= 0 && !f.Remote {
		return nil, remoteError(references[at])
	}
	if dir != f.Dir || f.Changes == nil && !f.tracksOrigins {
		return text, nil
	}
	// Flux adds this to an empty kustomization, which kustomize would reject.
	if f.tracksOrigins || k.CheckEmpty() != nil {
		k.BuildMetadata = append(k.BuildMetadata, types.OriginAnnotations)
	}
	edited, err := yaml.Marshal(k)
	if err != nil {
		return nil, fmt.Errorf("editing the kustomization: %w", err)
	}
	return edited, f.checkAliases(edited)
}
