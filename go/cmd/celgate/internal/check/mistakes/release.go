package mistakes

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/engine"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// release renders a chart with edited values, in a worker. The values.yaml of a local chart counts as the user's values.
type release struct {
	*charts.Captured
	kubeVersion common.KubeVersion
	// own is the values.yaml of a local chart, and ownMentions has the paths that its own templates name.
	own         map[string]any
	ownMentions sets.Set[string]
	// defaults and mentions are those of all charts, by their paths.
	defaults map[string]any
	mentions sets.Set[string]
	// actions are those of all templates.
	actions sets.Set[string]
	// apiVersions are those that the templates ask for.
	apiVersions []string
	// outputs has the output for the unedited values on each occasion.
	outputs map[occasion]func() (string, error)
}

// occasion is what a chart learns about the cluster. It may read a value on only one of them.
type occasion struct{ hasAllAPIs, isUpgrade bool }

var occasions = []occasion{{hasAllAPIs: true}, {}, {isUpgrade: true}}

func newRelease(captured *charts.Captured, kubeVersion common.KubeVersion) *release {
	r := &release{
		Captured: captured, kubeVersion: kubeVersion,
		defaults: map[string]any{}, mentions: sets.New[string](), actions: sets.New[string](), outputs: map[occasion]func() (string, error){},
	}
	c := r.Load()
	if r.IsLocal {
		r.own = c.Values
		r.Values = loader.MergeMaps(r.own, r.Values)
		c.Values = nil
	}
	r.ownMentions = sets.New(r.index(c, "")...)
	for _, o := range occasions {
		r.outputs[o] = sync.OnceValues(func() (string, error) { return r.render(o, func(map[string]any) {}) })
	}
	return r
}

var (
	action     = regexp.MustCompile(`\{\{[^}]*`)
	mention    = regexp.MustCompile(`\.Values\.([\w.]+)`)
	apiVersion = regexp.MustCompile(`"([\w.-]+/v\d[\w/]*)"`)
)

// index adds the paths that a chart knows, and returns those that its own templates name.
func (r *release) index(c *chart.Chart, prefix string) (mentioned []string) {
	for _, subchart := range c.Dependencies() {
		listed := lists.Filter(c.Metadata.Dependencies, func(d *chart.Dependency) bool { return d.Name == subchart.Name() })
		if len(listed) == 0 { // one in charts/ need not be listed
			r.index(subchart, prefix+subchart.Name()+".")
		}
		for _, d := range listed {
			r.index(subchart, prefix+cmp.Or(d.Alias, subchart.Name())+".")
		}
	}
	if c.Metadata.Type == "library" { // its templates get the values of the parent
		prefix = strings.TrimSuffix(prefix, c.Name()+".")
	}
	inRelease := func(path string) string {
		if strings.HasPrefix(path, "global.") {
			return path
		}
		return prefix + path
	}
	walk(c.Values, nil, func(path diagnosis.Path, value any) { r.defaults[inRelease(path.String())] = value })
	for _, file := range c.Templates {
		for _, text := range action.FindAllString(string(file.Data), -1) {
			r.actions.Insert(text)
			for _, found := range mention.FindAllStringSubmatch(text, -1) {
				mentioned = append(mentioned, inRelease(found[1]))
			}
			for _, found := range apiVersion.FindAllStringSubmatch(text, -1) {
				r.apiVersions = lists.AppendNew(r.apiVersions, found[1])
			}
		}
	}
	r.mentions.Insert(mentioned...)
	return mentioned
}

func (r *release) knows(path string) bool {
	_, hasDefault := r.defaults[path]
	return hasDefault || r.mentions.Has(path)
}

// render returns the output of all templates, and the names of the files in crds/.
func (r *release) render(o occasion, edit func(values map[string]any)) (string, error) {
	c := r.Load()
	if r.IsLocal {
		c.Values = map[string]any{}
	}
	values := runtime.DeepCopyJSON(r.Values)
	edit(values)
	if err := chartutil.ProcessDependencies(c, values); err != nil {
		return "", err
	}
	capabilities := common.DefaultCapabilities.Copy()
	capabilities.KubeVersion = r.kubeVersion
	if o.hasAllAPIs {
		capabilities.APIVersions = slices.Concat(capabilities.APIVersions, r.apiVersions)
	}
	options := common.ReleaseOptions{Name: cmp.Or(r.Release, "release-name"), Namespace: r.Namespace, Revision: 1, IsInstall: !o.isUpgrade, IsUpgrade: o.isUpgrade}
	top, err := util.ToRenderValuesWithSchemaValidation(c, values, options, capabilities, true)
	if err != nil {
		return "", err
	}
	functions, restore := charts.RepeatableFunctions(r.Release, charts.Epoch)
	defer restore()
	rendered, err := engine.Engine{CustomTemplateFuncs: functions}.RenderWithContext(context.Background(), c, top)
	return fmt.Sprint(rendered, lists.Map(c.CRDObjects(), func(crd chart.CRD) string { return crd.Filename })), err
}

// ignores reports whether a chart renders the same with another value at a path. nil removes the value. It is false if the
// chart cannot be rendered on any of the occasions.
func (r *release) ignores(path diagnosis.Path, value any, on ...occasion) (isSame bool) {
	for _, o := range on {
		before, err := r.outputs[o]()
		if err != nil {
			continue
		}
		after, err := r.render(o, func(values map[string]any) { path.Set(values, value) })
		if err != nil || after != before {
			return false
		}
		isSame = true
	}
	return isSame
}

// walk visits all that is inside a value, in a fixed order.
func walk(value any, path diagnosis.Path, visit func(diagnosis.Path, any)) {
	if len(path) > 0 {
		visit(path, value)
	}
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			walk(value[key], append(slices.Clip(path), key), visit)
		}
	case []any:
		for i, element := range value {
			walk(element, append(slices.Clip(path), i), visit)
		}
	}
}
