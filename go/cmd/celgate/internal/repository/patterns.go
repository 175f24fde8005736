package repository

import (
	"cmp"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing/format/gitignore"
)

// Patterns select files, with the syntax of .gitignore. A pattern for a directory selects all that it contains.
type Patterns []gitignore.Pattern

// ParsePatterns returns patterns that are relative to each of the directories.
func ParsePatterns(patterns []string, dirs ...string) (parsed Patterns, err error) {
	for _, pattern := range patterns {
		if _, err := filepath.Match(pattern, ""); err != nil || strings.TrimSpace(pattern) == "" {
			return nil, fmt.Errorf("%q is not a valid pattern", pattern)
		}
		for _, dir := range dirs {
			base, rest := dir, pattern
			for strings.HasPrefix(strings.TrimPrefix(rest, "/"), "../") {
				base, rest = filepath.Join(base, ".."), strings.TrimPrefix(rest, "/")[2:]
			}
			if strings.HasPrefix(rest, "./") {
				rest = rest[1:]
			}
			parsed = append(parsed, gitignore.ParsePattern(rest, split(canonical(base))))
		}
		// A leading slash anchors a pattern, unless it begins the absolute path of one of the directories.
		if filepath.IsAbs(pattern) && slices.ContainsFunc(dirs, func(dir string) bool { return contains(canonical(dir), canonical(pattern)) }) {
			parsed = append(parsed, gitignore.ParsePattern(canonical(pattern), nil))
		}
	}
	return parsed, nil
}

func split(path string) []string {
	return strings.FieldsFunc(path, func(r rune) bool { return r == filepath.Separator })
}

// Match reports whether a file or directory is selected.
func (p Patterns) Match(name string) bool {
	if len(p) == 0 {
		return false
	}
	return p.match(filepath.Join(canonical(filepath.Dir(name)), filepath.Base(name)), isSpecial(name))
}

func (p Patterns) match(path string, isDir bool) bool {
	return len(p) > 0 && gitignore.NewMatcher(p).Match(split(path), isDir)
}

// ignoreRules are git's rules for the directory that a walk is in. A nil value ignores nothing.
type ignoreRules struct {
	patterns Patterns
	// tracked returns the files in git's index and their directories, which git does not ignore.
	tracked func() map[string]bool
}

// newIgnoreRules returns the rules from above a directory. If these ignore the directory itself, the user wants it checked.
func newIgnoreRules(path string) *ignoreRules {
	root := cmp.Or(GitRoot(path), path)
	rules := &ignoreRules{tracked: sync.OnceValue(func() map[string]bool { return trackedFiles(path) })}
	rules.add(filepath.Join(root, ".git", "info", "exclude"), root)
	for dir := root; dir != path; dir = filepath.Join(dir, split(path[len(dir):])[0]) {
		rules.enter(dir)
	}
	if rules.patterns.match(path, true) {
		rules.patterns = nil
	}
	return rules
}

// enter adds the rules of a directory until leave is called.
func (r *ignoreRules) enter(path string) (leave func()) {
	if r == nil {
		return func() {}
	}
	before := len(r.patterns)
	r.add(filepath.Join(path, ".gitignore"), path)
	return func() { r.patterns = r.patterns[:before] }
}

func (r *ignoreRules) add(file, dir string) {
	text, _ := readText(file) // git passes over a file that it cannot read, too
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSuffix(line, "\n"); strings.TrimSpace(line) != "" && line[0] != '#' {
			r.patterns = append(r.patterns, gitignore.ParsePattern(line, split(dir)))
		}
	}
}

func (r *ignoreRules) match(path string, isDir bool) bool {
	return r != nil && r.patterns.match(path, isDir) && !r.tracked()[path]
}

// trackedFiles returns nothing outside a checkout, or without git.
func trackedFiles(dir string) map[string]bool {
	listed, _ := exec.Command("git", "-c", "core.fsmonitor=false", "-C", dir, "ls-files", "-z").Output()
	tracked := map[string]bool{dir: true}
	for name := range strings.SplitSeq(string(listed), "\x00") {
		for path := filepath.Join(dir, name); !tracked[path]; path = filepath.Dir(path) {
			tracked[path] = true
		}
	}
	return tracked
}
