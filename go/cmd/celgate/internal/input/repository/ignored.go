package repository

import (
	"path/filepath"
	"slices"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/git"
)

// IgnoredByGit returns the sorted relative paths of the untracked files and directories that git ignores in a canonical
// directory. There are none without git. It is safe for concurrent use.
func (r *Repository) IgnoredByGit(root string) []string {
	list, _ := r.ignoredByRoot.LoadOrStore(root, sync.OnceValue(func() []string { return listIgnored(root) }))
	return list.(func() []string)()
}

func listIgnored(root string) (names []string) {
	listed, _ := git.Run(root, "ls-files", "-z", "--others", "--ignored", "--directory", "--exclude-per-directory=.gitignore")
	for _, name := range git.Records(listed) {
		names = append(names, filepath.Clean(name))
	}
	slices.Sort(names)
	return names
}
