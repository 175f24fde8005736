package helm

import (
	"fmt"
	"path/filepath"
	"regexp"

	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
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
