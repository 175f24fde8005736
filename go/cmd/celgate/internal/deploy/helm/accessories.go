package helm

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"helm.sh/helm/v4/pkg/ignore"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
)

// claimAccessories claims the manifests in those directories of charts that nobody applies as they are. Other manifests
// beside a chart, such as policies, are plain files.
func claimAccessories(fsys *files.FS, r *repository.Repository, charts []*repository.File) {
	isChart := map[string]bool{}
	for _, file := range charts {
		isChart[filepath.Dir(file.Path)] = true
	}
	isAccessory := map[string]bool{}
	for _, file := range r.Unclaimed() {
		for dir := range files.Ancestors(file.Path) {
			if _, isKnown := isAccessory[dir]; !isKnown {
				isAccessory[dir] = isChart[filepath.Dir(dir)] && !r.IsNamed(dir) &&
					(isUnpackagedExample(fsys, dir) || readsFrom(fsys, filepath.Join(filepath.Dir(dir), "templates"), filepath.Base(dir)))
			}
			if isAccessory[dir] && !slices.Contains(kustomize.FileNames, filepath.Base(file.Name)) {
				r.ClaimData(file, repository.NotATemplate)
			}
		}
	}
}

var examples = regexp.MustCompile(`^(examples?|samples?|tests?|e2e|docs)$`)

// isUnpackagedExample reports whether a directory has examples or tests, and the chart's .helmignore lists it.
func isUnpackagedExample(fsys *files.FS, dir string) bool {
	text, _ := fsys.ReadFile(filepath.Join(filepath.Dir(dir), ignore.HelmIgnore)) // loading the chart reports errors
	info, err := os.Stat(dir)
	if err != nil || len(text) > maxParsed || !examples.MatchString(info.Name()) {
		return false
	}
	rules, err := ignore.Parse(bytes.NewReader(text))
	return err == nil && rules.Ignore(info.Name(), info)
}

// readsFrom reports whether a template below dir uses .Files, and has a path that begins with a name.
func readsFrom(fsys *files.FS, dir, name string) bool {
	entries, _ := fsys.ReadDir(dir) // loading the chart reports errors
	return slices.ContainsFunc(entries, func(entry os.DirEntry) bool {
		if entry.IsDir() {
			return readsFrom(fsys, filepath.Join(dir, entry.Name()), name)
		}
		text, _ := fsys.ReadFile(filepath.Join(dir, entry.Name()))
		return bytes.Contains(text, []byte(".Files.")) && bytes.Contains(text, []byte(`"`+name+"/"))
	})
}
