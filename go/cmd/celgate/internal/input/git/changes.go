package git

import (
	"path/filepath"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// Changes are the differences between a commit and the working tree, by the canonical paths of the latter.
type Changes struct {
	// above has the directories that contain a changed path.
	changed, above map[string]bool
	hasNewLayout   bool
}

// Differs reports whether anything at or below a path may differ, also behind symlinks.
func (c *Changes) Differs(path string) bool { return c.above[path] || hasAtOrAbove(c.changed, path) }

// HasSameLayout reports whether only the content of files differs, and that of no dotfile. These say which files count.
func (c *Changes) HasSameLayout() bool { return !c.hasNewLayout }

// MarkMoved records that a path is added, removed or leads elsewhere.
func (c *Changes) MarkMoved(path string) {
	c.hasNewLayout = true
	c.markEdited(path)
}

func (c *Changes) markEdited(path string) {
	c.hasNewLayout = c.hasNewLayout || strings.HasPrefix(filepath.Base(path), ".")
	c.changed[path] = true
	for dir := range files.Ancestors(path) {
		if c.above[dir] {
			break
		}
		c.above[dir] = true
	}
}

func hasAtOrAbove(paths map[string]bool, path string) bool {
	for dir := range files.Ancestors(path) {
		if paths[dir] {
			return true
		}
	}
	return paths[path]
}
