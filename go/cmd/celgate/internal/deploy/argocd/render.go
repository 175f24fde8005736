package argocd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	kubeyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// renderRequest asks for the objects of one source.
type renderRequest struct {
	Source api.Source
	Files  sourcetree.Source
	// Refs has the other sources by names such as $values. It is nil unless the Application has spec.sources.
	Refs map[string]sourcetree.Source
	// Name is that of the Application.
	Name      string
	Tracking  tracking
	Variables variables
	Plugins   map[string]string
	Discovery []discoveryRule
	Options   kustomize.Options
}

// rendered answers a renderRequest. Its paths are canonical, or "" for what the checkout lacks.
type rendered struct {
	Tasks    []task
	Problems []deployment.Failure
	Used     []string
	kustomize.ChartUse
	// ReadsKinds is true if the result may depend on the kinds that the cluster serves.
	ReadsKinds    bool
	ReadsRevision bool
	SkipsSchema   bool
	// UntriedPlugins are those that a command may choose for the source.
	UntriedPlugins []string
	// BuildOptions are the flags without which kustomize fails. KustomizeVersion is the one that the source chooses, or "".
	BuildOptions     []string
	KustomizeVersion string
}

// Outcome is for the debug log.
func (r *rendered) Outcome() (objects int, failed bool) { return len(r.Tasks), len(r.Problems) > 0 }

var renderTask = worker.Register("rendering the Application", func(_ context.Context, request *renderRequest) (*rendered, error) {
	output := request.run()
	// Argo CD would download the schema.
	if slices.ContainsFunc(output.Problems, func(f deployment.Failure) bool { return charts.IsRemoteSchemaError(f.Text) }) {
		request.Options.SkipSchemaValidation = true
		output = request.run()
		output.SkipsSchema = true
	}
	return output, nil
})

func (request renderRequest) run() *rendered {
	r := &renderer{renderRequest: &request}
	if err := r.render(); err != nil {
		r.fail(err)
	}
	return &r.rendered
}

// renderer mirrors GenerateManifests of Argo CD's repo server.
type renderer struct {
	*renderRequest
	rendered
	tree *sourcetree.FS
	dir  string
}

func (r *renderer) render() error {
	if err := r.open(); err != nil {
		return err
	}
	for _, name := range []string{".argocd-source.yaml", ".argocd-source-" + r.Tracking.Instance + ".yaml"} {
		if err := r.override(path.Join(r.dir, name)); err != nil {
			return fmt.Errorf("%s: %w", path.Join(r.dir, name), err)
		}
	}
	r.ReadsRevision = bytes.Contains(manifests.Encode(r.Source), []byte("ARGOCD_APP_REVISION"))
	if s := r.Source; len(toolsOf(&s)) == 0 || s.Plugin != nil && s.Plugin.Name == "" {
		if plugin := r.discover(); plugin != "" {
			return r.renderPlugin(plugin)
		}
	}
	switch s := r.Source; {
	case s.Plugin != nil:
		return r.renderPlugin(s.Plugin.Name)
	case s.Directory != nil:
		return r.renderDirectory(s.Directory)
	case s.Kustomize != nil || s.Helm == nil && kustomize.FileIn(r.tree, r.dir) != "":
		return r.renderKustomization(cmp.Or(s.Kustomize, &api.Kustomize{}))
	case s.Helm != nil || r.resemblesChart():
		return r.renderChart(cmp.Or(s.Helm, &api.Helm{}))
	}
	return r.renderDirectory(&api.Directory{})
}

func (r *renderer) open() (err error) {
	if missing := r.Files.Missing(r.Options.Downloads); len(missing) > 0 {
		r.checkReferencedValues()
		return NotDownloaded(missing)
	}
	if r.Files.Remote.Kind == pulled.Chart {
		r.dir = "."
		r.tree, err = sourcetree.OpenChart(r.Options.Downloads, r.Files.Remote)
		return err
	}
	if r.tree, err = r.Files.Open(r.Options.Downloads); err != nil {
		return err
	}
	r.dir = path.Clean(r.Source.Path)
	// Argo CD strips the top directory from an artifact that is a chart.
	if top, _ := r.tree.List("."); isOCI(&r.Source) && len(top) == 1 && r.dir == "." && r.tree.IsFile(path.Join(top[0], chartFile)) {
		r.dir = top[0]
	}
	switch {
	case !filepath.IsLocal(r.dir):
		return fmt.Errorf("the path %q must be relative, and stay inside the repository", r.Source.Path)
	case r.tree.IsFile(r.dir):
		return fmt.Errorf("the path %q is not a directory", r.Source.Path)
	case !r.tree.IsDir(r.dir):
		return fmt.Errorf("the path %q does not exist in %s", r.Source.Path, r.Source.RepoURL)
	}
	return nil
}

// override mirrors Argo CD's mergeSourceParameters. As there, the result is decoded over the source, so a null removes nothing.
func (r *renderer) override(name string) error {
	if !r.tree.IsFile(name) {
		return nil
	}
	text, err := r.read(r.tree, name)
	if err != nil {
		return err
	}
	patch, err := yaml.YAMLToJSON(text)
	if err != nil {
		return err
	}
	merged, err := jsonpatch.MergePatch(manifests.Encode(r.Source), patch)
	if err != nil {
		return err
	}
	// Image Updater writes keys in lower case, which this decoder accepts.
	decoder := json.NewDecoder(bytes.NewReader(merged))
	decoder.DisallowUnknownFields()
	err = decoder.Decode(&r.Source)
	if _, isWrongType := errors.AsType[*json.UnmarshalTypeError](err); err != nil && !isWrongType {
		return unchecked(cause.NotRendered, "%s is not a source of Argo CD 3.6: %s", name, err)
	}
	if tools := toolsOf(&r.Source); len(tools) > 1 {
		return fmt.Errorf("with this file the source sets %s, but it may set only one of them", strings.Join(tools, " and "))
	}
	return err
}

func (r *renderer) read(tree *sourcetree.FS, name string) ([]byte, error) {
	r.Used = append(r.Used, tree.Locals(name)...)
	return tree.ReadFile(name)
}

// fail records a problem. The other objects are still checked, although Argo CD would sync none.
func (r *renderer) fail(err error) {
	problem := *asFailure(err)
	problem.Text = strings.ReplaceAll(problem.Text, cmp.Or(r.Files.Root, "\x00")+"/", "")
	r.Problems = append(r.Problems, problem)
}

// failureAt places an error at a file of the source.
func (r *renderer) failureAt(name string, line int, err error) *deployment.Failure {
	failure := asFailure(err)
	failure.Place = manifests.Place{File: r.tree.Local(name), Line: line}
	if failure.File == "" && !strings.Contains(failure.Text, name) {
		failure.Text = name + ": " + failure.Text
	}
	return failure
}

// origin is where objects come from.
type origin struct {
	manifests.Document
	isDownloaded bool
}

func (r *renderer) originAt(name string, line int) origin {
	local := r.tree.Local(name)
	return origin{manifests.Document{Place: manifests.Place{File: local, Line: line}}, local == ""}
}

// addObjects adds the objects of a YAML document or of JSON values. It mirrors Argo CD's SplitYAML, which asks only for a kind.
func (r *renderer) addObjects(text []byte, from origin) error {
	decoder := kubeyaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096)
	for {
		var encoded json.RawMessage
		var content map[string]any
		err := decoder.Decode(&encoded)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil || len(encoded) > 0 && utiljson.Unmarshal(encoded, &content) != nil {
			return explain(text)
		}
		if content == nil {
			continue
		}
		if !r.addItems(content, from) {
			return explain(text)
		}
	}
}

// explain says why a text is no object, without quoting it as the decoders do.
func explain(text []byte) error {
	for _, err := range manifests.Read("", bytes.NewReader(text), nil) {
		if unreadable, ok := errors.AsType[*manifests.Error](err); ok {
			return &deployment.Failure{Place: unreadable.Place, Cause: cause.Unreadable, Text: unreadable.Err.Error()}
		}
	}
	return errors.New("not a Kubernetes object")
}

// addItems adds an object, or the items of a list. It returns false if one of them has no kind.
func (r *renderer) addItems(content map[string]any, from origin) bool {
	if kind, _ := content["kind"].(string); kind == "" {
		return false
	}
	found, hasItems := content["items"]
	items, isList := found.([]any)
	if isEmptyList := hasItems && found == nil && content["spec"] == nil && content["status"] == nil; !isList && !isEmptyList {
		r.add(&unstructured.Unstructured{Object: content}, from)
	}
	from.Rendered = true // the lines of the items are not known
	for _, item := range items {
		if inner, _ := item.(map[string]any); !r.addItems(inner, from) {
			return false
		}
	}
	return true
}

// add sets the namespace and marks the object. The sync corrects both for the cluster-scoped kinds that only the server knows.
func (r *renderer) add(object *unstructured.Unstructured, from origin) {
	// Argo CD marks a CRD only when it removes its namespace.
	isTracked := object.GetKind() != deployment.DefinitionKind || object.GetNamespace() != ""
	if isClusterScoped(object) {
		object.SetNamespace("")
	} else if object.GetNamespace() == "" {
		object.SetNamespace(r.Tracking.Namespace)
	}
	var err error
	if isTracked {
		err = r.Tracking.mark(object)
	}
	if object.GroupVersionKind().Group == "kustomize.config.k8s.io" {
		err = errors.New("it is sent to the cluster instead of being built. Remove `directory` from the source, or exclude the file there")
	}
	if err != nil {
		r.fail(&deployment.Failure{Place: from.Place, Cause: cause.BuildFailed, Text: strings.TrimSpace(object.GetKind()+" "+object.GetName()) + ": " + err.Error()})
		return
	}
	from.Object = object
	t := newTask(&from.Document)
	t.IsDownloaded = from.isDownloaded
	r.Tasks = append(r.Tasks, t)
}

func isClusterScoped(object *unstructured.Unstructured) bool {
	return cluster.IsPolicyOrBinding(object) || openapi.IsCertainlyClusterScoped(kyaml.TypeMeta{APIVersion: object.GetAPIVersion(), Kind: object.GetKind()})
}
