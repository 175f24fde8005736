package repository

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/git"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// ignoreRules are git's rules for a directory.
type ignoreRules struct {
	patterns files.Patterns
	// tracked returns the files in git's index and their directories, which git does not ignore.
	tracked func() (map[string]bool, error)
}

// rulesAbove returns the rules from above a named directory. If these ignore the directory itself, the user wants it checked.
func (s *scanner) rulesAbove(path string) ignoreRules {
	var rules ignoreRules
	root := files.GitRoot(path)
	for _, dir := range slices.Backward(slices.Collect(files.Ancestors(path))) {
		if root != "" && files.Within(root, dir) {
			rules = s.rulesIn(dir, rules)
		}
	}
	if rules.patterns.MatchPath(path, true) {
		rules.patterns = nil
	}
	return rules
}

// rulesIn adds the rules of a directory to those above it. A checkout, such as a submodule, starts afresh.
func (s *scanner) rulesIn(dir string, rules ignoreRules) ignoreRules {
	if s.NoIgnore {
		return rules
	}
	if files.Exists(filepath.Join(dir, ".git")) {
		rules.patterns = s.readPatterns(filepath.Join(dir, ".git", "info", "exclude"), dir)
		rules.tracked = sync.OnceValues(func() (map[string]bool, error) { return trackedFiles(dir) })
	}
	rules.patterns = append(slices.Clip(rules.patterns), s.readPatterns(filepath.Join(dir, ".gitignore"), dir)...)
	return rules
}

func (s *scanner) readPatterns(file, dir string) (patterns files.Patterns) {
	text, _ := manifests.ReadText(s.files, file) // git passes over a file that it cannot read, too
	for line := range strings.SplitSeq(string(text), "\n") {
		if strings.TrimSpace(line) != "" && line[0] != '#' {
			patterns = append(patterns, files.ParseLine(line, dir))
		}
	}
	return patterns
}

func (s *scanner) isIgnored(rules ignoreRules, path string, isDir bool) bool {
	if !rules.patterns.MatchPath(path, isDir) {
		return false
	}
	if rules.tracked == nil {
		return true
	}
	tracked, err := rules.tracked()
	if err != nil {
		s.Warn(fmt.Sprintf("files in .gitignore are checked, too, as git cannot tell which are tracked: %s. --no-ignore does the same without git", err))
		return false
	}
	return !tracked[path]
}

// trackedFiles returns the canonical paths of the tracked files of a checkout, and of their directories.
func trackedFiles(root string) (map[string]bool, error) {
	tracked := map[string]bool{root: true}
	if files.IsDir(filepath.Join(root, ".git")) && !files.Exists(filepath.Join(root, ".git", "index")) {
		return tracked, nil
	}
	listed, err := git.Run(root, "ls-files", "-z")
	if err != nil {
		return nil, err
	}
	for _, name := range git.Records(listed) {
		for path := filepath.Join(root, name); !tracked[path]; path = filepath.Dir(path) {
			tracked[path] = true
		}
	}
	return tracked, nil
}

// RemoteURLs returns the URLs of the remotes of a checkout. There are none without git.
func RemoteURLs(root string) (urls []string) {
	settings, _ := git.Run(root, "config", "--get-regexp", `^remote\..*\.url$`)
	for line := range strings.Lines(settings) {
		_, url, _ := strings.Cut(strings.TrimSpace(line), " ")
		urls = append(urls, url)
	}
	return urls
}

// Branches returns the current branch of a checkout and the default branch of its origin, as far as git knows them.
func Branches(root string) (names []string) {
	for _, ref := range []string{"HEAD", "refs/remotes/origin/HEAD"} {
		if name, err := git.Run(root, "symbolic-ref", "--short", ref); err == nil {
			names = append(names, strings.TrimPrefix(strings.TrimSpace(name), "origin/"))
		}
	}
	return names
}

// IgnoredByGit returns the sorted relative paths of the untracked files and directories that git ignores in a canonical
// directory. There are none without git. It is safe for concurrent use.
func (r *Repository) IgnoredByGit(root string) []string {
	list, _ := r.ignoredByRoot.LoadOrStore(root, sync.OnceValue(func() []string {
		listed, _ := git.Run(root, "ls-files", "-z", "--others", "--ignored", "--directory", "--exclude-per-directory=.gitignore")
		return slices.Sorted(slices.Values(lists.Map(git.Records(listed), filepath.Clean)))
	}))
	return list.(func() []string)()
}

// Submodules returns the relative paths of the submodules of a checkout. There are none without git.
func Submodules(root string) (paths []string) {
	if !files.Exists(filepath.Join(root, ".gitmodules")) {
		return nil
	}
	index, _ := git.Run(root, "ls-files", "--stage", "-z") // .gitmodules may have former ones
	for _, entry := range git.Records(index) {
		if _, path, _ := strings.Cut(entry, "\t"); strings.HasPrefix(entry, "160000 ") {
			paths = append(paths, path)
		}
	}
	return paths
}
