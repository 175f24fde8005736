package helm

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// release is a chart with its values.
type release struct {
	settings.Chart
	workspace *deployer.Workspace
	// states gets the release if it is built for the goal deployer.Deploying.
	states *deployer.States[release]
	// managed is nil unless a controller installs the release.
	managed *Managed
}

// defaultName is that of `helm template`.
const defaultName = "release-name"

// plan is a deployment.Plan. A release that is deployed has no entries, as Helm renders it against the cluster.
func (r release) plan(ctx context.Context, server deployment.Server) []*deployment.Deployment {
	r.Release = cmp.Or(r.Release, defaultName)
	r.Namespace = cmp.Or(r.Namespace, server.Namespace)
	r.ClientSide = r.ClientSide || r.workspace.Settings.HelmClientSide
	d := &deployment.Deployment{Name: r.title(), ID: r.id(), Deployer: Name, Builds: []deployment.Build{{Files: ValuesFiles(r.Chart)}}}
	if r.IsDefault() {
		d.FoundAt = r.Path
	}
	if r.workspace.Base != nil {
		d.Keys = r.keys()
	}
	if r.workspace.Goal == deployer.Deploying {
		r.states.Set(d, &r)
	} else {
		r.render(ctx, server, d)
	}
	return []*deployment.Deployment{d}
}

// ValuesFiles returns the canonical paths of the values of a release, from the highest precedence.
func ValuesFiles(configured settings.Chart) (paths []string) {
	for _, name := range slices.Backward(configured.Values) {
		paths = append(paths, files.Canonical(name))
	}
	if configured.Path != "" {
		paths = append(paths, filepath.Join(files.Canonical(configured.Path), "values.yaml"))
	}
	return paths
}

func (r *release) id() string { return fmt.Sprint(r.Chart) }

func (r *release) title() string {
	if r.managed != nil {
		return r.managed.Title
	}
	title := cmp.Or(r.Path, r.Name)
	if len(r.Values) > 0 {
		title += " with " + filepath.Base(r.Values[len(r.Values)-1])
	}
	return title
}

func (r *release) arguments() helmclient.Release {
	if r.managed != nil {
		return r.managed.Arguments
	}
	return helmclient.Release{
		Source: r.workspace.Settings.ChartSource(r.Chart), Name: r.Release, Namespace: r.Namespace,
		CreateNamespace: r.CreateNamespace, SkipCRDs: r.SkipCRDs, SkipSchemaValidation: r.SkipSchemaValidation, ClientSide: r.ClientSide,
	}
}

// placeOf returns the file of a template. If the repository lacks it, that is the chart, or what the user has written about it.
func (r *release) placeOf(template string) manifests.Place {
	if r.managed != nil {
		return r.managed.PlaceOf(template)
	}
	if r.Path == "" {
		return r.Place
	}
	return manifests.Place{File: cmp.Or(templateIn(r.Path, template), filepath.Join(r.Path, ChartFile)), Line: 1}
}

// entry completes the entry of a rendered object.
func (r *release) entry(document *manifests.Document) deployment.Entry {
	document.BuiltFrom = r.title()
	document.Rendered = true
	if r.managed != nil {
		r.managed.Mark(document)
	}
	return deployment.Entry{Document: document, Excluded: r.excludes(document.File)}
}

func (r *release) excludes(file string) bool {
	return r.Path != "" && r.workspace.Settings.Exclude.Match(file)
}

// markUsed leaves out the other files of a chart. Helm loads them all, but nothing tells whether a template reads one.
func (r *release) markUsed(inputs helmclient.Inputs) {
	byDir := map[string]*repository.File{}
	for _, path := range inputs.Used {
		if filepath.Base(path) == ChartFile {
			byDir[filepath.Dir(path)] = &repository.File{Path: path}
		}
	}
	for _, path := range inputs.Used {
		if _, entry := ownerOf(path, byDir); charts.IsAlwaysUsed(entry) {
			r.workspace.Repository.MarkUsed(path)
		}
	}
	for _, values := range r.Values {
		r.workspace.Repository.MarkUsed(files.Canonical(values))
	}
}

// addOwnership is for the objects that Helm does not send here.
func (r *release) addOwnership(d *manifests.Document) { AddOwnership(d, r.Release, r.Namespace) }

// AddOwnership adds what Helm adds to the objects of a release.
func AddOwnership(d *manifests.Document, name, namespace string) {
	d.AddMetadata(map[string]string{"app.kubernetes.io/managed-by": "Helm"}, ownerAnnotations(name, namespace))
}

func ownerAnnotations(name, namespace string) map[string]string {
	return map[string]string{"meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": namespace}
}

// Helm has the errors of templates only as text.
var (
	// lacksValues matches those that other values may avoid.
	lacksValues = regexp.MustCompile(`execution error at|nil pointer evaluating|<\.Values|(?s:values don't meet.*- at ')`)
	// isSyntax matches those that no dependency can mend.
	isSyntax = regexp.MustCompile(`^helm: parse error`)
)

// failure returns why a release is not checked completely, or nil. message is Helm's error, or "".
func (r *release) failure(missing []string, message string) *deployment.Failure {
	failure := &deployment.Failure{Place: r.placeOf(""), What: "chart", Cause: cause.BuildFailed, Text: manifests.WithoutValues(strings.TrimSpace(message))}
	switch {
	case len(missing) > 0 && !isSyntax.MatchString(message):
		failure.Cause = cause.NeedsDownload
		failure.Text = "not downloaded: " + strings.Join(missing, "; ")
		failure.Needs = "`celgate pull`"
		if message != "" {
			failure.Text += "\nWithout that, the chart's own templates cannot be rendered either"
		}
	case message == "":
		return nil
	case r.managed != nil:
		failure = r.managed.Explain(message)
		failure.Place = r.Place
	case charts.IsRemoteSchemaError(message):
		failure.Text += "\nInline the schema, or set `skipSchemaValidation` under `charts` in celgate.yaml"
	case strings.Contains(message, "requires kubeVersion"):
		failure.Text += "\n--kubernetes takes the cluster's full version, such as v1.36.2"
	case lacksValues.MatchString(message):
		failure.Text += "\nGive it values under `charts` in celgate.yaml, or exclude it"
	}
	return failure
}
