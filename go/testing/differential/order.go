package differential

import (
	"slices"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
)

// inKeyOrder returns an activation with the same values, whose maps and structs are visited by key, as in the core.
// Upstream may happen to visit them in this order, too. As in the core, a part has the same address each time it is read.
func inKeyOrder(activation map[string]any) map[string]any {
	sorted := make(map[string]any, len(activation))
	for name, value := range activation {
		sorted[name] = ordered(types.DefaultTypeAdapter.NativeToValue(value))
	}
	return sorted
}

func ordered(value ref.Val) ref.Val {
	switch value := value.(type) {
	case orderedMap, orderedList:
		return value
	case traits.Mapper:
		return orderedMap{value, &parts{}}
	case traits.Lister:
		return orderedList{value, &parts{}}
	}
	return value
}

// unordered returns the original value, as upstream's equality depends on Go types in some places.
func unordered(value ref.Val) ref.Val {
	switch value := value.(type) {
	case orderedMap:
		return value.Mapper
	case orderedList:
		return value.Lister
	}
	return value
}

// parts has the maps and lists that were read from a map or list, by key or index.
type parts map[ref.Val]ref.Val

// keep returns the value that was first read with a key.
func (p *parts) keep(key, value ref.Val) ref.Val {
	switch value.(type) {
	case traits.Mapper, traits.Lister:
		if (*p)[key] == nil {
			(*p)[key] = ordered(value)
		}
		return (*p)[key]
	}
	return value
}

type orderedMap struct {
	traits.Mapper
	*parts
}

func (m orderedMap) Find(key ref.Val) (ref.Val, bool) {
	value, found := m.Mapper.Find(key)
	return m.keep(key, value), found
}

func (m orderedMap) Get(key ref.Val) ref.Val     { return m.keep(key, m.Mapper.Get(key)) }
func (m orderedMap) Equal(other ref.Val) ref.Val { return m.Mapper.Equal(unordered(other)) }

func (m orderedMap) Iterator() traits.Iterator {
	var keys []ref.Val
	for it := m.Mapper.Iterator(); it.HasNext() == types.True; {
		keys = append(keys, it.Next())
	}
	slices.SortFunc(keys, func(a, b ref.Val) int {
		comparer, ok := a.(traits.Comparer)
		if !ok {
			return 0
		}
		order, _ := comparer.Compare(b).(types.Int)
		return int(order)
	})
	return types.NewRefValList(types.DefaultTypeAdapter, keys).Iterator()
}

type orderedList struct {
	traits.Lister
	*parts
}

func (l orderedList) Get(index ref.Val) ref.Val   { return l.keep(index, l.Lister.Get(index)) }
func (l orderedList) Equal(other ref.Val) ref.Val { return l.Lister.Equal(unordered(other)) }

func (l orderedList) Iterator() traits.Iterator {
	var elements []ref.Val
	for it := l.Lister.Iterator(); it.HasNext() == types.True; {
		elements = append(elements, l.keep(types.Int(len(elements)), it.Next()))
	}
	return types.NewRefValList(types.DefaultTypeAdapter, elements).Iterator()
}
