package argocd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// claim keeps the chart or kustomization of a source from being checked without its Application.
func (a *application) claim(env *gitops.Environment, s *api.Source) sourcetree.Source {
	located := Locate(env, s)
	if located.Root != "" && filepath.IsLocal(s.Path) {
		a.result.Claimed = append(a.result.Claimed, files.Canonical(filepath.Join(located.Root, s.Path)))
	}
	return located
}

// addSource renders a source, and adds its objects and problems.
func (a *application) addSource(ctx context.Context, env *gitops.Environment, s *api.Source) {
	if isOnlyRef(s) {
		return
	}
	request := a.newRequest(env, s)
	output, err := a.render(ctx, env, *request)
	if err != nil {
		a.addProblem(asFailure(err))
		return
	}
	a.result.Used = append(a.result.Used, output.Used...)
	if output.HasCharts {
		a.result.Captures = append(a.result.Captures, captureOf(*request, env.Workspace))
	}
	a.checkBuildOptions(output)
	if output.ReadsRevision && request.Files.Root != "" {
		a.assume("ARGOCD_APP_REVISION is "+assumedCommit+" for these Applications", "The commit that Argo CD will sync is not known")
	}
	if output.SkipsSchema {
		a.assume("the values of these Applications match the schemas of their charts", "celgate does not download what values.schema.json refers to")
	}
	if len(output.UntriedPlugins) > 0 && s.Plugin == nil {
		a.assume("Argo CD does not choose the plugin "+strings.Join(output.UntriedPlugins, " or ")+" for these Applications", "celgate does not run discover.find.command")
	}
	// Excluding one file must not hide that nothing of the source is checked.
	mayExclude := len(output.Tasks) > 0 || a.settings.Exclude.Match(filepath.Join(request.Files.Root, s.Path, chartFile))
	for _, problem := range output.Problems {
		if problem.File == "" || !mayExclude || !a.settings.Exclude.Match(problem.File) {
			problem.Place = a.placeOf(problem.Place)
			a.addProblem(&problem)
		}
	}
	a.addTasks(request, output.Tasks)
}

func captureOf(request renderRequest, w *deployer.Workspace) deployment.Capture {
	request.Options = kustomize.OptionsOf(w.Settings)
	request.Options.Captures = true
	return func(ctx context.Context) ([]charts.Captured, error) {
		output, err := renderTask.Run(ctx, w.Workers, &request)
		if err != nil {
			return nil, err
		}
		return output.Captured, nil
	}
}

func (a *application) newRequest(env *gitops.Environment, s *api.Source) *renderRequest {
	request := &renderRequest{
		Source: *s, Files: a.claim(env, s), Name: a.key.Name, Tracking: a.tracking, Plugins: a.settings.ArgoCD.Plugins, Discovery: a.discoveryRules(env),
	}
	if len(a.Sources) > 0 {
		request.Refs = map[string]sourcetree.Source{}
	}
	for _, other := range a.Sources {
		if other.Ref != "" {
			other.Path = cmp.Or(other.Path, firstFileOf(s, other.Ref))
			request.Refs["$"+other.Ref] = Locate(env, &other)
		}
	}
	revision := revisionOf(request.Files, a.settings.Downloads.Lock)
	a.revision = cmp.Or(a.revision, revision)
	request.Variables = a.variablesFor(s, revision)
	return request
}

// firstFileOf returns a file that a source expects in the source with a ref, or "".
func firstFileOf(s *api.Source, ref string) string {
	for _, name := range cmp.Or(s.Helm, &api.Helm{}).ValueFiles {
		if file, ok := strings.CutPrefix(name, "$"+ref+"/"); ok {
			return file
		}
	}
	return ""
}

// checkBuildOptions tells whether the installation allows what a kustomization has needed.
func (a *application) checkBuildOptions(output *rendered) {
	config := a.installation.config
	if v := output.KustomizeVersion; v != "" && a.installation.isKnown && config["kustomize.path."+v]+config["kustomize.version."+v] == "" {
		a.addProblem(asFailure(fmt.Errorf("kustomize.version is %q, but argocd-cm has no kustomize.path for it", v)))
	}
	key := strings.TrimSuffix(buildOptionsKey+"."+output.KustomizeVersion, ".")
	options, isSet := config[key]
	for _, needed := range output.BuildOptions {
		switch {
		case !isSet && !a.installation.isKnown:
			a.assume("Argo CD runs kustomize with "+needed+" for these Applications", "Set "+key+" under `argoCD.config` in celgate.yaml")
		case !strings.Contains(options, needed[strings.Index(needed, " ")+1:]):
			a.addProblem(asFailure(fmt.Errorf("the kustomization needs %s, which %s of argocd-cm lacks", needed, key)))
		}
	}
}

func (a *application) addTasks(request *renderRequest, tasks []task) {
	builtFrom := request.Files.Remote.String()
	if request.Files.Root != "" {
		builtFrom = a.settings.NameOf(filepath.Join(request.Files.Root, request.Source.Path))
	}
	for _, t := range tasks {
		if a.installation.excludes(t.Key.GroupKind, a.cluster.server) {
			a.warnings = append(a.warnings, fmt.Sprintf("%s is not synced, as the settings of Argo CD exclude its kind", t.Key))
			continue
		}
		t.Origin.BuiltFrom = builtFrom
		t.Origin.Rendered = t.Origin.Rendered || t.Origin.File == ""
		t.Origin.Place = a.placeOf(t.Origin.Place)
		a.tasks = append(a.tasks, t)
	}
}

// placeOf converts a place that a worker has found. For a download, the user must edit the Application.
func (a *application) placeOf(found manifests.Place) manifests.Place {
	if found.File == "" {
		return a.origin.Place
	}
	return manifests.Place{File: a.settings.NameOf(found.File), Line: found.Line}
}

// Locate returns the files that a source refers to: the checkout, or a download.
func Locate(env *gitops.Environment, s *api.Source) sourcetree.Source {
	reference := pulled.Reference{Kind: pulled.Git, URL: s.RepoURL, ForArgoCD: isOCI(s) || isRange(s.TargetRevision)}
	switch {
	case isOCI(s):
		reference.Kind = pulled.OCI
	case s.Chart != "" && strings.Contains(s.RepoURL, "://"):
		return sourcetree.Source{Remote: pulled.ChartReference(s.RepoURL, s.Chart, s.TargetRevision)}
	case s.Chart != "":
		chart := pulled.ChartReference("oci://"+s.RepoURL, s.Chart, s.TargetRevision)
		chart.ForArgoCD = reference.ForArgoCD
		return sourcetree.Source{Remote: chart}
	case env.IsCheckout(s.RepoURL, s.TargetRevision, s.Path):
		return env.Checkout()
	}
	if isRange(s.TargetRevision) {
		reference.Range = s.TargetRevision
	} else if s.TargetRevision != "HEAD" {
		reference.Version = s.TargetRevision
	}
	return sourcetree.Source{Remote: reference}
}

// isRange mirrors Argo CD's IsConstraint.
func isRange(revision string) bool {
	_, notVersion := semver.NewVersion(revision)
	_, notRange := semver.NewConstraint(revision)
	return notVersion != nil && notRange == nil
}

func isOCI(s *api.Source) bool { return strings.HasPrefix(s.RepoURL, "oci://") }

// isOnlyRef reports whether a source only lends files to the others.
func isOnlyRef(s *api.Source) bool { return s.Ref != "" && s.Path+s.Chart == "" && !isOCI(s) }

// NotDownloaded says what `celgate pull` has to get.
func NotDownloaded(missing []pulled.Request) *deployment.Failure {
	names := lists.Map(missing, pulled.Request.String)
	return &deployment.Failure{Cause: cause.NeedsDownload, Text: "not downloaded: " + strings.Join(names, "; "), Needs: "`celgate pull`", Downloads: missing}
}

// renderKey identifies a renderRequest without its Options, which are the same for a whole run but for the API versions.
type renderKey string

type cachedOutput struct {
	*rendered
	apiVersions []string
}

// render runs a request, unless its output is known. An Application is built again when its AppProject or argocd-cm
// appears, which seldom changes what its sources render. The caller must not change the output.
func (a *application) render(ctx context.Context, env *gitops.Environment, request renderRequest) (*rendered, error) {
	key := renderKey(manifests.Encode(request))
	kinds, dependOnKinds := env.Kinds(a.result.Destination)
	request.Options = kustomize.OptionsOf(a.settings)
	// As in Argo CD's APIResourcesToStrings.
	request.Options.APIVersions = slices.Compact(slices.Sorted(slices.Values(helmclient.APIVersions(kinds))))

	found, _ := env.Cache.Load(key)
	output, isCached := found.(cachedOutput)
	if !isCached || output.ReadsKinds && !slices.Equal(output.apiVersions, request.Options.APIVersions) {
		fresh, err := renderTask.Run(ctx, env.Workers, &request)
		if err != nil {
			return nil, err
		}
		output = cachedOutput{fresh, request.Options.APIVersions}
		for i, t := range fresh.Tasks { // the engine keeps earlier builds, whose CRDs can have many megabytes
			shared, _ := env.Cache.LoadOrStore(t.JSON, t.JSON)
			fresh.Tasks[i].JSON = shared.(string)
		}
		env.Cache.Store(key, output)
	}
	if output.ReadsKinds {
		dependOnKinds()
	}
	return output.rendered, nil
}

// assumedCommit stands for the commit of the checkout, which may not exist yet. No prefix of it is a number in YAML.
const assumedCommit = "abcdef0123456789abcdef0123456789abcdef01"

// revisionOf returns the commit, digest or chart version of a source.
func revisionOf(files sourcetree.Source, lock pulled.Lock) string {
	pin, _ := lock.Find(files.Remote)
	withoutTag := pin.Resolved[strings.Index(pin.Resolved, "@")+1:]
	return cmp.Or(withoutTag, files.Remote.Version, assumedCommit)
}

// variables are the build environment.
type variables map[string]string

// variablesFor mirrors Argo CD's newEnv.
func (a *application) variablesFor(s *api.Source, revision string) variables {
	return variables{
		"$":                                 "$",
		"ARGOCD_APP_NAME":                   a.tracking.Instance,
		"ARGOCD_APP_NAMESPACE":              a.Destination.Namespace,
		"ARGOCD_APP_PROJECT_NAME":           a.Project,
		"ARGOCD_APP_REVISION":               revision,
		"ARGOCD_APP_REVISION_SHORT":         fmt.Sprintf("%.7s", revision),
		"ARGOCD_APP_REVISION_SHORT_8":       fmt.Sprintf("%.8s", revision),
		"ARGOCD_APP_SOURCE_REPO_URL":        s.RepoURL,
		"ARGOCD_APP_SOURCE_PATH":            s.Path,
		"ARGOCD_APP_SOURCE_TARGET_REVISION": s.TargetRevision,
	}
}

// expand removes the references to unknown variables, as Argo CD does.
func (v variables) expand(text string) string {
	return os.Expand(text, func(name string) string { return v[name] })
}
