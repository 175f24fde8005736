package wire

import (
	"encoding/json"
	"slices"
	"sync/atomic"
)

// Projection is the parts of an object that the core reads (docs/reference/abi.md, "Projections"). nil is the whole object. It is
// safe for concurrent use.
type Projection struct {
	// nonempty says that a map or struct with entries must not look empty.
	nonempty bool
	// names are the entries that are read of a map or struct, in order; fields are what is read of each.
	names  []string
	fields []*Projection
	// listed says that elements of a list are read, as far as elements says; whole says that such a map or struct is
	// read whole.
	listed, whole bool
	elements      *Projection

	// shape is the number of the shape in which a map or struct of these names is written; 0 names need none.
	shape uint16

	// readings are cached by Go type.
	readings atomic.Pointer[[]*reading]
}

// width is the number of a shape's cells: one for each name, and one that says whether there are entries, if that is
// read.
func (p *Projection) width() int {
	if p.nonempty {
		return len(p.names) + 1
	}
	return len(p.names)
}

// container is a map or struct in the projection's shape, with its cells from position first on.
func (p *Projection) container(tag, flags uint8, first int) cell {
	c := cell{head(tag, flags, p.width()), uint64(first - 1)}
	if p.width() > 0 {
		c.head |= flagShaped<<8 | uint64(p.shape)<<16
	}
	return c
}

// ParseProjection reads a projection as the core writes it.
func ParseProjection(data []byte) (*Projection, error) {
	var whole bool
	if json.Unmarshal(data, &whole) == nil && whole {
		return nil, nil
	}
	var parts struct {
		Nonempty bool                       `json:"nonempty"`
		Fields   map[string]json.RawMessage `json:"fields"`
		Elements json.RawMessage            `json:"elements"`
		Keyed    bool                       `json:"keyed"`
		Shape    uint16                     `json:"shape"`
	}
	if err := json.Unmarshal(data, &parts); err != nil {
		return nil, err
	}
	p := &Projection{nonempty: parts.Nonempty, shape: parts.Shape, listed: parts.Elements != nil, whole: parts.Elements != nil && !parts.Keyed}
	for name := range parts.Fields {
		p.names = append(p.names, name)
	}
	slices.Sort(p.names)
	for _, name := range p.names {
		field, err := ParseProjection(parts.Fields[name])
		if err != nil {
			return nil, err
		}
		p.fields = append(p.fields, field)
	}
	if p.listed {
		var err error
		if p.elements, err = ParseProjection(parts.Elements); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// Projections are the parts of a request and its objects that the core reads.
type Projections struct {
	Object, OldObject, Request *Projection
}

// ParseProjections reads the projections of a plan.
func ParseProjections(data []byte) (p Projections, err error) {
	var parts struct{ Object, OldObject, Request json.RawMessage }
	if err := json.Unmarshal(data, &parts); err != nil {
		return p, err
	}
	if p.Object, err = ParseProjection(parts.Object); err != nil {
		return p, err
	}
	if p.OldObject, err = ParseProjection(parts.OldObject); err != nil {
		return p, err
	}
	p.Request, err = ParseProjection(parts.Request)
	return p, err
}
