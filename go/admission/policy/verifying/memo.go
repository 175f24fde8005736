package verifying

import (
	"maps"
	"sync"
)

// memo keeps the first answer for each key. The comparisons of both passes of a request use it at the same time.
type memo[K comparable, V any] struct {
	lock  sync.Mutex
	reads map[K]read[V]
}

type read[V any] struct {
	value V
	err   error
}

func (m *memo[K, V]) once(key K, ask func() (V, error)) (V, error) {
	m.lock.Lock()
	defer m.lock.Unlock()
	known, ok := m.reads[key]
	if !ok {
		known.value, known.err = ask()
		if m.reads == nil {
			m.reads = map[K]read[V]{}
		}
		m.reads[key] = known
	}
	return known.value, known.err
}

func (m *memo[K, V]) all() map[K]read[V] {
	m.lock.Lock()
	defer m.lock.Unlock()
	return maps.Clone(m.reads)
}
