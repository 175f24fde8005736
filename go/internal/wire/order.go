package wire

import (
	"bytes"
	"slices"
	"unsafe"
)

// maxUnsorted is the most entries that stay in Go's order. The core searches such a map entry by entry, which for larger
// ones would make their equality, and a loop that looks up their keys, quadratic. Most labels and annotations are fewer.
const maxUnsorted = 32

// entries are the n keys and values of a map, from position first on.
type entries struct{ first, n int }

// orderOf returns flagSorted if the entries of a map will be sorted in the finished record.
func (e *Encoder) orderOf(first, n int) uint8 {
	if n > maxUnsorted {
		e.unsorted = append(e.unsorted, entries{first, n})
	} else if n > 1 {
		return 0
	}
	return flagSorted
}

// sortMaps sorts the entries of large maps. Until all containers are closed their cells cannot move, and until UTF-8 is
// repaired keys can change.
func (e *Encoder) sortMaps() {
	for _, m := range e.unsorted {
		cells := e.cells[m.first : m.first+2*m.n]
		pairs := unsafe.Slice((*[2]cell)(unsafe.Pointer(&cells[0])), m.n)
		slices.SortFunc(pairs, func(a, b [2]cell) int { return bytes.Compare(e.text(a[0]), e.text(b[0])) })
		for i, c := range cells {
			if c.isContainer() && c.length() == 0 {
				cells[i].payload = uint64(m.first + i)
			}
		}
	}
}
