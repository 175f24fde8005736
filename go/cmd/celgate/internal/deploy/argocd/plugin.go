package argocd

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// renderPlugin runs the tool that the settings put in the place of a config management plugin.
func (r *renderer) renderPlugin(name string) error {
	switch r.Plugins[name] {
	case settings.PluginDirectory:
		return r.renderDirectory(&api.Directory{})
	case settings.PluginKustomize:
		// Argo CD passes neither its build options nor the API versions to the plugin's kustomize.
		r.Options.APIVersions = nil
		err := r.renderKustomization(&api.Kustomize{})
		r.BuildOptions = nil
		r.ReadsKinds = false
		return err
	}
	// A plugin's input often has placeholders, so it must not be checked as it is.
	for file, isDir := range r.tree.Walk(r.dir) {
		if !isDir && r.dir != "." {
			r.Used = append(r.Used, r.tree.Locals(file)...)
		}
	}
	advice := ""
	if name != "" && kustomize.FileIn(r.tree, r.dir) != "" {
		advice = ". If it only runs kustomize, add `argoCD: {plugins: {" + name + ": kustomize}}` to celgate.yaml"
	}
	return unchecked(cause.NotRendered, "celgate does not run the config management plugin %s%s", cmp.Or(name, "that Argo CD discovers"), advice)
}

const pluginKind = "ConfigManagementPlugin"

// discoveryRule says for which sources Argo CD chooses a plugin by itself.
type discoveryRule struct {
	// Plugin is the name that a source would use.
	Plugin   string
	FileName string
	Find     struct {
		Glob    string
		Command []string
	}
}

// hasPlugins is a gitops.Controller.IsSetting. A sidecar may mount a ConfigMap of any name.
func hasPlugins(o *gitops.Object) bool {
	return o.Key.Kind == "ConfigMap" && strings.Contains(o.JSON, pluginKind)
}

// discoveryRules returns the rules in the order of Argo CD's DetectConfigManagementPlugin, which is that of the plugins' sockets.
func (a *application) discoveryRules(env *gitops.Environment) []discoveryRule {
	ofChart := env.Get(gitops.Key{GroupKind: schema.GroupKind{Kind: "ConfigMap"}, Namespace: a.installation.namespace, Name: "argocd-cmp-cm"})
	bySocket := map[string]discoveryRule{}
	for _, d := range append(env.InstalledSettings(), ofChart) {
		if d == nil {
			continue
		}
		data, _, _ := unstructured.NestedNullCoercingStringMap(d.Object.Object, "data")
		for _, key := range slices.Sorted(maps.Keys(data)) {
			if rule, ok := parsePlugin([]byte(data[key])); ok {
				bySocket[rule.Plugin+".sock"] = rule
			}
		}
	}
	return lists.Map(slices.Sorted(maps.Keys(bySocket)), func(socket string) discoveryRule { return bySocket[socket] })
}

// parsePlugin returns false unless a text configures a plugin with discovery.
func parsePlugin(text []byte) (rule discoveryRule, ok bool) {
	var config struct {
		Kind     string
		Metadata struct{ Name string }
		Spec     struct {
			Version  string
			Discover *discoveryRule
		}
	}
	if new(manifests.AliasLimit).Check(text) != nil || yaml.Unmarshal(text, &config) != nil || config.Kind != pluginKind || config.Spec.Discover == nil {
		return rule, false
	}
	rule = *config.Spec.Discover
	rule.Plugin = strings.TrimSuffix(config.Metadata.Name+"-"+config.Spec.Version, "-")
	return rule, true
}

// discover mirrors matchRepository of Argo CD's plugin server. It returns the first plugin that matches the source, or "".
func (r *renderer) discover() string {
	for _, rule := range r.Discovery {
		switch {
		case rule.FileName != "":
			if r.hasMatch(rule.FileName, path.Match) {
				return rule.Plugin
			}
		case rule.Find.Glob != "":
			if r.hasMatch(rule.Find.Glob, doublestar.Match) {
				return rule.Plugin
			}
		case len(rule.Find.Command) > 0:
			r.UntriedPlugins = append(r.UntriedPlugins, rule.Plugin)
		}
	}
	return ""
}

func (r *renderer) hasMatch(pattern string, match func(pattern, name string) (bool, error)) bool {
	for range globbed(r.tree, path.Join(r.dir, pattern), match) {
		return true
	}
	return false
}
