package gitops

import (
	"bytes"
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// point is a file, a kustomization or a chart that someone may apply by hand, and that has units.
type point struct {
	// path is canonical. For a directory, file is the path of its marker, and otherwise equals path.
	path, file string
	// release is nil unless it is a chart.
	release *settings.Chart
	// controllers are those whose kinds its files mention.
	controllers []*Controller
	// isUnlisted is true for a file that the kustomization around it does not list.
	isUnlisted bool
}

func (p point) isFile() bool { return p.path == p.file }
func (p point) dir() string  { return filepath.Dir(p.file) }

// inputs returns the canonical paths of the files that may have values or patches.
func (p point) inputs(w *deployer.Workspace) []string {
	switch {
	case p.isFile():
		return nil
	case p.release != nil:
		return helm.ValuesFiles(*p.release)
	}
	set := w.Kustomizations()
	return append([]string{p.file}, set.FilesOf(set.At(p.path))...)
}

// rank orders the points that are more likely to deploy others first.
func (p point) rank() int {
	rank := strings.Count(p.file, string(filepath.Separator))
	if p.isUnlisted || !slices.ContainsFunc(p.controllers, func(c *Controller) bool { return !c.IsLate }) {
		rank += 1000
	}
	return rank
}

// candidates returns the points of a workspace that may have units, without parsing their files.
func (d *Deployer) candidates(w *deployer.Workspace) (found []point) {
	mentioned := map[string][]*Controller{}
	add := func(p point, paths ...string) {
		for _, path := range paths {
			if _, isKnown := mentioned[path]; !isKnown {
				mentioned[path] = d.mentionedIn(w.Settings.Files, path)
			}
			p.controllers = append(p.controllers, mentioned[path]...)
		}
		if len(p.controllers) > 0 {
			found = append(found, p)
		}
	}
	for _, release := range helm.Releases(w) {
		if release.Path != "" {
			p := chartPoint(release)
			add(p, append(w.Repository.Below(filepath.Join(p.path, "templates")), p.file)...)
		}
	}
	set := w.Kustomizations()
	for _, k := range set.Unlisted() {
		add(point{path: k.Path, file: k.File.Path}, set.FilesOf(k)...)
	}
	for _, file := range w.Repository.Unclaimed() {
		// Without a root, the paths in a named file cannot be resolved.
		if !file.Named || !w.Settings.Files.IsPipe(file.Name) && (w.Settings.File != "" || w.Settings.HasKnownRoot(filepath.Dir(file.Path))) {
			add(point{path: file.Path, file: file.Path, isUnlisted: set.Encloses(file.Path)}, file.Path)
		}
	}
	slices.SortStableFunc(found, func(a, b point) int { return a.rank() - b.rank() })
	return found
}

func filePoint(f *repository.File) point { return point{path: f.Path, file: f.Path} }

func chartPoint(release settings.Chart) point {
	dir := files.Canonical(release.Path)
	return point{path: dir, file: filepath.Join(dir, helm.ChartFile), release: &release}
}

// unitCharts are the public charts that make units from their values. A chart that depends on one has no such template itself.
var unitCharts = map[string]string{"Application": "argocd-apps", "Kustomization": "flux2-sync"}

func (d *Deployer) mentionedIn(fsys *files.FS, path string) []*Controller {
	text, _ := manifests.ReadText(fsys, path) // the file reports the error when it is checked
	return d.controllersIn(path, text)
}

func (d *Deployer) controllersIn(path string, text []byte) (controllers []*Controller) {
	for i, c := range d.Controllers {
		hasKind := bytes.Contains(text, []byte(c.Kind.Group+"/v")) && bytes.Contains(text, []byte(c.Kind.Kind))
		chart := unitCharts[c.Kind.Kind]
		if hasKind || chart != "" && filepath.Base(path) == helm.ChartFile && bytes.Contains(text, []byte(chart)) {
			controllers = append(controllers, &d.Controllers[i])
		}
	}
	return controllers
}

// configuredPoints returns the entry points of a cluster. A directory without a marker stands for the files directly in it.
func configuredPoints(w *deployer.Workspace, c settings.ManagedCluster) (points []point) {
	for _, name := range c.EntryPoints {
		path := files.Canonical(name)
		switch k := w.Kustomizations().At(path); {
		case w.Settings.Exclude.Match(name):
		case !files.IsDir(path):
			points = append(points, point{path: path, file: path})
		case k != nil:
			points = append(points, point{path: path, file: k.File.Path})
		case files.Exists(filepath.Join(path, helm.ChartFile)):
			release := settings.Chart{Path: w.Settings.NameOf(path), Values: c.Values}
			listed := lists.Filter(helm.Releases(w), func(other settings.Chart) bool {
				return files.Same(other.Path, path) && slices.EqualFunc(other.Values, c.Values, files.Same)
			})
			points = append(points, chartPoint(append(listed, release)[0]))
		default:
			points = append(points, filesIn(w, path)...)
		}
	}
	return points
}

func filesIn(w *deployer.Workspace, dir string) []point {
	return lists.Filter(lists.Map(w.Repository.Unclaimed(), filePoint), func(p point) bool { return p.dir() == dir })
}

// read returns the objects of a point that units may depend on. Whoever deploys the point reports its failures.
func (f *finder) read(ctx context.Context, w *deployer.Workspace, p point, variables manifests.Variables) (objects []Object) {
	namespace := cmp.Or(f.Settings.Namespace, metav1.NamespaceDefault)
	d := &deployment.Deployment{}
	switch {
	case p.isFile():
		d.Files = []manifests.Source{{Files: f.Settings.Files, Name: f.Settings.NameOf(p.path), Reader: manifests.Reader{Variables: variables}}}
	case p.release == nil:
		d.Entries = w.Kustomizations().Build(ctx, p.path, true).Entries(variables)
	default:
		listing := &deployer.Workspace{Settings: w.Settings, Repository: w.Repository, Workers: w.Workers}
		d = helm.Plan(listing, *p.release)(ctx, deployment.Server{Version: kubeversion.Info().GitVersion, Namespace: namespace, Kinds: f.base.kinds})[0]
	}
	for entry := range d.All {
		if entry.Document == nil || !AffectsOthers(KeyOf(entry.Document.Object).GroupKind) && !runsFlux(KeyOf(entry.Document.Object)) {
			continue
		}
		if object := entry.Document.Object; object.GetNamespace() == "" && isReferable(KeyOf(object).GroupKind) {
			object.SetNamespace(namespace)
		}
		objects = append(objects, NewObject(entry.Document))
	}
	return objects
}

// isReferable reports whether units refer to the objects of a kind by namespace and name.
func isReferable(kind schema.GroupKind) bool {
	return isOfFlux(kind) || kind.Group == "argoproj.io" || kind.Group == "" && (kind.Kind == "ConfigMap" || kind.Kind == "Secret")
}

// runsFlux reports whether an object may have the flags of Flux's controllers.
func runsFlux(key Key) bool { return key.Kind == "Deployment" && key.Namespace == "flux-system" }

func isOfFlux(kind schema.GroupKind) bool { return strings.Contains(kind.Group, "fluxcd.") }
