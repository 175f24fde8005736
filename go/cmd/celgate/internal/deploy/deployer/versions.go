package deployer

import (
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// This file lets deployers describe a deployment in terms that are the same in the base and in the checked version.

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
