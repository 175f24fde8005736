package kustomize

import (
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"
)

// orphanError matches an error for which kustomize has no type.
var orphanError = regexp.MustCompile(`Name:\\*"([^"\\]*)\\*", Namespace:\S* does not exist; cannot merge or replace`)

// runPartial repeats a build that has failed while resources are missing, without the changes to missing objects.
func (b *build) runPartial() (*buildFiles, []*resource.Resource, error) {
	b.isPartial = true
	for {
		f := b.newFiles(false)
		built, err := f.kustomize()
		if err == nil {
			return f, built, nil
		}
		match := orphanError.FindStringSubmatch(err.Error())
		if match == nil || slices.Contains(b.orphans, match[1]) {
			return f, nil, err
		}
		b.orphans = append(b.orphans, match[1])
	}
}

// tolerateMissing edits a kustomization for a partial build.
func (f *buildFiles) tolerateMissing(dir string, k *types.Kustomization) {
	deleteGenerators(k, func(g types.GeneratorArgs) bool {
		return g.Behavior != "" && slices.Contains(f.orphans, g.Name)
	})
	//lint:ignore SA1019 kustomize still reads this field
	legacy := &k.PatchesStrategicMerge
	var patches []types.Patch
	for _, written := range *legacy {
		patch := types.Patch{Path: string(written)}
		if strings.ContainsAny(patch.Path, "{\n") {
			patch = types.Patch{Patch: string(written)}
		}
		patches = append(patches, f.withTargets(dir, patch)...)
	}
	for _, patch := range k.Patches {
		patches = append(patches, f.withTargets(dir, patch)...)
	}
	*legacy = nil
	k.Patches = patches
}

func deleteGenerators(k *types.Kustomization, matches func(types.GeneratorArgs) bool) {
	k.ConfigMapGenerator = slices.DeleteFunc(slices.Clone(k.ConfigMapGenerator), func(g types.ConfigMapArgs) bool { return matches(g.GeneratorArgs) })
	k.SecretGenerator = slices.DeleteFunc(slices.Clone(k.SecretGenerator), func(g types.SecretArgs) bool { return matches(g.GeneratorArgs) })
}

// withTargets gives each document of a patch its object as the target. Kustomize accepts a target that matches nothing.
func (f *buildFiles) withTargets(dir string, patch types.Patch) (targeted []types.Patch) {
	text := []byte(patch.Patch)
	if patch.Path != "" {
		text, _ = f.readFrom(dir, patch.Path) // kustomize reports the error
	}
	documents, err := provider.NewDefaultDepProvider().GetResourceFactory().SliceFromBytes(text)
	if patch.Target != nil || err != nil || len(documents) == 0 {
		return []types.Patch{patch}
	}
	for _, document := range documents {
		target := &types.Selector{ResId: document.OrgId()}
		target.Name = regexp.QuoteMeta(target.Name)
		target.Namespace = regexp.QuoteMeta(target.EffectiveNamespace())
		targeted = append(targeted, types.Patch{Patch: document.MustString(), Target: target, Options: patch.Options})
	}
	return targeted
}
