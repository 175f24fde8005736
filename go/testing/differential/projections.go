package differential

import (
	"strings"

	"github.com/celgate/celgate/go/internal/cabi/expression"
	"github.com/celgate/celgate/go/internal/wire"
)

// projections has the fields of objects and request that an expression reads.
type projections struct {
	wire.Projections
	// all means that no field can be left out, or that the expression reads no object.
	all bool
}

func projectionsOf(x *expression.Expression, source string) (projections, error) {
	text, err := x.Projections()
	if err != nil {
		return projections{}, err
	}
	if !strings.Contains(source, "bject") && !strings.Contains(source, "request") || text == `{"object":true,"oldObject":true,"request":true}` {
		return projections{all: true}, nil
	}
	read, err := wire.ParseProjections([]byte(text))
	return projections{Projections: read}, err
}

// encoded returns a record with the given fields. It is valid until release is called.
func (in *input) encoded(p *projections) (record []byte, release func()) {
	encoder := wire.Get(len(variables))
	for root, value := range in.objects {
		switch root {
		case rootObject:
			encoder.SetProjected(root, value, p.Object)
		case rootOldObject:
			encoder.SetProjected(root, value, p.OldObject)
		case rootRequest:
			encoder.SetProjected(root, value, p.Request)
		default:
			encoder.SetObject(root, value)
		}
	}
	for root, value := range in.plain {
		encoder.SetPlain(root, value)
	}
	return encoder.Bytes(), encoder.Put
}

// projected returns a record that has only the fields that an expression reads. It is valid until release is called.
func (in *input) projected(p *projections) (record []byte, release func()) {
	if p.all {
		return in.record, func() {}
	}
	return in.encoded(p)
}
