package helmclient

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	helmv2 "github.com/fluxcd/helm-controller/api/v2"
	"k8s.io/apimachinery/pkg/labels"
	//lint:ignore SA1019 helm-controller uses these transformers, too
	"sigs.k8s.io/kustomize/api/builtins"
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/kio"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// OriginLabels returns the labels with which Flux marks the objects of a release.
func OriginLabels(object *helmv2.HelmRelease) map[string]string {
	return map[string]string{helmv2.GroupVersion.Group + "/name": object.Name, helmv2.GroupVersion.Group + "/namespace": object.Namespace}
}

// postRenderer mirrors helm-controller's internal postrender.BuildPostRenderers.
type postRenderer struct{ *helmv2.HelmRelease }

// Run implements postrenderer.PostRenderer.
func (p postRenderer) Run(rendered *bytes.Buffer) (_ *bytes.Buffer, err error) {
	text := rendered.Bytes()
	if err := new(manifests.AliasLimit).CheckEach(text); err != nil {
		return nil, err
	}
	for i, step := range p.Spec.PostRenderers {
		if step.Kustomize == nil {
			continue
		}
		if text, err = patch(text, step.Kustomize); err != nil {
			return nil, fmt.Errorf("spec.postRenderers[%d]: %w", i, err)
		}
	}
	text, err = p.addMetadata(text)
	return bytes.NewBuffer(text), err
}

func patch(text []byte, step *helmv2.Kustomize) ([]byte, error) {
	const input = "helm-output.yaml"
	for _, p := range step.Patches {
		if err := manifests.CheckInline(p.Patch); err != nil {
			return nil, err
		}
	}
	fields := map[string]any{"resources": []string{input}, "patches": step.Patches, "images": step.Images}
	kustomization, _ := json.Marshal(fields) // it is plain data
	objects, err := kustomize.BuildInMemory(kustomization, input, text)
	if err != nil {
		return nil, kustomize.WithoutSecrets(err, text, kustomization)
	}
	return objects.AsYaml()
}

func (p postRenderer) addMetadata(text []byte) ([]byte, error) {
	objects, err := readResources(text)
	if err != nil {
		return nil, err
	}
	common := cmp.Or(p.Spec.CommonMetadata, &helmv2.CommonMetadata{})
	at := func(path string) []types.FieldSpec { return []types.FieldSpec{{Path: path, CreateIfNotPresent: true}} }
	for _, step := range []resmap.Transformer{
		&builtins.AnnotationsTransformerPlugin{Annotations: common.Annotations, FieldSpecs: at("metadata/annotations")},
		&builtins.LabelTransformerPlugin{Labels: labels.Merge(common.Labels, OriginLabels(p.HelmRelease)), FieldSpecs: at("metadata/labels")},
	} {
		if err := step.Transform(objects); err != nil {
			return nil, err
		}
	}
	return objects.AsYaml()
}

// readResources is kustomize's NewResMapFromBytes. To resolve anchors, that copies each node twice for each level above it,
// which is slow for CRDs. So it only gets the texts that it would change or reject.
func readResources(text []byte) (resmap.ResMap, error) {
	resources := provider.NewDefaultDepProvider().GetResourceFactory()
	resources.IncludeLocalConfigs = true // as NewResMapFromBytes does anyway
	factory := resmap.NewFactory(resources)
	nodes, err := (&kio.ByteReader{Reader: bytes.NewReader(text), OmitReaderAnnotations: true, DisableUnwrapping: true}).Read()
	if err != nil || slices.ContainsFunc(nodes, isIrregular) {
		return factory.NewResMapFromBytes(text)
	}
	return factory.NewResMapFromRNodeSlice(nodes)
}

func isIrregular(object *yaml.RNode) bool {
	if object.YNode().Kind != yaml.MappingNode || needsResolving(object.YNode()) {
		return true
	}
	hasNil, _ := object.HasNilEntryInList()
	return hasNil || strings.HasSuffix(object.GetKind(), "List")
}

// needsResolving reports whether RNode.DeAnchor may change a node.
func needsResolving(node *yaml.Node) bool {
	if node.Anchor != "" || node.Kind == yaml.AliasNode || node.Style&yaml.TaggedStyle != 0 {
		return true
	}
	seen := map[string]bool{"<<": true}
	for i := 0; node.Kind == yaml.MappingNode && i < len(node.Content); i += 2 {
		key := node.Content[i]
		if key.Tag != yaml.NodeTagString || seen[key.Value] {
			return true
		}
		seen[key.Value] = true
	}
	return slices.ContainsFunc(node.Content, needsResolving)
}
