package kustomize

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// FluxGroup is the API group of Flux's Kustomizations, whose files are often named like kustomize's.
const FluxGroup = "kustomize.toolkit.fluxcd.io"

// Kustomization is a directory with a kustomization file.
type Kustomization struct {
	// File is nil for a base outside the checked paths. Path is the directory's canonical path.
	File        *repository.File
	Path        string
	IsComponent bool
	// references are the absolute paths of the local files and directories that it lists. Find makes them canonical.
	references []string
}

// FileNames are the names of kustomization files.
var FileNames = konfig.RecognizedKustomizationFileNames()

func isKustomization(name string) bool { return slices.Contains(FileNames, name) }

// maxKustomization is the size in bytes up to which a kustomization is parsed outside a worker. The files of a larger one
// count as unlisted until its build reads them.
const maxKustomization = 1 << 20

// readKustomization returns nil for a Flux Kustomization that merely has the file name. An invalid file fails when it is built.
func readKustomization(fsys *files.FS, path string) *Kustomization {
	k := &Kustomization{Path: filepath.Dir(path)}
	text, err := manifests.ReadText(fsys, path)
	if err != nil || len(text) > maxKustomization || new(manifests.AliasLimit).Check(text) != nil {
		return k
	}
	var content types.Kustomization
	_ = yaml.Unmarshal(text, &content) // it has the fields that are valid
	if strings.HasPrefix(content.APIVersion, FluxGroup) && bytes.Contains(text, []byte("sourceRef")) {
		return nil
	}
	content.FixKustomization()
	k.IsComponent = content.Kind == types.ComponentKind
	for _, reference := range referencesOf(&content) {
		if !isRemote(reference) {
			k.references = append(k.references, resolve(k.Path, reference))
		}
	}
	return k
}

func resolve(dir, reference string) string {
	if filepath.IsAbs(reference) {
		return reference
	}
	return filepath.Join(dir, reference)
}

// referencesOf returns the paths and URLs in a kustomization.
func referencesOf(k *types.Kustomization) []string {
	all := slices.Concat(k.Resources, k.Components, k.Crds, k.Configurations, k.Generators, k.Transformers, k.Validators, []string{k.OpenAPI["path"]})
	//lint:ignore SA1019 kustomize still reads this field
	for _, patch := range slices.Concat(k.Patches, k.PatchesJson6902) {
		all = append(all, patch.Path)
	}
	//lint:ignore SA1019 kustomize still reads this field
	for _, patch := range k.PatchesStrategicMerge {
		all = append(all, string(patch))
	}
	for _, replacement := range k.Replacements {
		all = append(all, replacement.Path)
	}
	for _, chart := range k.HelmCharts {
		all = append(append(all, chart.ValuesFile), chart.AdditionalValuesFiles...)
	}
	all = append(all, generatorFilesOf(k)...)
	// Patches and plugins may be inline.
	return slices.DeleteFunc(all, func(reference string) bool {
		return reference == "" || reference[0] == '{' || strings.Contains(reference, "\n")
	})
}

// generatorFilesOf returns the files from which a kustomization makes ConfigMaps and Secrets.
func generatorFilesOf(k *types.Kustomization) (paths []string) {
	for _, generator := range k.ConfigMapGenerator {
		paths = append(paths, sourcesOf(generator.GeneratorArgs)...)
	}
	for _, generator := range k.SecretGenerator {
		paths = append(paths, sourcesOf(generator.GeneratorArgs)...)
	}
	return paths
}

func sourcesOf(generator types.GeneratorArgs) []string {
	return slices.Concat(generator.EnvSources, lists.Map(generator.FileSources, pathOfSource))
}

// pathOfSource returns the path in a generator's "path" or "key=path".
func pathOfSource(source string) string { return source[strings.Index(source, "=")+1:] }
