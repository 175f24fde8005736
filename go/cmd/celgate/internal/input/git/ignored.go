package git

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// Builds may need what git ignores, such as vendored charts and the input of a secretGenerator. The copy gets these files
// from the working tree, but not large ones such as node_modules.

// budget is what may still be copied.
type budget struct{ entries, bytes int64 }

func (c *Copy) addIgnored() {
	from, err := files.OpenRoot(c.root)
	if err != nil {
		return // builds report what they miss
	}
	defer from.Close()
	vendored := budget{20_000, 1 << 30}
	others := budget{2_000, 64 << 20}
	for _, path := range c.ignored {
		if !files.IsDir(c.Dir + filepath.Dir(path)) {
			continue
		}
		name := files.Relative(c.root, path)
		total := &others
		limit := budget{min(others.entries, 200), min(others.bytes, 8<<20)}
		if isVendorDir(path) || isVendorDir(filepath.Dir(path)) {
			total = &vendored
			limit = vendored
		}
		found, cost := listWithin(from.FS(), name, limit)
		total.entries -= cost.entries
		total.bytes -= cost.bytes
		for _, e := range found {
			c.addIgnoredEntry(from.FS(), e)
		}
	}
}

// isVendorDir knows the directories of Helm, kustomize and jsonnet-bundler, and tells them from those of Go and PHP.
func isVendorDir(path string) bool {
	isOfProgram := func() bool { return files.Exists(path+"/modules.txt") || files.Exists(path+"/autoload.php") }
	return filepath.Base(path) == "charts" || filepath.Base(path) == "vendor" && !isOfProgram()
}

// listWithin returns everything at and below a name, or nothing if that exceeds a limit.
func listWithin(fsys fs.FS, name string, limit budget) (found []entry, cost budget) {
	for pending := []string{name}; len(pending) > 0; pending = pending[1:] {
		e := entry{name: pending[0]}
		switch info, err := fs.Lstat(fsys, e.name); {
		case err != nil || isGitDir(info.Name()):
			continue
		case info.IsDir():
			e.mode = modeDirectory
			children, _ := fs.ReadDir(fsys, e.name) // builds cannot read it either
			for _, child := range children {
				pending = append(pending, e.name+"/"+child.Name())
			}
		case info.Mode()&fs.ModeSymlink != 0:
			e.mode = modeSymlink
		default:
			cost.bytes += info.Size()
		}
		if cost.entries+int64(len(pending)) > limit.entries || cost.bytes > limit.bytes {
			return nil, budget{}
		}
		cost.entries++
		found = append(found, e)
	}
	return found, cost
}

// addIgnoredEntry has no errors, as builds report what they miss.
func (c *Copy) addIgnoredEntry(from fs.FS, e entry) {
	switch path := filepath.Join(c.root, e.name); {
	case c.isNewDependency(path):
		c.markEdited(path)
	case !files.IsDir(c.Dir + filepath.Dir(path)):
	case e.mode == modeDirectory:
		_ = c.out.Mkdir("."+path, 0o700)
	case e.mode == modeSymlink:
		if target, err := fs.ReadLink(from, e.name); err == nil {
			c.links[path] = target
		}
	default:
		c.addWorkingFile(path)
	}
}

type dependency struct{ Name, Version, Repository string }

// isNewDependency reports whether a path is a vendored chart that `helm dependency build` would not give the commit.
func (c *Copy) isNewDependency(path string) bool {
	chart, isVendored := strings.CutSuffix(filepath.Dir(path), "/charts")
	if !isVendored {
		return false
	}
	old := dependenciesFor(c.Dir+chart, filepath.Base(path))
	return !slices.Equal(old, dependenciesFor(chart, filepath.Base(path))) || slices.ContainsFunc(old, func(d dependency) bool {
		dir, isLocal := strings.CutPrefix(d.Repository, "file://")
		return isLocal && c.Differs(files.Canonical(filepath.Join(chart, dir)))
	})
}

// dependenciesFor returns what a chart declares about an archive or a directory in its charts/.
func dependenciesFor(chart, vendored string) (found []dependency) {
	for _, name := range []string{"Chart.yaml", "Chart.lock", "requirements.yaml", "requirements.lock"} {
		var declared struct{ Dependencies []dependency }
		text, err := files.New(chart).ReadFile(filepath.Join(chart, name))
		if err != nil || len(text) > 1<<20 || yamlv3.Unmarshal(text, &declared) != nil {
			continue // Helm reports it
		}
		for _, d := range declared.Dependencies {
			if vendored == d.Name || strings.HasPrefix(vendored, d.Name+"-") {
				found = append(found, d)
			}
		}
	}
	return found
}
