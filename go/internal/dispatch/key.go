package dispatch

import (
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/trace"
)

// Key is the kind of a request. A plan depends on it and on the snapshot.
type Key struct {
	Resource    schema.GroupVersionResource
	Kind        schema.GroupVersionKind
	Subresource string
	Operation   admission.Operation
	Namespaced  bool
	// Traced says that the request records a trace.
	Traced bool
	// Reinvocation says that only the mutations of policies that ask for reinvocation are evaluated.
	Reinvocation bool
	// Mapper returns the request's equivalent resources. It is a pointer or nil. Several API servers in one process
	// have different ones.
	Mapper runtime.EquivalentResourceMapper
}

// KeyOf returns a request's key. cacheable is false if its mapper cannot be compared.
func KeyOf(a admission.Attributes, o admission.ObjectInterfaces) (key Key, cacheable bool) {
	key = Key{
		Resource:    a.GetResource(),
		Kind:        a.GetKind(),
		Subresource: a.GetSubresource(),
		Operation:   a.GetOperation(),
		Namespaced:  a.GetNamespace() != "",
		Traced:      trace.Of(a) != nil,
	}
	if o == nil {
		return key, true
	}
	key.Mapper = o.GetEquivalentResourceMapper()
	return key, key.Mapper == nil || reflect.TypeOf(key.Mapper).Kind() == reflect.Pointer
}

// textBytes returns the length of a key's texts, which clients can choose.
func (k *Key) textBytes() int {
	resource, kind := &k.Resource, &k.Kind
	return len(resource.Group) + len(resource.Version) + len(resource.Resource) + len(k.Subresource) +
		len(kind.Group) + len(kind.Version) + len(kind.Kind)
}

// hash reads a few bytes of a key, as hashing all of it would be most of the time of a request that nothing matches. That
// distinguishes resources well enough; Find compares whole keys.
func (k *Key) hash() uint32 {
	const multiplier = 0x9E3779B1
	hash := sample(k.Resource.Resource)
	hash = hash*multiplier ^ sample(k.Kind.Kind)
	hash = hash*multiplier ^ sample(k.Resource.Group)
	hash = hash*multiplier ^ sample(k.Subresource)
	hash = hash*multiplier ^ sample(string(k.Operation))
	hash = hash*multiplier ^ sample(k.Resource.Version)
	if k.Namespaced {
		hash++
	}
	hash *= multiplier
	return hash ^ hash>>16
}

func sample(text string) uint32 {
	if text == "" {
		return 0
	}
	return uint32(text[0]) | uint32(text[len(text)/2])<<8 | uint32(text[len(text)-1])<<16 | uint32(len(text))<<24
}

// kindRef, resourceRef, equivalentRef and keyRef are a key as the core reads it (docs/reference/abi.md, "Plan").
type kindRef struct {
	Group   string `json:"group"`
	Version string `json:"version"`
	Kind    string `json:"kind"`
}

type resourceRef struct {
	Group    string `json:"group"`
	Version  string `json:"version"`
	Resource string `json:"resource"`
}

type equivalentRef struct {
	Resource resourceRef `json:"resource"`
	Kind     *kindRef    `json:"kind"`
}

type keyRef struct {
	Resource    resourceRef     `json:"resource"`
	Kind        kindRef         `json:"kind"`
	Subresource string          `json:"subresource"`
	Operation   string          `json:"operation"`
	Namespaced  bool            `json:"namespaced"`
	Equivalents []equivalentRef `json:"equivalents"`
	Answers     []string        `json:"answers"`
	Incidents   bool            `json:"incidents"`
	Trace       bool            `json:"trace,omitempty"`
	Costs       bool            `json:"costs,omitempty"`
	PlainMode   bool            `json:"plain,omitempty"`
	Lazy        bool            `json:"lazy,omitempty"`
	Mutating    []uint32        `json:"mutating,omitzero"`
}

// ref returns the key as the core reads it, with the equivalent resources in the mapper's order.
func (k *Key) ref(options Options) keyRef {
	ref := keyRef{
		Resource:    resourceRef(k.Resource),
		Kind:        kindRef(k.Kind),
		Subresource: k.Subresource,
		Operation:   string(k.Operation),
		Namespaced:  k.Namespaced,
		Equivalents: []equivalentRef{},
		Answers:     answers,
		Incidents:   true,
		Trace:       k.Traced,
		Costs:       k.Traced,
		PlainMode:   options.PlainMode,
		Lazy:        options.Lazy,
		Mutating:    options.Mutating,
	}
	if k.Mapper == nil {
		return ref
	}
	for _, resource := range k.Mapper.EquivalentResourcesFor(k.Resource, k.Subresource) {
		equivalent := equivalentRef{Resource: resourceRef(resource)}
		if kind := k.Mapper.KindFor(resource, k.Subresource); !kind.Empty() {
			known := kindRef(kind)
			equivalent.Kind = &known
		}
		ref.Equivalents = append(ref.Equivalents, equivalent)
	}
	return ref
}
