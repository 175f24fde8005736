package git

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// The limits of a copy, with its submodules.
const (
	maxEntries = 500_000
	maxBytes   = 4 << 30
)

var (
	errTooLarge = fmt.Errorf("it has more than %d files or %d GiB, which is the limit", maxEntries, maxBytes>>30)
	errMissing  = errors.New("this clone lacks some of its files")
)

// Copy has the files of a commit, as if it were checked out in place of the working tree.
type Copy struct {
	// Dir stands for the root of the file system: the copy of /a/b is Dir/a/b. So no relative path leads to other temporary files.
	Dir string
	Changes
	Warnings []string

	// root is that of the outermost checkout. It and the following paths are those of the working tree.
	root string
	// unversioned has what git ignores, and other checkouts.
	unversioned map[string]bool
	ignored     []string
	// lacking has the submodules whose old commit is not fetched.
	lacking map[string]bool
	// links has the targets of symlinks. They are created last, so that nothing is written through one.
	links map[string]string

	out     *os.Root
	entries int
	bytes   atomic.Int64
}

// NewCopy copies a commit of the checkout at root into an empty directory. reach is a directory whose other content builds may
// refer to, or "". All paths are canonical.
func NewCopy(root, commit, dir, reach string) (*Copy, error) {
	out, err := files.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer out.Close()
	c := &Copy{Dir: dir, root: root, unversioned: map[string]bool{}, links: map[string]string{}, out: out}
	c.lacking = map[string]bool{}
	c.Changes = Changes{changed: map[string]bool{}, above: map[string]bool{}}
	if err := out.MkdirAll("."+root, 0o700); err != nil {
		return nil, err
	}
	if err := c.addCheckout(root, commit); err != nil {
		return nil, err
	}
	c.addIgnored()
	c.linkSurroundings(reach)
	if err := c.createLinks(); err != nil {
		return nil, err
	}
	c.compareLinks()
	return c, nil
}

// IsVersioned is false for a canonical path that lies outside the checkout, in another one, or is ignored.
func (c *Copy) IsVersioned(path string) bool {
	return files.Within(c.root, path) && !hasAtOrAbove(c.unversioned, path)
}

// Lacks reports whether a canonical path is in a submodule whose old files are unknown.
func (c *Copy) Lacks(path string) bool { return hasAtOrAbove(c.lacking, path) }

func (c *Copy) addCheckout(root, commit string) error {
	w, err := listWorkingTree(root)
	if err != nil {
		return err
	}
	entries, err := listCommit(root, commit)
	if err != nil {
		return adviseFetch(err, root, commit)
	}
	entries = slices.DeleteFunc(entries, w.skips)
	c.entries += len(entries)
	if c.entries > maxEntries {
		return errTooLarge
	}
	if err := c.addIndex(w, commit, entries); err != nil {
		return err
	}
	c.compareNames(w, entries)
	var blobs []entry
	for _, e := range entries {
		switch e.mode {
		case modeDirectory:
			err = c.out.MkdirAll("."+w.path(e.name), 0o700)
		case modeSubmodule:
			err = c.addSubmodule(w, e)
		default:
			blobs = append(blobs, e)
		}
		if err != nil {
			return err
		}
	}
	return adviseFetch(c.addBlobs(w, blobs), root, commit)
}

// adviseFetch adds the command that makes a partial clone fetch the objects in which a commit differs.
func adviseFetch(err error, root, commit string) error {
	if err == nil || errors.Is(err, errTooLarge) || line(root, "config", "--get-regexp", `^remote\..*\.promisor$`) == "" {
		return err
	}
	dir := files.Relative(files.Canonical("."), root)
	return fmt.Errorf("%w. The clone is partial. Fetch the files with: git -C %s diff --shortstat %s", err, quote(dir), commit)
}

// addIndex makes the copy a checkout without objects, so that it has a root, and .gitignore hides no tracked file.
func (c *Copy) addIndex(w *workingTree, commit string, entries []entry) error {
	config := ""
	if len(commit) == sha256Length {
		config = "[core]\nrepositoryFormatVersion = 1\n[extensions]\nobjectFormat = sha256\n"
	}
	var excluded, index strings.Builder
	for _, name := range w.ignored {
		excluded.WriteString(files.Literal(strings.ReplaceAll(name, "\n", " ")) + "\n")
	}
	for _, e := range entries {
		if e.mode != modeDirectory {
			index.WriteString(e.mode + " " + e.id + "\t" + e.name + "\x00")
		}
	}
	dir := "." + w.path(".git")
	for _, name := range []string{"objects", "refs", "info"} {
		if err := c.out.MkdirAll(filepath.Join(dir, name), 0o700); err != nil {
			return err
		}
	}
	for name, text := range map[string]string{"HEAD": commit + "\n", "config": config, "info/exclude": excluded.String()} {
		if err := c.out.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	_, err := runWithInput(c.Dir+w.root, index.String(), "--git-dir=.git", "update-index", "-z", "--index-info")
	return err
}

// compareNames records what only the working tree has, and the files that git no longer tracks.
func (c *Copy) compareNames(w *workingTree, entries []entry) {
	modes := map[string]string{}
	for _, e := range entries {
		modes[e.name] = e.mode
		if e.mode != modeDirectory && w.index[e.name].mode != e.mode {
			c.MarkMoved(w.path(e.name))
		}
	}
	for name, e := range w.index {
		if modes[name] != e.mode && !w.skipped[w.path(name)] {
			c.MarkMoved(w.path(name))
		}
	}
	for _, name := range w.untracked {
		c.MarkMoved(w.path(name))
		if dir, isCheckout := strings.CutSuffix(name, "/"); isCheckout && modes[dir] == "" {
			c.unversioned[w.path(name)] = true
		}
	}
	for _, name := range w.ignored {
		if modes[filepath.Clean(name)] == "" && c.IsVersioned(w.path(name)) {
			c.unversioned[w.path(name)] = true
			c.ignored = append(c.ignored, w.path(name))
		}
	}
}

// addSubmodule leaves a submodule empty if it is so in the working tree.
func (c *Copy) addSubmodule(w *workingTree, e entry) error {
	dir := w.path(e.name)
	name := files.Relative(files.Canonical("."), dir)
	switch isCheckedOut := files.GitRoot(dir) == dir; {
	case isCheckedOut && commitOf(dir, e.id) != "":
		return c.addCheckout(dir, e.id)
	case isCheckedOut:
		c.lacking[dir] = true
		c.MarkMoved(dir)
		c.warnf("the base lacks the files of the submodule %s. Fetch them with `git -C %s fetch origin %s`", name, quote(name), e.id)
	case w.index[e.name] != e:
		c.MarkMoved(dir)
		c.warnf("the submodule %s has changed, but is not compared, as it is not checked out", name)
	default:
		if content, _ := files.New(w.root).ReadDir(dir); len(content) > 0 { // git lists nothing in it
			c.MarkMoved(dir)
		}
	}
	return c.out.MkdirAll("."+dir, 0o700)
}

func (c *Copy) warnf(format string, args ...any) {
	c.Warnings = append(c.Warnings, fmt.Sprintf(format, args...))
}

// maxLinkDepth bounds the work for symlinks to directories with further symlinks.
const maxLinkDepth = 20

// linkSurroundings gives the copy the neighbours that the checkout has within a directory.
func (c *Copy) linkSurroundings(reach string) {
	for dir := range files.Ancestors(c.root) {
		if reach == "" || !files.Within(reach, dir) {
			return
		}
		neighbours, _ := files.New(dir).ReadDir(dir) // builds report what they miss
		for _, neighbour := range neighbours {
			if path := filepath.Join(dir, neighbour.Name()); !files.Within(path, c.root) {
				c.links[path] = path
			}
		}
	}
}

// createLinks lets a symlink into the checkout lead into the copy, and any other to its usual target. files.FS decides
// whether that may be read.
func (c *Copy) createLinks() error {
	for _, path := range slices.Sorted(maps.Keys(c.links)) {
		target := c.links[path]
		switch joined := filepath.Join(filepath.Dir(path), target); {
		case filepath.IsAbs(target) && files.Within(c.root, filepath.Clean(target)):
			target = c.Dir + filepath.Clean(target)
		case filepath.IsAbs(target) && files.Within(c.root, files.Canonical(target)):
			target = c.Dir + files.Canonical(target)
		case !filepath.IsAbs(target) && !files.Within(c.root, joined):
			target = joined
		}
		if err := c.out.Symlink(target, "."+path); err != nil {
			return err
		}
	}
	return nil
}

// compareLinks records the symlinks that lead elsewhere, or to something that differs.
func (c *Copy) compareLinks() {
	targets := map[string]string{}
	for path := range c.links {
		targets[path] = files.Canonical(path)
		if targets[path] != strings.TrimPrefix(files.Canonical(c.Dir+path), c.Dir) {
			c.MarkMoved(path)
		}
	}
	for depth := 0; ; depth++ {
		var differing []string
		for path, target := range targets {
			if c.Differs(target) || depth == maxLinkDepth {
				differing = append(differing, path)
			}
		}
		if len(differing) == 0 {
			return
		}
		for _, path := range differing {
			c.markEdited(path)
			delete(targets, path)
		}
	}
}
