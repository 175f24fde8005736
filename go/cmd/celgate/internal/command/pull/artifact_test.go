package pull

import (
	"testing"

	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"helm.sh/helm/v4/pkg/registry"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

func TestEachToolChoosesItsLayer(t *testing.T) {
	const signature, chart = registry.ProvLayerMediaType, registry.ChartLayerMediaType
	for name, c := range map[string]struct {
		reference pulled.Reference
		types     []string
		want      string
	}{
		"Flux takes the first":      {pulled.Reference{}, []string{signature, chart}, signature},
		"Flux has a selector":       {pulled.Reference{MediaType: chart}, []string{signature, chart}, chart},
		"Argo CD skips a signature": {pulled.Reference{ForArgoCD: true}, []string{signature, chart}, chart},
		"Argo CD refuses two":       {pulled.Reference{ForArgoCD: true}, []string{chart, chart}, ""},
	} {
		var layers []ocispec.Descriptor
		for _, mediaType := range c.types {
			layers = append(layers, ocispec.Descriptor{MediaType: mediaType})
		}
		if got, err := chooseLayer(layers, c.reference); got.MediaType != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%s: got %q, %v, want %q", name, got.MediaType, err, c.want)
		}
	}
}

func TestOnlyArgoCDCountsShortVersions(t *testing.T) {
	for forArgoCD, want := range map[bool]string{false: "v1.0.0", true: "v1.1"} {
		reference := pulled.Reference{Kind: pulled.Git, Range: "1.*", ForArgoCD: forArgoCD}
		if got, err := highestTag([]string{"v1.0.0", "v1.1", "v2.0.0", "latest"}, reference); got != want {
			t.Errorf("for Argo CD: %t: got %q, %v, want %q", forArgoCD, got, err, want)
		}
	}
}
