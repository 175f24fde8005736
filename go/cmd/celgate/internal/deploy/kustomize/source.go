package kustomize

import (
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lrucache"
)

// Options say how kustomize runs. They can be sent to a worker.
type Options struct {
	settings.Kustomize
	Downloads pulled.Store
	// KubeVersion and APIVersions are the defaults for helmCharts.
	KubeVersion string
	APIVersions []string
	// SkipSchemaValidation ignores the values.schema.json of helmCharts.
	SkipSchemaValidation bool
	// AsFlux mirrors Build of github.com/fluxcd/pkg/kustomize: files may be anywhere in the source, plugins and helmCharts fail,
	// and a custom schema adds to the built-in one.
	AsFlux bool
	// NoRemoteBases refuses bases in other git repositories. Single files may still be remote.
	NoRemoteBases bool
}

// OptionsOf returns the options that the user has chosen.
func OptionsOf(s *settings.Settings) Options {
	return Options{Kustomize: s.Kustomize, Downloads: s.Downloads, KubeVersion: kubeversion.Info().GitVersion}
}

// FileIn returns the kustomization file of a directory, or "".
func FileIn(fsys charts.Files, dir string) string {
	for _, name := range FileNames {
		if info, err := fsys.Stat(filepath.Join(dir, name)); err == nil && !info.IsDir() {
			return filepath.Join(dir, name)
		}
	}
	return ""
}

// sourceBuilds caches successful builds. Clusters often deploy the same directory, with other variables.
var sourceBuilds = lrucache.New[sourceBuild](16 << 20)

type sourceBuild struct {
	// tree keeps the address in the key from being reused.
	tree *sourcetree.FS
	Result
}

// BuildSource builds a directory of a source. It must run in a worker. Unless top is nil, it is the text of the directory's
// kustomization, which need not exist. All paths in the result are canonical paths in the checkout. The caller must
// not change its slices.
func BuildSource(tree *sourcetree.FS, dir string, top []byte, options Options) *Result {
	key, _ := json.Marshal([]any{fmt.Sprintf("%p", tree), []byte(dir), top, options}) // it is plain data
	if cached, ok := sourceBuilds.Get(key); ok {
		return &cached.Result
	}
	result := buildSource(tree, dir, top, options)
	if result.Failure == nil && !options.Plugins && !options.Helm && !options.Remote { // other programs have other inputs
		size := 0
		for _, object := range result.Objects {
			size += len(object.JSON)
		}
		sourceBuilds.Add(key, sourceBuild{tree, *result}, size)
	}
	return result
}

func buildSource(tree *sourcetree.FS, dir string, top []byte, options Options) *Result {
	resolved, err := tree.Resolve(dir)
	if err != nil {
		return &Result{Failure: &deployment.Failure{Cause: cause.BuildFailed, Text: err.Error()}}
	}
	if options.AsFlux {
		options.LoadAnywhere = true
		options.Plugins = false
		options.Helm = false
	}
	b := &build{Options: options, Dir: filepath.Join(tree.Root, resolved), Root: tree.Root, tree: tree, top: top}
	result := b.run()
	result.ChartUse = b.chartUse
	result.Read = tree.Locals(result.Read...)
	for i, object := range result.Objects {
		if object.File != "" {
			result.Objects[i].File = tree.Local(object.File)
		}
	}
	return result
}
