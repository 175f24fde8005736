package settings

import (
	"fmt"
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
