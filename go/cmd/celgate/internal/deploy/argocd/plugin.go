package argocd

import (
	"cmp"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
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
