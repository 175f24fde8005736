// Package lists has what package slices lacks.
package lists

import "slices"

// Filter returns a new slice with the elements to keep.
func Filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(element T) bool { return !keep(element) })
}

// Find returns the first element for which a condition holds, or the zero value.
func Find[T any](all []T, holds func(T) bool) (found T) {
	if at := slices.IndexFunc(all, holds); at >= 0 {
		return all[at]
	}
	return found
}

// Map returns the result of convert for each element, or nil if there is none.
func Map[From, To any](all []From, convert func(From) To) (converted []To) {
	for _, element := range all {
		converted = append(converted, convert(element))
	}
	return converted
}

// GroupBy returns a group of elements for each key, in the order in which the keys first occur.
func GroupBy[T any, Key comparable](all []T, keyOf func(T) Key) (groups [][]T) {
	positions := map[Key]int{}
	for _, element := range all {
		key := keyOf(element)
		if _, exists := positions[key]; !exists {
			positions[key] = len(groups)
			groups = append(groups, nil)
		}
		groups[positions[key]] = append(groups[positions[key]], element)
	}
	return groups
}

// Index returns the elements by their keys.
func Index[T any, Key comparable](all []T, keyOf func(T) Key) map[Key][]T {
	groups := map[Key][]T{}
	for _, element := range all {
		key := keyOf(element)
		groups[key] = append(groups[key], element)
	}
	return groups
}

// AppendNew appends the elements that a list lacks.
func AppendNew[T comparable](list []T, elements ...T) []T {
	for _, element := range elements {
		if !slices.Contains(list, element) {
			list = append(list, element)
		}
	}
	return list
}

// Distinct returns a list without repeated elements, in linear time.
func Distinct[T comparable](all []T) (found []T) {
	seen := map[T]bool{}
	for _, element := range all {
		if !seen[element] {
			seen[element] = true
			found = append(found, element)
		}
	}
	return found
}
