package git

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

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
