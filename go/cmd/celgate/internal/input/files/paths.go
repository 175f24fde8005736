package files

import (
	"iter"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

const separator = string(filepath.Separator)

// Canonical returns the absolute path without symlinks, as far as it exists.
func Canonical(name string) string {
	if !filepath.IsAbs(name) {
		// filepath.Abs uses $PWD, in which ".." may not lead to the parent.
		workingDir, err := syscall.Getwd()
		if err != nil {
			return name
		}
		name = workingDir + separator + name
	}
	if isDirect(name) {
		return filepath.Clean(name)
	}
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		return resolved
	}
	name = filepath.Clean(name)
	if filepath.Dir(name) == name {
		return name
	}
	return filepath.Join(Canonical(filepath.Dir(name)), filepath.Base(name))
}

// Within reports whether a path is dir or lies below it. Both are canonical.
func Within(dir, path string) bool {
	rest, ok := strings.CutPrefix(path, dir)
	return ok && (rest == "" || dir == separator || rest[0] == filepath.Separator)
}

// Relative returns a path relative to dir. Both are canonical.
func Relative(dir, path string) string {
	relative, _ := filepath.Rel(dir, path) // it cannot fail for absolute paths
	return relative
}

// Ancestors returns the directories above a canonical path, the closest first.
func Ancestors(path string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for below := path; below != filepath.Dir(below); below = filepath.Dir(below) {
			if !yield(filepath.Dir(below)) {
				return
			}
		}
	}
}

// Exists reports whether a path leads to anything.
func Exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// IsDir reports whether a path leads to a directory.
func IsDir(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}

// Same reports whether two names lead to one file.
func Same(a, b string) bool {
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)
	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}

// GitRoot returns the canonical root of the git checkout that has a directory, or "".
func GitRoot(dir string) string {
	for above := range Ancestors(filepath.Join(Canonical(dir), ".git")) {
		if Exists(filepath.Join(above, ".git")) {
			return above
		}
	}
	return ""
}
