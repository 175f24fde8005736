package helm

import (
	"bytes"
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// wholeRelease is the ID of the only part of a deployment.
const wholeRelease = "release"

// keys returns the values for Deployment.Keys. A release with a name of its own may get any other chart. If it is
// renamed, the old one stays, and the objects of both may conflict.
func (r *release) keys() []string {
	w := r.workspace
	id := r.fullName() + " "
	location := r.Repository + "/" + r.Name
	name := r.Name
	if r.Path != "" {
		metadata, _ := readMetadata(w.Settings.Files, filepath.Join(r.Path, ChartFile)) // Helm reports the error
		location = w.Locate(r.Path)
		name = metadata.Name
	}
	variant := location
	for _, values := range r.Values {
		variant += " " + w.Locate(values)
	}
	keys := []string{id + variant, id + location, id + name}
	if r.Release == defaultName {
		return keys
	}
	if w.Base.IsDirectory { // it may have the same chart for another cluster
		return append(keys, id)
	}
	return append(keys, id, variant, r.Namespace+" "+location)
}

func (r *release) fullName() string { return r.Namespace + "/" + r.Release }

// Parts implements deployer.Deployer.
func (h *Deployer) Parts(ctx context.Context, w *deployer.Workspace, d *deployment.Deployment, _ *deployer.Target) []deployment.Part {
	r := h.releases.Of(d)
	options := r.Chart
	options.Path = ""
	options.Values = nil
	part := deployment.Part{ID: wholeRelease, IsRelease: true, MayHaveParams: r.mayHaveParams, Trigger: r.Version}
	if r.Path != "" {
		metadata, _ := readMetadata(w.Settings.Files, filepath.Join(r.Path, ChartFile)) // Helm reports the error
		part.Trigger = metadata.Version
		part.MayHaveForeignPolicies = !w.IsBase() && (r.mentions("kyverno.io/v", "templates", "charts") || r.mentions("gatekeeper.sh/v", "templates", "charts"))
	}
	part.Inputs = deployment.Digest(d.Keys, options) + w.VersionOf(append(r.localPaths(ctx), r.Values...)...)
	part.Charts = &deployment.ChartUser{Title: r.title(), Builds: d.Builds, Capture: func(ctx context.Context) ([]charts.Captured, error) {
		return CaptureWith(ctx, w.Workers, captureTask, new(r.arguments()))
	}}
	return []deployment.Part{part}
}

var captureTask = worker.Register("loading the values", func(_ context.Context, r *helmclient.Release) (*[]charts.Captured, error) {
	var found []charts.Captured
	if loaded, err := r.Source.Load(); err == nil && len(loaded.Missing) == 0 { // the install reports the error
		captured := charts.Captured{Release: r.Name, Namespace: r.Namespace, Values: loaded.Values, IsLocal: r.Source.Dir != ""}
		found = append(found, captured.With(loaded.Chart))
	}
	return &found, nil
})

// CaptureWith runs a task for a deployment.Capture.
func CaptureWith[Request any](ctx context.Context, workers *worker.Pool, task worker.Task[Request, []charts.Captured], r *Request) ([]charts.Captured, error) {
	found, err := task.Run(ctx, workers, r)
	if found == nil {
		return nil, err
	}
	return *found, err
}

// localPaths returns the directory of a local chart, and the files that it needs from elsewhere.
func (r *release) localPaths(ctx context.Context) []string {
	switch {
	case r.Path == "":
		return nil
	case !r.mentions("file:", ChartFile, "requirements.yaml"):
		return []string{r.Path}
	}
	inputs, err := Load(ctx, r.workspace.Workers, r.workspace.Settings.ChartSource(r.Chart))
	if err != nil {
		return []string{r.workspace.Settings.Root}
	}
	return append(inputs.Used, r.Path)
}

// mentions reports whether some files or directories of a local chart have a text.
func (r *release) mentions(text string, names ...string) bool {
	fsys := r.workspace.Settings.Files
	return slices.ContainsFunc(names, func(name string) bool {
		content, _ := manifests.ReadText(fsys, filepath.Join(r.Path, name)) // Helm reports errors
		entries, _ := fsys.ReadDir(filepath.Join(r.Path, name))
		return bytes.Contains(content, []byte(text)) || slices.ContainsFunc(entries, func(entry os.DirEntry) bool {
			return entry.Type()&os.ModeSymlink != 0 || r.mentions(text, filepath.Join(name, entry.Name()))
		})
	})
}

func (r *release) mayHaveParams() bool {
	return r.Path == "" || len(r.Values) > 0 || r.mentions("dependencies", ChartFile, "requirements.yaml") || r.mentions("paramKind", ".")
}

var loadTask = worker.Register("loading the chart", func(_ context.Context, s *charts.Source) (*charts.Loaded, error) {
	loaded, err := s.Load()
	if err == nil {
		loaded.Chart = nil
	}
	return loaded, err
})

// Load tells what a chart is loaded from. The result has neither the chart nor values.
func Load(ctx context.Context, workers *worker.Pool, source charts.Source) (*charts.Loaded, error) {
	source.Values = nil
	return loadTask.Run(debuglog.For(ctx, cmp.Or(source.Dir, source.Remote.String())), workers, &source)
}

// Remove implements deployer.Deployer. The upgrade has deleted all that Helm deletes.
func (h *Deployer) Remove(_ context.Context, before, current *deployment.Deployment, gone []*deployer.Delivery, target *deployer.Target) error {
	return target.Orphan(gone, func(old *deployer.Delivery) string {
		switch {
		case old.Role == deployment.InstalledOnce:
			return "Helm never deletes what it has installed from crds/"
		case old.Role == deployment.Hook:
			return "Helm does not delete a hook that it no longer runs"
		case current == nil || h.releases.Of(current).fullName() != h.releases.Of(before).fullName():
			return "the release " + old.Release + " stays until someone runs helm uninstall"
		}
		return "Helm keeps it"
	})
}

// Traits implements deployer.Deployer.
func (h *Deployer) Traits(d *deployment.Deployment) deployer.Traits {
	traits := deployer.Traits{Scope: deployer.Release}
	if r := h.releases.Of(d); r != nil {
		traits.IsNamed = r.Release != defaultName
		traits.IsClientSide = r.ClientSide
	}
	return traits
}

// Transition implements deployer.Deployer.
func (*Deployer) Transition(_, _ *deployment.Deployment) deployer.Transition { return nil }
