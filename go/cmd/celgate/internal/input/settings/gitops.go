package settings

import (
	"fmt"
	"maps"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// ManagedCluster is a cluster that Flux or Argo CD deploys to.
type ManagedCluster struct {
	Name string `json:"name"`
	// EntryPoints are the files, directories, kustomizations and charts that are applied to start it. Values are for the charts.
	EntryPoints []string `json:"entryPoints"`
	Values      []string `json:"values"`
	// Variables override those of all clusters.
	Variables map[string]string `json:"variables"`

	// With Server, the cluster is registered in Argo CD, as by a Secret with these labels and annotations.
	Server      string            `json:"server"`
	Project     string            `json:"project"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
}

// Checkout says how Flux and Argo CD refer to the checked repository, beside its git remotes and its usual branches.
type Checkout struct {
	URLs     []string `json:"urls"`
	Branches []string `json:"branches"`
}

func (f *file) parseClusters() error {
	for i := range f.Clusters {
		c := &f.Clusters[i]
		switch {
		case c.Name == "":
			return fmt.Errorf("clusters[%d] needs a name", i)
		case slices.ContainsFunc(f.Clusters[:i], func(earlier ManagedCluster) bool { return earlier.Name == c.Name }):
			return fmt.Errorf("clusters[%d]: the name %q is used twice", i, c.Name)
		case len(c.EntryPoints) == 0 && c.Server == "":
			return fmt.Errorf("clusters[%d] needs entryPoints, or the server that Argo CD deploys to", i)
		}
		for _, paths := range [][]string{c.EntryPoints, c.Values} {
			for j, path := range paths {
				paths[j] = f.checked(path)
				if !files.Exists(paths[j]) {
					return fmt.Errorf("clusters[%d]: there is no %s. Paths are relative to %s", i, path, FileName)
				}
			}
		}
	}
	return nil
}

// Flux says how Flux's controllers are started. What is nil is read from their Deployments.
type Flux struct {
	StrictSubstitution    *bool   `json:"strictSubstitution"`
	DefaultServiceAccount *string `json:"defaultServiceAccount"`
	NoCrossNamespaceRefs  *bool   `json:"noCrossNamespaceRefs"`
}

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
