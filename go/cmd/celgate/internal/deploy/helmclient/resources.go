package helmclient

import (
	"bytes"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/kyaml/kio"
	"sigs.k8s.io/kustomize/kyaml/yaml"
)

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
