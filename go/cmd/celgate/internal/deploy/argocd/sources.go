package argocd

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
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
