package dispatch

import (
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/generic"
)

// Versions has a request's objects in the versions that they have been converted to. It mirrors upstream's
// versionedAttributeAccessor: a conversion can call a webhook, so it happens once, and is tried again only if it has failed.
type Versions struct {
	Attributes admission.Attributes
	Interfaces admission.ObjectInterfaces
	converted  []*admission.VersionedAttributes
}

var _ generic.VersionedAttributeAccessor = &Versions{}

// Converted returns the request in a version, nil if it has not been converted to that.
func (v *Versions) Converted(kind schema.GroupVersionKind) *admission.VersionedAttributes {
	for _, known := range v.converted {
		if known.VersionedKind == kind {
			return known
		}
	}
	return nil
}

// VersionedAttribute returns the request in a version, and converts it if necessary.
func (v *Versions) VersionedAttribute(kind schema.GroupVersionKind) (*admission.VersionedAttributes, error) {
	if known := v.Converted(kind); known != nil {
		return known, nil
	}
	converted, err := admission.NewVersionedAttributes(v.Attributes, kind, v.Interfaces)
	if err != nil {
		return nil, err
	}
	v.converted = append(v.converted, converted)
	return converted, nil
}
