package helm

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"helm.sh/helm/v4/pkg/ignore"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// ChartFile marks the directory of a chart.
const ChartFile = "Chart.yaml"

// withoutLibraries removes the library charts. Those on which no chart depends are reported.
func withoutLibraries(w *deployer.Workspace, charts []*repository.File) (installable []*repository.File) {
	libraries := map[*repository.File]string{}
	needed := map[string]bool{}
	for _, c := range charts {
		metadata, _ := readMetadata(w.Settings.Files, c.Name) // rendering reports the error
		for _, dependency := range metadata.Dependencies {
			needed[dependency.Name] = true
		}
		if metadata.Type == "library" {
			libraries[c] = metadata.Name
		} else {
			installable = append(installable, c)
		}
	}
	for c, name := range libraries {
		if !needed[name] {
			w.Repository.Claim(c, repository.Unused)
		}
	}
	return installable
}

// data matches the entries of a chart's directory that are for values and templates by convention. ci has values for chart-testing.
var data = regexp.MustCompile(`^(ci|files|.*values.*\.(ya?ml|json))$`)

// claimCharts returns the ChartFile of the charts that are not part of another, and the subcharts that the user has named or configured.
func claimCharts(r *repository.Repository, configured []settings.Chart) (found []*repository.File) {
	unclaimed := r.Unclaimed()
	byDir := map[string]*repository.File{}
	for _, file := range unclaimed {
		if filepath.Base(file.Name) == ChartFile && !file.Named {
			byDir[filepath.Dir(file.Path)] = file
		}
	}
	for _, file := range unclaimed {
		owner, entry := ownerOf(file.Path, byDir)
		switch {
		case owner == nil:
		case charts.IsAlwaysUsed(entry):
			r.Claim(file, repository.NotBuilt)
		default:
			r.ClaimData(file, repository.NotATemplate)
		}
		dir := filepath.Dir(file.Path)
		if own := byDir[dir]; own == file && (own == owner || r.IsNamed(dir) || len(releasesOf(dir, configured)) > 0) {
			found = append(found, own)
		}
	}
	return found
}

// ownerOf returns the outermost chart that a file belongs to, or nil, and the entry of its directory that has the file.
func ownerOf(path string, byDir map[string]*repository.File) (owner *repository.File, entry string) {
	for dir := range files.Ancestors(path) {
		if name := filepath.Base(path); byDir[dir] != nil && (charts.IsAlwaysUsed(name) || data.MatchString(name)) {
			owner = byDir[dir]
			entry = name
		}
		path = dir
	}
	return owner, entry
}

// maxParsed is the size in bytes up to which a file of a chart is parsed outside a worker.
const maxParsed = 256 << 10

type chartMetadata struct {
	Name, Type, Version string
	Dependencies        []struct{ Name string }
}

// readMetadata reads a ChartFile. It fails only for the syntax: helm reports other mistakes.
func readMetadata(fsys *files.FS, file string) (metadata chartMetadata, err error) {
	text, err := manifests.ReadText(fsys, file)
	if err != nil {
		return metadata, err
	}
	if len(text) > maxParsed {
		return metadata, nil
	}
	if err := new(manifests.AliasLimit).Check(text); manifests.IsAliasLimit(err) {
		return metadata, fmt.Errorf("%s: %w", file, err)
	}
	if wrong := manifests.CheckSyntax(file, text); wrong != nil {
		return metadata, wrong
	}
	_ = yaml.Unmarshal(text, &metadata) // it has the fields that are valid
	return metadata, nil
}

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
