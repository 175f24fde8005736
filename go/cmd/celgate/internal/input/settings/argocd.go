package settings

import (
	"fmt"
	"maps"
	"slices"
)

// ArgoCD describes the installation of Argo CD.
type ArgoCD struct {
	// Namespace is where it runs, or "".
	Namespace string `json:"namespace"`
	// Config overrides keys of the ConfigMap argocd-cm.
	Config map[string]string `json:"config"`
	// Plugins has the tools that give the same objects as some config management plugins, by the plugins' names.
	Plugins map[string]string `json:"plugins"`
	// UnknownFields is FailOnDeny or FailOnWarn. If it is empty, only the unknown fields of downloads are warnings.
	UnknownFields string `json:"unknownFields"`
}

// The values of ArgoCD.Plugins.
const (
	PluginKustomize = "kustomize"
	PluginDirectory = "directory"
)

func (a *ArgoCD) validate() error {
	if !slices.Contains([]string{"", FailOnDeny, FailOnWarn}, a.UnknownFields) {
		return fmt.Errorf("argoCD.unknownFields is %q, but must be deny or warn", a.UnknownFields)
	}
	for _, name := range slices.Sorted(maps.Keys(a.Plugins)) {
		if tool := a.Plugins[name]; tool != PluginKustomize && tool != PluginDirectory {
			return fmt.Errorf("argoCD.plugins.%s is %q, but must be kustomize or directory", name, tool)
		}
	}
	return nil
}
