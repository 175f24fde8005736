// Package helm deploys the charts of a repository. The helm program renders them.
package helm

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"

	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// ChartFile marks the directory of a chart.
const ChartFile = "Chart.yaml"

// Deployer makes a deployment of each release.
type Deployer struct{}

var _ deployer.Deployer = Deployer{}

// Name is the deployer's name.
const Name = "helm"

// Name implements deployer.Deployer.
func (Deployer) Name() string { return Name }

// chart is a directory with a ChartFile.
type chart struct {
	file *repository.File
	// inputs are the canonical paths of the files that helm reads for each release.
	inputs []string
}

// Find implements deployer.Deployer.
func (Deployer) Find(w *deployer.Workspace) (plans []deployment.Plan) {
	var unlisted []string
	for _, c := range withoutLibraries(w, claimCharts(w.Repository, w.Settings.Charts)) {
		if _, err := exec.LookPath("helm"); err != nil {
			w.Repository.Claim(c.file, repository.NoHelm)
			continue
		}
		dir := filepath.Dir(c.file.Name)
		releases := releasesOf(dir, w.Settings.Charts)
		if len(releases) == 0 {
			releases = []settings.Chart{{Path: dir}}
			unlisted = append(unlisted, dir)
		}
		for _, configured := range releases {
			r := &release{Chart: configured, workspace: w, inputs: c.inputs}
			plans = append(plans, r.build)
		}
	}
	// The settings may be those of a protected checkout, in which a chart has another path.
	if len(unlisted) > 0 && len(w.Settings.Charts) > 0 && w.Settings.HasNamedConfig() && !w.Existing {
		w.Repository.Warn(fmt.Sprintf("%s does not list these charts, so they get their default values: %s", w.Settings.File, display.Names(unlisted)))
	}
	return plans
}

// withoutLibraries removes the library charts. Those on which no chart depends are reported.
func withoutLibraries(w *deployer.Workspace, charts []*chart) (installable []*chart) {
	libraries := map[*chart]string{}
	needed := map[string]bool{}
	for _, c := range charts {
		metadata, _ := readMetadata(w.Settings.Files, c.file.Name) // rendering reports the error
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
			w.Repository.Claim(c.file, repository.Unused)
		}
	}
	return installable
}

var (
	// readByHelm matches the entries of a chart's directory that each release uses.
	readByHelm = regexp.MustCompile(`^(Chart\.yaml|values\.yaml|values\.schema\.json|templates|charts|crds)$`)
	// data matches those that are for values and templates by convention. ci has values for chart-testing.
	data = regexp.MustCompile(`^(ci|files|.*values.*\.(ya?ml|json))$`)
)

// claimCharts returns the charts that are not part of another, and the subcharts that the user has named or configured.
func claimCharts(r *repository.Repository, configured []settings.Chart) (charts []*chart) {
	unclaimed := r.Unclaimed()
	byDir := map[string]*chart{}
	for _, file := range unclaimed {
		if filepath.Base(file.Name) == ChartFile && !file.Named {
			byDir[filepath.Dir(file.Path)] = &chart{file: file}
		}
	}
	for _, file := range unclaimed {
		owner, entry := ownerOf(file.Path, byDir)
		switch {
		case owner == nil:
		case readByHelm.MatchString(entry):
			r.Claim(file, repository.NotBuilt)
			owner.inputs = append(owner.inputs, file.Path)
		default:
			r.Claim(file, repository.NoObjects)
			r.ClaimIfManifest(file, repository.NotATemplate)
		}
		dir := filepath.Dir(file.Path)
		if own := byDir[dir]; own != nil && own.file == file && (own == owner || r.IsNamed(dir) || len(releasesOf(dir, configured)) > 0) {
			charts = append(charts, own)
		}
	}
	return charts
}

// ownerOf returns the outermost chart that a file belongs to, or nil, and the entry of its directory that has the file.
func ownerOf(path string, byDir map[string]*chart) (owner *chart, entry string) {
	for dir := range files.Ancestors(path) {
		if name := filepath.Base(path); byDir[dir] != nil && (readByHelm.MatchString(name) || data.MatchString(name)) {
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
	Name, Type   string
	Dependencies []struct{ Name string }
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

// releasesOf returns the configured releases of a chart.
func releasesOf(dir string, configured []settings.Chart) (releases []settings.Chart) {
	for _, release := range configured {
		if files.Same(release.Path, dir) {
			release.Path = dir
			releases = append(releases, release)
		}
	}
	return releases
}

// Deploy implements deployer.Deployer.
func (Deployer) Deploy(ctx context.Context, d *deployment.Deployment, target *deployer.Target) error {
	request := target.Request
	if request.AsDeployed && !request.ServerSide {
		request.Operation = "" // Helm writes no annotation
		request.FieldManager = cmp.Or(request.FieldManager, "helm")
	}
	if err := target.Cluster.Declare(ctx, d, request); err != nil {
		return err
	}
	// Helm deletes an object before it creates a hook of that name. So hooks see no object of the release, and leave none.
	for _, hooks := range []bool{true, false} {
		request.Store = target.Deploys() && !hooks
		for entry := range d.All {
			if isHook(entry.Document) != hooks {
				continue
			}
			if err := target.Send(ctx, entry, deployer.ForHook(entry, request)); err != nil {
				return err
			}
		}
	}
	return nil
}

func isHook(d *manifests.Document) bool {
	return d != nil && d.Object.GetAnnotations()["helm.sh/hook"] != ""
}
