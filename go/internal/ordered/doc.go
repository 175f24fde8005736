// Package ordered gives upstream's dispatchers their policies, bindings and params in celgate's order. Upstream's own sources
// have the random order of Go's maps, so only this can show whether two answers differ by more than the order.
package ordered
