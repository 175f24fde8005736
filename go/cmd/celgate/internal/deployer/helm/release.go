package helm

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"text/template/parse"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// release is a chart with its values.
type release struct {
	settings.Chart
	workspace *deployer.Workspace
	inputs    []string
}

// build is a deployment.Plan for the objects that `helm install` would send.
func (r release) build(ctx context.Context, server deployment.Server) []*deployment.Deployment {
	r.Release = cmp.Or(r.Release, "release-name")
	r.Namespace = cmp.Or(r.Namespace, server.Namespace)
	d := &deployment.Deployment{Name: r.Path, Deployer: Name}
	if len(r.Values) > 0 {
		d.Name += " with " + filepath.Base(r.Values[len(r.Values)-1])
	}
	output, err := r.render(ctx, server)
	if err != nil {
		d.Entries = []deployment.Entry{{Failure: r.failure(err)}}
		return []*deployment.Deployment{d}
	}
	r.workspace.Repository.MarkUsed(r.inputs...)
	for _, values := range r.Values {
		r.workspace.Repository.MarkUsed(files.Canonical(values))
	}
	reader := manifests.Reader{Template: func(path string) string { return cmp.Or(templateIn(r.Path, path), r.chartFile()) }}
	for document, err := range reader.Read(r.chartFile(), bytes.NewReader(output), nil) {
		entry := deployment.NewEntry(document, err)
		if err == nil {
			document.BuiltFrom = d.Name
			entry.Excluded = r.workspace.Settings.Exclude.Match(document.File)
			r.addOwnership(document)
		}
		d.Entries = append(d.Entries, entry)
	}
	return []*deployment.Deployment{d}
}

func (r *release) chartFile() string { return filepath.Join(r.Path, ChartFile) }

func (r *release) render(ctx context.Context, server deployment.Server) ([]byte, error) {
	fsys := r.workspace.Settings.Files
	if _, err := readMetadata(fsys, r.chartFile()); err != nil {
		return nil, err
	}
	for _, path := range append([]string{r.Path}, r.Values...) {
		if err := checkLinks(fsys.WithReference(path), path, map[string]bool{}); err != nil {
			return nil, err
		}
	}
	args := []string{"template", "--include-crds", "--namespace=" + r.Namespace, "--kube-version=" + server.Version}
	for _, kind := range server.Kinds() { // as `helm install` discovers them
		args = append(args, fmt.Sprintf("--api-versions=%s,%[1]s/%s", kind.GroupVersion(), kind.Kind))
	}
	for _, values := range r.Values {
		if strings.ContainsAny(files.Canonical(values), `,"`) {
			return nil, fmt.Errorf("%s: helm would read this path as a list. Rename the file", values)
		}
		args = append(args, "--values="+files.Canonical(values))
	}
	args = append(args, "--", r.Release, files.Canonical(r.Path))
	output, err := helmTask.Run(ctx, r.workspace.Workers, &args)
	if err != nil {
		return nil, err
	}
	return *output, nil
}

// checkLinks fails if a symlink at or below a path leads out of the repository. Helm would follow it.
func checkLinks(fsys *files.FS, path string, seen map[string]bool) error {
	if !fsys.Contains(path) {
		return &files.Error{Name: path, Err: files.ErrOutside}
	}
	if !files.IsDir(path) || seen[files.Canonical(path)] {
		return nil
	}
	seen[files.Canonical(path)] = true
	entries, err := fsys.ReadDir(path)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if entry.Type().IsRegular() {
			continue
		}
		if err := checkLinks(fsys, filepath.Join(path, entry.Name()), seen); err != nil {
			return err
		}
	}
	return nil
}

// lacksValues matches the errors of templates and schemas that other values may avoid.
var lacksValues = regexp.MustCompile(`execution error at|nil pointer evaluating|<\.Values|values don't meet`)

// failure describes an error. The helm program reports its causes only as text.
func (r *release) failure(err error) *deployment.Failure {
	failure := &deployment.Failure{Place: manifests.Place{File: r.chartFile(), Line: 1}, What: "chart", Cause: cause.BuildFailed, Text: err.Error()}
	switch {
	case strings.Contains(failure.Text, "missing in charts/ directory"):
		failure.Cause = cause.NeedsDownload
		failure.Needs = "`helm dependency build`"
	case strings.Contains(failure.Text, "socket: "+syscall.EPERM.Error()):
		failure.Cause = cause.NeedsDownload
		failure.Needs = "--enable-remote"
	case lacksValues.MatchString(failure.Text):
		failure.Text += "\nGive it values under `charts` in celgate.yaml, or exclude it"
	}
	if failure.Needs != "" { // helm has not parsed the templates, and an exception for the download must not hide their mistakes
		if err := r.parseTemplates(); err != nil {
			return &deployment.Failure{Place: failure.Place, What: failure.What, Cause: cause.BuildFailed, Text: err.Error()}
		}
	}
	return failure
}

func (r *release) parseTemplates() error {
	dir := files.Canonical(r.Path)
	paths := slices.Clone(r.inputs)
	entries, _ := r.workspace.Settings.Files.ReadDir(filepath.Join(dir, "templates")) // for helpers and notes, if there are any
	for _, entry := range entries {
		paths = append(paths, filepath.Join(dir, "templates", entry.Name()))
	}
	for _, path := range paths {
		text, err := r.workspace.Settings.Files.ReadFile(path)
		if err != nil || len(text) > maxParsed || !files.Within(filepath.Join(dir, "templates"), path) {
			continue
		}
		tree := parse.New(filepath.Join(r.Path, files.Relative(dir, path)))
		tree.Mode = parse.SkipFuncCheck
		if _, err := tree.Parse(string(text), "", "", map[string]*parse.Tree{}); err != nil {
			return err
		}
	}
	return nil
}

// addOwnership adds what Helm adds to the objects of a release. Hooks and the files of crds/ are not part of it.
func (r *release) addOwnership(d *manifests.Document) {
	if d.Object.GetNamespace() == "" {
		d.Object.SetNamespace(r.Namespace)
	}
	if !isHook(d) && (d.Object.GetKind() != "CustomResourceDefinition" || strings.Contains(d.File, "templates/")) {
		d.AddMetadata(map[string]string{"app.kubernetes.io/managed-by": "Helm"},
			map[string]string{"meta.helm.sh/release-name": r.Release, "meta.helm.sh/release-namespace": r.Namespace})
	}
}
