package wire

import (
	"reflect"
	"slices"
	"unsafe"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// reading writes the projected part of values of one Go type. Maps and structs are written in the projection's shape,
// so that unread names and fields are not looked at. Values that are read whole are deferred and written as everywhere
// else (walk.go).
type reading struct {
	// op is the value's layout in memory; opWhole leaves the value to node.
	op         op
	node       *node
	projection *Projection
	// parts are the fields of a struct by their place in the shape.
	parts []part
	// elem is a pointer's target, or a list's element; nil if only the length of a list is read.
	elem *reading
}

// part is a field of a struct that is read. It has no reading if the struct does not have the field.
type part struct {
	field
	reading *reading
}

// SetProjected is SetObject, but writes only the projected parts of maps, structs and lists.
func (e *Encoder) SetProjected(root int, obj any, projection *Projection) {
	if u, ok := obj.(*unstructured.Unstructured); ok {
		if u == nil {
			e.SetNull(root)
			return
		}
		e.setRoot(root, e.readPlain(projection, u.Object, root+1, 1))
		return
	}
	t, data := reflect.TypeOf(obj), (*emptyInterface)(unsafe.Pointer(&obj)).data
	if projection == nil || t == nil || t.Kind() != reflect.Pointer || data == nil {
		e.setRoot(root, e.dynamic(obj, root+1, 1, e.typed))
		return
	}
	e.setRoot(root, e.read(projection.reading(t.Elem()), data, root+1, 1))
}

// reading gives how values of a type are written.
func (p *Projection) reading(t reflect.Type) *reading {
	for {
		known := p.readings.Load()
		if known != nil {
			for _, r := range *known {
				if r.node.typ == t {
					return r
				}
			}
		}
		n := planOf(t)
		if t == requestNode.typ {
			n = requestNode
		}
		created := newReading(n, p)
		var all []*reading
		if known != nil {
			all = slices.Clone(*known)
		}
		all = append(all, created)
		if p.readings.CompareAndSwap(known, &all) {
			return created
		}
	}
}

// newReading descends the type and the projection together. Types may contain themselves, but projections end.
func newReading(n *node, p *Projection) *reading {
	r := &reading{op: opWhole, node: n, projection: p}
	switch n.op {
	case opPointer:
		r.op, r.elem = opPointer, newReading(n.elem, p)
		return r
	}
	if p == nil {
		return r
	}
	switch n.op {
	case opList:
		r.op = opList
		if p.listed {
			r.elem = newReading(n.elem, p.elements)
		}
	case opMapString, opMapQuantity:
		if !p.whole {
			r.op = n.op
		}
	case opStruct:
		if p.whole {
			break
		}
		r.op = opStruct
		r.parts = make([]part, len(p.names))
		for i, name := range p.names {
			if at, found := slices.BinarySearch(n.names, name); found {
				f := n.fields[at]
				r.parts[i] = part{f, newReading(f.node, p.fields[i])}
			}
		}
	}
	return r
}

// extend adds n cells, which the caller must set, and returns the position of the first.
func (e *Encoder) extend(n int) int {
	first := len(e.cells)
	e.reserve(n)
	e.cells = e.cells[:first+n]
	return first
}

// read is the cell of the value at p, which will be stored at position at.
func (e *Encoder) read(r *reading, p unsafe.Pointer, at int, depth uint16) cell {
	switch r.op {
	case opPointer:
		q := *(*unsafe.Pointer)(p)
		if q == nil {
			return nullCell
		}
		return e.read(r.elem, q, at, depth)
	case opStruct:
		return e.readStruct(r, p, depth)
	case opList:
		return e.readList(r, (*sliceHeader)(p), at, depth)
	case opMapString, opMapQuantity:
		return e.readMap(r, *(*unsafe.Pointer)(p), at)
	}
	return e.value(r.node, p, at, depth, e.typed)
}

func (e *Encoder) readStruct(r *reading, base unsafe.Pointer, depth uint16) cell {
	if depth >= maxDepth {
		return e.errorCell(tooDeep)
	}
	first := e.extend(r.projection.width())
	for i := range r.parts {
		f, c := &r.parts[i], cell{}
		if f.reading != nil && !f.isUnset(base) {
			if p := f.find(r.node.typ, base); p != nil {
				c = e.read(f.reading, p, first+i, depth+1)
			}
		}
		e.cells[first+i] = c
	}
	if r.projection.nonempty {
		isSet := func(f field) bool { return !f.isUnset(base) && f.find(r.node.typ, base) != nil }
		e.cells[first+len(r.parts)] = rest(slices.ContainsFunc(r.node.fields, isSet))
	}
	return r.projection.container(tagOfStruct(e.typed), e.typed, first)
}

// rest is the cell that says whether a map or struct has entries.
func rest(any bool) cell {
	if any {
		return nullCell
	}
	return cell{}
}

func (e *Encoder) readList(r *reading, s *sliceHeader, at int, depth uint16) cell {
	switch {
	case s.ptr == nil:
		return nullCell
	case s.len == 0:
		return emptyContainer(tagList, e.typed, at)
	case depth >= maxDepth:
		return e.errorCell(tooDeep)
	}
	first := e.extend(s.len)
	if r.elem == nil {
		return e.unread(first, e.typed)
	}
	size := r.elem.node.size
	for i := range s.len {
		c := e.read(r.elem, unsafe.Add(s.ptr, uintptr(i)*size), first+i, depth+1)
		e.cells[first+i] = c // which may have moved
	}
	return cell{head(tagList, e.typed, s.len), uint64(first - 1)}
}

// unread is a list whose elements, from position first on, nobody reads.
func (e *Encoder) unread(first int, flags uint8) cell {
	elements := e.cells[first:]
	for i := range elements {
		elements[i] = nullCell
	}
	return cell{head(tagList, flags, len(elements)), uint64(first - 1)}
}

// readMap looks up names. Only the layout of keys and values matters: all string types share one hash function.
func (e *Encoder) readMap(r *reading, m unsafe.Pointer, at int) cell {
	if m == nil {
		return nullCell
	}
	if r.op == opMapString {
		return readEntries(e, r.projection, asMap[string](&m), e.typed, at, func(_ *Projection, v string, _ int) cell { return e.stringCell(v) })
	}
	return readEntries(e, r.projection, asMap[resource.Quantity](&m), e.typed, at, func(_ *Projection, v resource.Quantity, _ int) cell {
		return e.quantity(&v)
	})
}

// readPlain is the cell of a value of unstructured content.
func (e *Encoder) readPlain(p *Projection, v any, at int, depth uint16) cell {
	if p == nil || depth >= maxDepth {
		return e.plain(v, at, depth)
	}
	switch v := v.(type) {
	case map[string]any:
		if !p.whole {
			return readEntries(e, p, v, 0, at, func(p *Projection, v any, at int) cell { return e.readPlain(p, v, at, depth+1) })
		}
	case []any:
		if len(v) == 0 {
			break
		}
		first := e.extend(len(v))
		if !p.listed {
			return e.unread(first, 0)
		}
		for i := range v {
			c := e.readPlain(p.elements, v[i], first+i, depth+1)
			e.cells[first+i] = c
		}
		return cell{head(tagList, 0, len(v)), uint64(first - 1)}
	}
	return e.plain(v, at, depth)
}

// readEntries writes a map of which some names are read.
func readEntries[V any](e *Encoder, p *Projection, m map[string]V, flags uint8, at int, read func(p *Projection, v V, at int) cell) cell {
	if len(m) == 0 {
		return emptyContainer(tagMap, flags|flagSorted, at)
	}
	first := e.extend(p.width())
	for i, name := range p.names {
		c := cell{}
		if v, found := m[name]; found {
			c = read(p.fields[i], v, first+i)
		}
		e.cells[first+i] = c
	}
	if p.nonempty {
		e.cells[first+len(p.names)] = nullCell
	}
	return p.container(tagMap, flags, first)
}
