package kustomize

import (
	"cmp"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// Changes are what a deployer edits in a kustomization before it builds it.
type Changes struct {
	// Place is the object that asks for them.
	Place manifests.Place
	// Resources is not nil if the directory has no kustomization. One with these resources is then assumed.
	Resources    []string
	LoadAnywhere bool

	Namespace, NamePrefix, NameSuffix string
	Components, BuildMetadata         []string
	Patches                           []types.Patch
	Images                            []types.Image
}

// apply edits a kustomization as Flux's generator does (github.com/fluxcd/pkg/kustomize).
func (c *Changes) apply(k *types.Kustomization) {
	k.Namespace = cmp.Or(c.Namespace, k.Namespace)
	k.NamePrefix = cmp.Or(c.NamePrefix, k.NamePrefix)
	k.NameSuffix = cmp.Or(c.NameSuffix, k.NameSuffix)
	k.Resources = append(k.Resources, c.Resources...)
	k.Components = append(k.Components, c.Components...)
	k.Patches = append(k.Patches, c.Patches...)
	for _, image := range c.Images {
		at := slices.IndexFunc(k.Images, func(own types.Image) bool { return own.Name == image.Name })
		if at < 0 {
			k.Images = append(k.Images, image)
			continue
		}
		own := &k.Images[at]
		own.NewName = cmp.Or(image.NewName, own.NewName)
		if image.NewTag != "" || image.Digest != "" {
			own.NewTag = image.NewTag
			own.Digest = image.Digest
		}
	}
	if len(c.BuildMetadata) > 0 {
		k.BuildMetadata = c.BuildMetadata
	}
}
