package helmclient

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"
	"text/template"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/kube"
	release "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/resource"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Build implements kube.Interface. Helm does not say what the text is, but asks in a fixed order:
//
//	install: each file of crds/ (not validated), the manifest, the namespace
//	upgrade: the manifest, the previous manifest (not validated), the manifest again
//
// Hooks follow once the release is recorded.
func (c *client) Build(reader io.Reader, validate bool) (kube.ResourceList, error) {
	data, err := io.ReadAll(reader)
	if err != nil {
		return nil, err
	}
	text := string(data)
	switch {
	case c.current != nil:
		return c.buildHook(text, validate), nil
	case !validate && c.isUpgrade:
		c.previous, _ = c.buildManifest(text, false)
		return c.previous, nil
	case !validate:
		c.phase = Phase{Name: PhaseCRDs}
		c.definitions++
		return c.buildFile(Manifest{c.chart.CRDObjects()[c.definitions-1].Filename, text}, false), nil
	case !c.isBuilt:
		c.isBuilt = true
		c.manifest, c.isPartial = c.buildManifest(text, true)
		if c.isUpgrade {
			return c.manifest, nil
		}
		return c.withoutConflicts(), nil
	case c.isUpgrade:
		return c.withoutConflicts(), nil
	}
	c.phase = Phase{Name: PhaseNamespace}
	return c.buildFile(Manifest{Text: text}, true), nil
}

func (c *client) buildHook(text string, validate bool) kube.ResourceList {
	c.phase = Phase{Name: "pre-" + c.action(), IsHook: true}
	if c.isSent {
		c.phase.Name = "post-" + c.action()
	}
	at := slices.IndexFunc(c.current.Hooks, func(hook *release.Hook) bool { return hook.Manifest == text })
	return c.buildFile(Manifest{c.current.Hooks[at].Path, text}, validate)
}

// placeholder stands for refused objects where Helm would stop at an empty list.
var placeholder = &resource.Info{}

func isReal(info *resource.Info) bool { return info != placeholder }

func (c *client) buildFile(m Manifest, validate bool) kube.ResourceList {
	objects, isPartial := c.build(m, validate)
	if isPartial {
		objects.Append(placeholder)
	}
	return objects
}

func (c *client) buildManifest(text string, validate bool) (all kube.ResourceList, isPartial bool) {
	c.phase = Phase{Name: c.action()}
	*c.mapper = mapper{isSteady: true}
	defer func() { c.mapper.isSteady = false }()
	for _, m := range split(text) {
		objects, lacksSome := c.build(m, validate)
		all = append(all, objects...)
		isPartial = isPartial || lacksSome && len(c.mapper.missed) == 0
		c.unknownKinds = append(c.unknownKinds, c.mapper.missed...)
	}
	return all, isPartial
}

// split returns the documents of a release's manifest. Each keeps its header, which tells decoders that it is YAML.
func split(text string) (documents []Manifest) {
	const header = "---\n# Source: "
	for text != "" {
		end := len(text)
		if next := strings.Index(text, "\n"+header); next >= 0 {
			end = next + 1
		}
		document := Manifest{Text: text[:end]}
		if rest, ok := strings.CutPrefix(text, header); ok {
			document.Template, _, _ = strings.Cut(rest, "\n")
		}
		documents = append(documents, document)
		text = text[end:]
	}
	return documents
}

// build returns and announces the objects of a document.
func (c *client) build(m Manifest, validate bool) (objects kube.ResourceList, isPartial bool) {
	c.mapper.missed = nil
	objects, err := c.helm.Build(strings.NewReader(m.Text), validate)
	if err != nil {
		Refuse.Send(Refusal{Manifest: m, Phase: c.phase, IsPrevious: !validate && c.phase.Name == PhaseUpgrade, UnknownKinds: c.mapper.missed, Error: err.Error()})
	}
	c.announce(m.Template, objects)
	return objects, err != nil
}

func (c *client) announce(path string, objects kube.ResourceList) {
	for _, info := range objects {
		encoded := manifests.Encode(info.Object.(*unstructured.Unstructured).Object)
		Add.Send(Object{path, encoded})
		info.Client = newObjectClient(info.Client, c.objects, c.phase)
		c.objects++
	}
}

// withoutConflicts reports the objects of the manifest that belong to someone else, and returns the others. Helm would
// stop at the first.
func (c *client) withoutConflicts() kube.ResourceList {
	isKnown := func(info *resource.Info) bool {
		previous := c.previous.Get(info)
		return previous != nil && previous.Mapping.GroupVersionKind == info.Mapping.GroupVersionKind
	}
	if c.checkOwnership(slices.DeleteFunc(slices.Clone(c.manifest), isKnown)) == nil {
		return c.manifest
	}
	return c.manifest.Filter(func(info *resource.Info) bool {
		if isKnown(info) {
			return true
		}
		err := c.checkOwnership(kube.ResourceList{info})
		if err != nil {
			c.report(info, Outcome{IsConflict: true}, cmp.Or(errors.Unwrap(err), err))
		}
		return err == nil
	})
}

// checkOwnership runs Helm's unexported check, which is all that the dry run of an empty chart does.
func (c *client) checkOwnership(objects kube.ResourceList) error {
	_, err := newDryRun(c.release, common.DefaultCapabilities, objects, nil).Run(&chart.Chart{Metadata: &chart.Metadata{Name: "empty"}}, nil)
	return err
}

// newDryRun returns an install that renders a chart, and then checks the ownership of the given objects instead of the chart's.
func newDryRun(r *Release, capabilities *common.Capabilities, objects kube.ResourceList, functions template.FuncMap) *action.Install {
	config := action.NewConfiguration()
	config.Capabilities = capabilities
	config.CustomTemplateFuncs = functions
	config.KubeClient = prebuilt{objects: objects}
	install := newInstall(config, r)
	install.DryRunStrategy = action.DryRunServer // DryRunClient would add APIs that no server has
	return install
}

// prebuilt is the client of a dry run.
type prebuilt struct {
	kube.Interface // nil: methods that are not overridden must not be called

	objects kube.ResourceList
}

// IsReachable implements kube.Interface.
func (prebuilt) IsReachable() error { return nil }

// Build implements kube.Interface.
func (p prebuilt) Build(io.Reader, bool) (kube.ResourceList, error) { return p.objects, nil }
