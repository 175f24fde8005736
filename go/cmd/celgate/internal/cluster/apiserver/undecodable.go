package apiserver

import (
	"slices"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
)

// Undecodable returns the fields of an object that strict decoding rejects.
func (s *Server) Undecodable(object *unstructured.Unstructured) ([]diagnosis.Finding, error) {
	kind := object.GroupVersionKind()
	mapping, err := s.Find(kind)
	if err != nil {
		return nil, nil // a Scale or an Eviction, which is no resource
	}
	group, _ := s.group(kind.Group) // Find has built it
	if group == nil {
		return s.undecodableInCustom(object, mapping.Resource.GroupResource())
	}
	return diagnosis.Undecodable(object.Object, func() any {
		target, _ := group.Scheme.New(kind) // the mapping comes from this scheme
		return target
	}), nil
}

// undecodableInCustom looks at the metadata and for unknown fields. All else in a custom resource is left to validation.
func (s *Server) undecodableInCustom(object *unstructured.Unstructured, resource schema.GroupResource) ([]diagnosis.Finding, error) {
	metadata := map[string]any{"metadata": object.Object["metadata"]}
	found := diagnosis.Undecodable(metadata, func() any { return &metav1.PartialObjectMetadata{} })
	structural, prunes, err := s.schemaOf(resource, object.GroupVersionKind().Version)
	if err != nil || !prunes {
		return found, err
	}
	options := structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true}
	unknown := pruning.PruneWithOptions(object.DeepCopy().Object, structural, true, options)
	// The error is for invalid metadata of an embedded resource, which validation reports.
	_, inEmbedded := objectmeta.CoerceWithOptions(nil, object.DeepCopy().Object, structural, false, objectmeta.CoerceOptions{ReturnUnknownFieldPaths: true})
	unknown = slices.Sorted(slices.Values(append(unknown, inEmbedded...)))
	for _, field := range unknown[:min(len(unknown), diagnosis.MaxUndecodable-len(found))] {
		if path, missing := diagnosis.Resolve(object.Object, field); missing == "" {
			found = append(found, diagnosis.Unknown(object.Object, path))
		}
	}
	return found, nil
}
