package deployer

import (
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// This file lets deployers describe a deployment in terms that are the same in the base and in the checked version.

// Match returns a counterpart for each element that has one, by the first test that fits. Each counterpart is used once.
func Match[T comparable](own, others []T, tests ...func(a, b T) bool) map[T]T {
	found := map[T]T{}
	free := slices.Clone(others)
	for _, fits := range tests {
		for _, a := range own {
			_, isDone := found[a]
			if at := slices.IndexFunc(free, func(b T) bool { return !isDone && fits(a, b) }); at >= 0 {
				found[a] = free[at]
				free = slices.Delete(free, at, at+1)
			}
		}
	}
	return found
}

// IsBase reports whether the workspace has the base.
func (w *Workspace) IsBase() bool { return w.Successor != nil }

// Locate returns the canonical path that a file has, or would have, in the checked version.
func (w *Workspace) Locate(name string) string {
	if w.IsBase() {
		return w.Base.Current(name)
	}
	return files.Canonical(name)
}

// Neutral returns a text with the checked version's names for files.
func (w *Workspace) Neutral(text string) string {
	if w.IsBase() {
		return w.Base.Rename(text)
	}
	return text
}

// VersionOf returns a text that differs between the versions if the content of some files or directories does.
func (w *Workspace) VersionOf(names ...string) string {
	switch {
	case !slices.ContainsFunc(names, func(name string) bool { return w.Base.Differs(w.Locate(name)) }):
		return ""
	case w.IsBase():
		return "before"
	}
	return "after"
}
