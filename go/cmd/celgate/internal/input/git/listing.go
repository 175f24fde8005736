package git

import (
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// The modes of entries, beside that of plain files.
const (
	modeDirectory  = "040000"
	modeExecutable = "100755"
	modeSymlink    = "120000"
	modeSubmodule  = "160000"
)

// entry is an entry of a commit or of the index. Its name is relative to the checkout.
type entry struct{ mode, id, name string }

// listCommit returns each directory before its content.
func listCommit(root, commit string) (entries []entry, err error) {
	listed, err := Run(root, "ls-tree", "-r", "-t", "-z", commit)
	if err != nil {
		return nil, err
	}
	for _, record := range Records(listed) {
		header, name, _ := strings.Cut(record, "\t")
		fields := strings.Fields(header)
		if len(fields) != 3 || !fs.ValidPath(strings.ToValidUTF8(name, "?")) || slices.ContainsFunc(strings.Split(name, "/"), isGitDir) {
			return nil, fmt.Errorf("it has the path %q, which git does not check out", name)
		}
		entries = append(entries, entry{fields[0], fields[2], name})
	}
	return entries, nil
}

// isGitDir also knows the names that macOS takes for .git, as git's is_hfs_dotgit does.
func isGitDir(name string) bool {
	visible := strings.FieldsFunc(name, func(r rune) bool { return unicode.Is(unicode.Cf, r) })
	return strings.EqualFold(strings.Join(visible, ""), ".git")
}

// workingTree is what git knows about a checkout without reading its files, which would run filters.
type workingTree struct {
	root  string
	index map[string]entry
	// skipped has the paths of the files and directories that a sparse checkout leaves out.
	skipped map[string]bool
	// The names of directories end in a slash. In untracked, these are other checkouts.
	untracked, ignored []string
}

func listWorkingTree(root string) (*workingTree, error) {
	listed, err := Run(root, "ls-files", "-z", "-t", "--stage", "--others", "--exclude-standard")
	if err != nil {
		return nil, err
	}
	w := &workingTree{root: root, index: map[string]entry{}, skipped: map[string]bool{}}
	for _, record := range Records(listed) {
		header, name, _ := strings.Cut(record, "\t")
		fields := strings.Fields(header)
		if fields[0] == "?" {
			w.untracked = append(w.untracked, strings.TrimPrefix(record, "? "))
			continue
		}
		w.index[name] = entry{fields[1], fields[2], name}
		for ; fields[0] == "S" && !w.skipped[w.path(name)] && !files.Exists(w.path(name)); name = path.Dir(name) {
			w.skipped[w.path(name)] = true
		}
	}
	listed, err = Run(root, "ls-files", "-z", "--others", "--ignored", "--directory", "--exclude-standard")
	w.ignored = Records(listed)
	return w, err
}

func (w *workingTree) path(name string) string { return filepath.Join(w.root, name) }

func (w *workingTree) skips(e entry) bool {
	return len(w.skipped) > 0 && hasAtOrAbove(w.skipped, w.path(e.name))
}
