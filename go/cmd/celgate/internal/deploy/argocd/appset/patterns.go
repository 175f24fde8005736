package appset

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
)

type pathPattern struct {
	Path    string `json:"path"`
	Exclude bool   `json:"exclude"`
}

// selects reports whether a name is included. An exclusion wins, wherever it is listed.
func selects(patterns []pathPattern, name string, match func(pattern, name string) bool) (isIncluded bool) {
	for _, pattern := range patterns {
		if !match(pattern.Path, name) {
			continue
		}
		if pattern.Exclude {
			return false
		}
		isIncluded = true
	}
	return isIncluded
}

func matchDirectory(pattern, name string) bool {
	isMatch, _ := path.Match(pattern, name) // Argo CD only logs a malformed pattern
	return isMatch
}

// matchPathspec matches as `git ls-files` does: a directory selects all files below it, and wildcards also match slashes.
func matchPathspec(pattern, name string) bool {
	cleaned := path.Clean(pattern)
	if cleaned == "." || strings.HasPrefix(name, cleaned+"/") {
		return true
	}
	if strings.HasSuffix(pattern, "/") {
		return false
	}
	hideSlashes := func(text string) string { return strings.ReplaceAll(text, "/", "\x00") }
	isMatch, _ := path.Match(hideSlashes(strings.ReplaceAll(cleaned, "[!", "[^")), hideSlashes(name))
	return isMatch || name == cleaned
}

func matchNewGlob(pattern, name string) bool {
	return doublestar.MatchUnvalidated(path.Join(".", pattern), name)
}

// selectFiles mirrors LsFiles. The names are sorted.
func (g *generation) selectFiles(tree *sourcetree.FS, patterns []pathPattern) ([]string, error) {
	newer := matchingFiles(tree, patterns, matchNewGlob)
	if g.Installation.NewGlobbing {
		return newer, refuseDirectories(tree, patterns)
	}
	for _, pattern := range patterns {
		if strings.HasPrefix(pattern.Path, ":") || strings.Contains(pattern.Path, "[:") {
			return nil, uncheckedf(cause.NotRendered, "celgate does not implement git's pathspec magic and character classes, as in %q", pattern.Path)
		}
		if !filepath.IsLocal(path.Clean(pattern.Path)) {
			return nil, fmt.Errorf("%q is outside the repository", pattern.Path)
		}
	}
	names := matchingFiles(tree, patterns, matchPathspec)
	if !g.Installation.IsKnown && !slices.Equal(names, newer) {
		g.assume("git file generators use Argo CD's default globbing, in which * also matches /", "Otherwise add the ConfigMap argocd-cmd-params-cm with --with")
	}
	return names, nil
}

// refuseDirectories fails as GetGitFiles does, which reads all that the new globbing finds, even for an exclusion.
func refuseDirectories(tree *sourcetree.FS, patterns []pathPattern) error {
	for name, isDir := range tree.Walk(".") {
		for _, pattern := range patterns {
			if isDir && name != "." && matchNewGlob(pattern.Path, name) && hasFiles(tree, name) {
				return fmt.Errorf("%q matches the directory %s, but must match only files", pattern.Path, name)
			}
		}
	}
	return nil
}

func matchingFiles(tree *sourcetree.FS, patterns []pathPattern, match func(pattern, name string) bool) (names []string) {
	for name, isDir := range tree.Walk(".") {
		if !isDir && selects(patterns, name, match) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
