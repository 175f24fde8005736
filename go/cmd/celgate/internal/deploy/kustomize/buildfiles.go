package kustomize

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// Limits of one build. Bases that include each other twice double the work with each level.
const (
	maxBuildFiles = 20_000
	maxBuildBytes = 128 << 20
)

// buildFiles is the repository's file system as kustomize sees it. It enforces the limits of a build, and edits
// kustomizations to use downloads and to track origins.
type buildFiles struct {
	// FileSystem resolves paths and removes clones. All contents come from disk, tree and mounts.
	filesys.FileSystem
	*build
	disk   *files.FS
	mounts []*mount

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

	// missing is what is not downloaded. lacksChanges is true if that could change the other objects, as a component can.
	missing      []pulled.Request
	lacksChanges bool
	// fetched has the texts that are not from the disk.
	fetched    [][]byte
	namespaces inheritance
	// readsOnly is true if kustomize does not run, so that nothing needs to be edited.
	readsOnly bool
}

func (b *build) newFiles(tracksOrigins bool) *buildFiles {
	if b.inflated == nil {
		b.inflated = map[string]string{}
	}
	return &buildFiles{
		FileSystem: filesys.MakeFsOnDisk(), build: b, disk: files.New(b.Allowed...), aliases: manifests.AliasLimit{Inline: true},
		generatorFiles: map[string]bool{}, kustomizations: map[string]*types.Kustomization{}, tracksOrigins: tracksOrigins, namespaces: inheritance{},
	}
}

func (f *buildFiles) refuse(err error) error {
	f.refusal = cmp.Or(f.refusal, err)
	return err
}

// ReadFile implements filesys.FileSystem.
func (f *buildFiles) ReadFile(path string) ([]byte, error) {
	if f.top != nil && filepath.Dir(path) == f.Dir && path == f.kustomizationIn(f.Dir) {
		return f.loadTop(path)
	}
	if info, err := f.filesAt(path).Stat(path); err != nil || info.IsDir() {
		return f.filesAt(path).ReadFile(path) // kustomize tries several names, and tries each directory as a file
	}
	text, err := f.load(path)
	if err != nil {
		return nil, f.refuse(fmt.Errorf("%s: %w", path, err))
	}
	return text, nil
}

// kustomizationIn returns the file that a directory has, or would have.
func (f *buildFiles) kustomizationIn(dir string) string {
	return cmp.Or(FileIn(f.filesAt(dir), dir), filepath.Join(dir, konfig.DefaultKustomizationFileName()))
}

func (f *buildFiles) loadTop(path string) ([]byte, error) {
	f.read = append(f.read, path)
	text, err := f.prepare(path, f.top)
	if err = cmp.Or(err, f.aliases.CheckEach(text)); err != nil {
		return nil, f.refuse(fmt.Errorf("%s: %w", path, err))
	}
	return text, nil
}

// readText reads a file without counting or editing it.
func (f *buildFiles) readText(path string) ([]byte, error) {
	content, err := f.filesAt(path).ReadFile(path)
	if err != nil {
		return nil, err
	}
	return manifests.Normalize(content)
}

func (f *buildFiles) load(path string) ([]byte, error) {
	canonical := f.canonical(path)
	if f.Remote && isClone(canonical) {
		f.disk.Allow(filepath.Dir(canonical))
	}
	content, err := f.filesAt(path).ReadFile(path)
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	f.read = append(f.read, canonical)
	if f.mountOf(path) != nil {
		f.fetched = append(f.fetched, content)
	}
	if err := f.count(content); err != nil {
		return nil, err
	}
	text, err := manifests.Normalize(content)
	if err != nil {
		return nil, err
	}
	if err := f.aliases.CheckEach(text); err != nil && !(f.generatorFiles[canonical] && manifests.IsRecursive(err)) {
		return nil, err
	}
	switch {
	case f.generatorFiles[canonical]:
		return content, nil
	case isKustomization(filepath.Base(path)):
		return f.prepare(path, text)
	case manifests.HasExtension(path):
		return text, checkEncoding(content, text)
	}
	return content, checkEncoding(content, text)
}

func (f *buildFiles) count(content []byte) error {
	f.bytes += len(content)
	if len(f.read) > maxBuildFiles || f.bytes > maxBuildBytes {
		return fmt.Errorf("the build reads more than %d files or %d MiB, which is the limit", maxBuildFiles, maxBuildBytes>>20)
	}
	return nil
}

// checkEncoding fails for a text in UTF-16 that kustomize would not read whole. It splits documents before it decodes them.
func checkEncoding(content, text []byte) error {
	isUTF16 := bytes.IndexByte(content, 0) >= 0 && bytes.IndexByte(text, 0) < 0
	if !isUTF16 {
		return nil
	}
	if content[0] != 0xff && content[0] != 0xfe {
		return errors.New("kustomize cannot read UTF-16 without a byte-order mark. Save the file as UTF-8")
	}
	documents, _ := decodeAll(text) // kustomize reports syntax errors
	if len(documents) > 1 && slices.ContainsFunc(documents[1:], func(d *yamlv3.Node) bool { return d.Tag != "!!null" }) {
		return errors.New("of a file in UTF-16, kustomize reads only the first document, and drops the others. Save it as UTF-8")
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
	if err := manifests.CheckInline(inlineTexts(k)...); err != nil {
		return nil, err
	}
	f.kustomizations[dir] = k
	f.hasSchema = f.hasSchema || len(k.OpenAPI) > 0
	if f.AsFlux && len(k.OpenAPI) > 0 {
		openapi.Schema() // loads the built-in schema first
	}
	f.noteSources(path, k)
	for _, source := range generatorFilesOf(k) {
		f.generatorFiles[f.canonical(filepath.Join(dir, source))] = true
	}
	if f.readsOnly {
		return text, nil
	}
	return f.edit(path, text, k)
}

// inlineTexts returns the strings of a kustomization that can be YAML.
func inlineTexts(k *types.Kustomization) []string {
	texts := slices.Concat(k.Transformers, k.Generators, k.Validators)
	//lint:ignore SA1019 kustomize still reads this field
	for _, patch := range slices.Concat(k.Patches, k.PatchesJson6902) {
		texts = append(texts, patch.Patch, patch.Path)
	}
	//lint:ignore SA1019 kustomize still reads this field
	for _, patch := range k.PatchesStrategicMerge {
		texts = append(texts, string(patch)) // kustomize first tries to parse even a path
	}
	return texts
}

// edit returns the text unchanged unless the build needs another kustomization than the written one.
func (f *buildFiles) edit(path string, text []byte, written *types.Kustomization) ([]byte, error) {
	k := new(*written)
	if err := f.useDownloads(path, k); err != nil {
		return nil, err
	}
	isFirst := filepath.Dir(path) == f.Dir
	if isChanged := isFirst && f.tracksOrigins || !reflect.DeepEqual(k, written); !isChanged {
		return text, nil
	}
	// A kustomization whose resources are not downloaded may be empty now, which kustomize would reject.
	if isFirst && f.tracksOrigins || k.CheckEmpty() != nil {
		k.BuildMetadata = append(k.BuildMetadata, types.OriginAnnotations)
	}
	edited, err := yaml.Marshal(k)
	if err != nil {
		return nil, fmt.Errorf("editing the kustomization: %w", err)
	}
	return edited, f.aliases.CheckEach(edited)
}

// useDownloads replaces what kustomize would download or render, unless a flag leaves that to kustomize.
func (f *buildFiles) useDownloads(path string, k *types.Kustomization) error {
	dir := filepath.Dir(path)
	if err := f.checkContainment(dir, k); err != nil {
		return err
	}
	if !f.Remote && slices.ContainsFunc(referencesOf(k), isRemote) {
		if err := f.mountBases(dir, k); err != nil {
			return err
		}
	}
	if f.isPartial {
		f.tolerateMissing(dir, k)
	}
	namespace := cmp.Or(k.Namespace, f.namespaces.pop(dir))
	for _, base := range slices.Concat(k.Resources, k.Components) {
		if !manifests.HasExtension(base) {
			f.namespaces.push(f.canonical(resolve(dir, base)), namespace)
		}
	}
	if len(k.HelmCharts) == 0 || f.AsFlux || f.Helm && files.IsDir(dir) { // the helm program sees only the disk
		return nil
	}
	return f.mountCharts(path, k, namespace)
}
