package repository

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// kustomization is a directory with a kustomization file.
type kustomization struct {
	// file is the file's name for the user, and path the directory's canonical path.
	file, path string
	// references are the canonical paths of the files and directories that it lists.
	references []string
	// named is true if the user has named the directory. isRoot is true if it is built by itself.
	isComponent, named, isRoot bool
}

func isKustomization(name string) bool {
	return slices.Contains(konfig.RecognizedKustomizationFileNames(), name)
}

// readKustomization returns nil for a Flux Kustomization that merely has the file name. An invalid file fails when it is built.
func readKustomization(file, path string) *kustomization {
	k := &kustomization{file: file, path: path}
	text, err := readText(file)
	if err != nil || new(manifests.AliasLimit).Check(text) != nil {
		return k
	}
	var content types.Kustomization
	_ = yaml.Unmarshal(text, &content) // it has the fields that are valid
	if strings.HasPrefix(content.APIVersion, fluxGroup) && bytes.Contains(text, []byte("sourceRef")) {
		return nil
	}
	content.FixKustomization()
	k.isComponent = content.Kind == types.ComponentKind
	for _, reference := range referencesOf(&content) {
		if !isRemote(reference) {
			k.references = append(k.references, canonical(filepath.Join(path, reference)))
		}
	}
	return k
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
	return slices.DeleteFunc(all, func(reference string) bool { return reference == "" || strings.Contains(reference, "\n") })
}

// generatorFilesOf returns the files from which a kustomization makes ConfigMaps and Secrets.
func generatorFilesOf(k *types.Kustomization) (files []string) {
	add := func(generator types.GeneratorArgs) {
		files = append(files, generator.EnvSources...)
		for _, source := range generator.FileSources { // "path" or "key=path"
			files = append(files, source[strings.Index(source, "=")+1:])
		}
	}
	for _, generator := range k.ConfigMapGenerator {
		add(generator.GeneratorArgs)
	}
	for _, generator := range k.SecretGenerator {
		add(generator.GeneratorArgs)
	}
	return files
}
