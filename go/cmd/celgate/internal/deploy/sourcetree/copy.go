package sourcetree

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// Copy is an operation of an ArtifactGenerator. This file mirrors source-watcher's internal applyCopyOperation.
type Copy struct {
	Source Source
	// From is a path or pattern. To is a path, which ends with a slash if it must be a directory.
	From, To string
	Exclude  []string
	// Merge merges YAML files like Helm values, instead of overwriting them.
	Merge, Optional bool
}

const wildcards = "*?[]"

func (c Copy) apply(staged *FS, downloads pulled.Store) error {
	from, err := c.Source.Open(downloads)
	if err != nil {
		return err
	}
	if strings.ContainsAny(c.From, wildcards) {
		return c.copyMatches(from, staged)
	}
	name, err := from.Resolve(path.Clean(c.From))
	to := Clean(c.To)
	existing, exists := staged.entries[to]
	switch {
	case err != nil && !c.Optional:
		return err
	case from.IsDir(path.Clean(c.From)):
		return c.copyAll(from, staged, name, path.Join(to, path.Base(name)), name)
	case err != nil || c.excludes(".", name):
		return nil
	case strings.HasSuffix(c.To, "/") || exists && existing.IsDir():
		to = path.Join(to, path.Base(name))
	}
	return c.copyAll(from, staged, name, to, ".")
}

// copyMatches matches as fs.Glob does, for which ** is the same as *. Only DIR/** drops the directory from the new paths.
func (c Copy) copyMatches(from, staged *FS) error {
	base := path.Dir(c.From[:strings.IndexAny(c.From, wildcards)])
	found := false
	for name := range from.Walk(base) {
		if matches, _ := path.Match(c.From, name); !matches || name == "." || c.excludes(base, name) {
			continue
		}
		found = true
		kept := name
		if c.From == base+"/**" {
			kept = path.Base(name)
		}
		if err := c.copyAll(from, staged, name, path.Join(Clean(c.To), kept), base); err != nil {
			return err
		}
	}
	if !found && !c.Optional {
		return errors.New("no files match the pattern")
	}
	return nil
}

// copyAll copies a file or directory. Exclusions are relative to the root or to base.
func (c Copy) copyAll(from, staged *FS, name, to, base string) (err error) {
	e := from.entries[name]
	if earlier := staged.entries[to]; c.Merge && e.Digest != "" && earlier.Digest != "" {
		if e, err = merge(earlier, e); err != nil {
			return fmt.Errorf("merging %s into %s: %w", name, to, err)
		}
	}
	if len(staged.entries) > maxEntries {
		return errTooMany
	}
	staged.add(to, e)
	for _, child := range from.children[name] {
		if c.excludes(base, path.Join(name, child)) {
			continue
		}
		if err := c.copyAll(from, staged, path.Join(name, child), path.Join(to, child), base); err != nil {
			return err
		}
	}
	return nil
}

func (c Copy) excludes(base, name string) bool {
	return slices.ContainsFunc(c.Exclude, func(pattern string) bool {
		return doublestar.MatchUnvalidated(pattern, name) || doublestar.MatchUnvalidated(pattern, files.Relative(base, name)) ||
			!strings.Contains(pattern, "/") && doublestar.MatchUnvalidated(pattern, path.Base(name))
	})
}

func merge(earlier, later entry) (entry, error) {
	var merged map[string]any
	for _, e := range []entry{earlier, later} {
		text, err := e.read(e.Digest)
		if err != nil {
			return entry{}, err
		}
		var values map[string]any
		if yaml.Unmarshal(text, &values) != nil {
			return entry{}, errors.New("both files must be YAML mappings") // the parser's error could quote a secret
		}
		merged = loader.MergeMaps(merged, values)
	}
	later.read = func(string) ([]byte, error) { return yaml.Marshal(merged) }
	return later, nil
}
