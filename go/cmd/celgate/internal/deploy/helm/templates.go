package helm

import (
	"path/filepath"
	"strings"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// templateIn returns the file in a chart's directory for a path such as shop/templates/web.yaml, or "".
func templateIn(dir, path string) string {
	if _, inner, _ := strings.Cut(path, "/"); filepath.IsLocal(inner) && files.Exists(filepath.Join(dir, inner)) {
		return filepath.Join(dir, inner)
	}
	return ""
}

// TemplateFinder returns a manifests.Reader.Template for a pipe from `helm template`. Its paths begin with the chart's
// name and not with its directory.
func TemplateFinder(fsys *files.FS) func(path string) string {
	charts := sync.OnceValue(func() map[string][]string { return chartsByName(fsys) })
	return func(path string) string {
		name, _, _ := strings.Cut(path, "/")
		for _, dir := range charts()[name] {
			if file := templateIn(dir, path); file != "" {
				return file
			}
		}
		return path
	}
}

// chartsByName returns the directories of the charts up to three levels below the working directory.
func chartsByName(fsys *files.FS) map[string][]string {
	byName := map[string][]string{}
	for depth := range 4 {
		found, _ := filepath.Glob(strings.Repeat("*/", depth) + ChartFile) // the pattern is valid
		for _, file := range found {
			if metadata, err := readMetadata(fsys, file); err == nil {
				byName[metadata.Name] = append(byName[metadata.Name], filepath.Dir(file))
			}
		}
	}
	return byName
}
