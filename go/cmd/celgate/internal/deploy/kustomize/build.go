package kustomize

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/kustomize/kyaml/openapi"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lrucache"
)

// build is a request to build a directory. It runs in a worker.
type build struct {
	Options
	// Dir and Root are canonical. Allowed are the paths that may be read.
	Dir, Root string
	Allowed   []string

	// tree replaces the disk, and top the kustomization of Dir. Both may be nil.
	tree *sourcetree.FS
	top  []byte

	// inflated caches rendered charts, as kustomize may run more than once.
	inflated map[string]string
	// isPartial lets a later run go on without the resources that are not downloaded. orphans are the names of the
	// generators that merge into a missing object.
	isPartial bool
	orphans   []string
	chartUse  ChartUse
}

// ChartUse describes the helmCharts of a build.
type ChartUse struct {
	HasCharts, MayReadAPIVersions bool
	// Captured is for Options.Captures.
	Captured []charts.Captured
}

// Result is the result of a build.
type Result struct {
	Objects []Object
	// Read has the canonical paths of the files that the build has read, even if it has failed.
	Read []string
	// Failure comes with Objects if only resources are not downloaded.
	Failure *deployment.Failure
	ChartUse

	// tree keeps the address in the key of sourceBuilds from being reused.
	tree *sourcetree.FS
}

// Outcome is for the debug log.
func (r *Result) Outcome() (objects int, failed bool) { return len(r.Objects), r.Failure != nil }

// Object is a built object.
type Object struct {
	JSON json.RawMessage
	// File is absolute. It is "" if the origin is unknown or remote.
	File string
	Line int
}

func (b *build) run() (result *Result) {
	defer func() { result.ChartUse = b.chartUse }()
	f := b.newFiles(false)
	built, err := f.kustomize()
	if err != nil && len(f.missing) > 0 && f.refusal == nil {
		f, built, err = b.runPartial()
	}
	if err != nil || f.lacksChanges {
		return &Result{Read: f.read, Failure: f.describe(cmp.Or(err, pulled.ErrMissing))}
	}
	result = &Result{Read: f.read}
	if len(f.missing) > 0 {
		result.Failure = f.describe(pulled.ErrMissing)
	}
	origins := f.origins(built)
	for i, r := range built {
		object := Object{File: origins[i].File, Line: origins[i].Line}
		if object.JSON, err = r.MarshalJSON(); err != nil {
			return &Result{Read: f.read, Failure: f.describe(fmt.Errorf("%s %s: %w", r.GetKind(), r.GetName(), err))}
		}
		result.Objects = append(result.Objects, object)
	}
	return result
}

// kustomize runs kustomize on the files.
func (f *buildFiles) kustomize() (built []*resource.Resource, err error) {
	defer func() {
		if problem := recover(); problem != nil {
			err = fmt.Errorf("kustomize has crashed: %v", problem)
		}
		if f.hasSchema {
			openapi.ResetOpenAPI() // it would apply to later builds
		}
	}()
	if err := f.limitDownloads(); err != nil {
		return nil, err
	}
	resources, err := krusty.MakeKustomizer(f.options()).Run(f, f.Dir)
	if err = cmp.Or(f.refusal, err); err != nil {
		return nil, err
	}
	built = resources.Resources()
	if len(f.mounts) > 0 {
		for _, r := range built {
			err = cmp.Or(err, f.correctOrigins(r))
		}
	}
	return built, err
}

func (b *build) options() *krusty.Options {
	options := krusty.MakeDefaultOptions()
	options.Reorder = krusty.ReorderOptionUnspecified // as the command kustomize
	if b.LoadAnywhere {
		options.LoadRestrictions = types.LoadRestrictionsNone
	}
	if b.Plugins {
		options.PluginConfig = types.MakePluginConfig(types.PluginRestrictionsNone, types.BploUseStaticallyLinked)
		options.PluginConfig.FnpLoadingOptions.EnableExec = true
	}
	if b.Helm {
		options.PluginConfig.HelmConfig.Enabled = true
		options.PluginConfig.HelmConfig.Command = "helm"
	}
	return options
}

// Options say how kustomize runs. They can be sent to a worker.
type Options struct {
	settings.Kustomize
	Downloads pulled.Store
	// KubeVersion and APIVersions are the defaults for helmCharts.
	KubeVersion string
	APIVersions []string
	// SkipSchemaValidation ignores the values.schema.json of helmCharts.
	SkipSchemaValidation bool
	// Captures returns the charts instead of rendering them. The rest of the result is then of no use.
	Captures bool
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

// BuildInMemory builds a kustomization whose only file has a name and some objects. It must run in a worker.
func BuildInMemory(kustomization []byte, name string, objects []byte) (resmap.ResMap, error) {
	memory := filesys.MakeFsInMemory()
	if err := errors.Join(memory.WriteFile(name, objects), memory.WriteFile(FileNames[0], kustomization)); err != nil {
		return nil, err
	}
	return krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(memory, ".")
}

// sourceBuilds caches successful builds. Clusters often deploy the same directory, with other variables.
var sourceBuilds = lrucache.New[*Result](16 << 20)

// BuildSource builds a directory of a source. It must run in a worker. Unless top is nil, it is the text of the directory's
// kustomization, which need not exist. All paths in the result are canonical paths in the checkout. The caller must
// not change a result without a failure.
func BuildSource(tree *sourcetree.FS, dir string, top []byte, options Options) *Result {
	key, _ := json.Marshal([]any{fmt.Sprintf("%p", tree), []byte(dir), top, options}) // it is plain data
	if cached, ok := sourceBuilds.Get(key); ok {
		return cached
	}
	result := buildSource(tree, dir, top, options)
	if result.Failure == nil && !options.Captures && !options.Plugins && !options.Helm && !options.Remote { // other programs have other inputs
		size := 0
		for _, object := range result.Objects {
			size += len(object.JSON)
		}
		sourceBuilds.Add(key, result, size)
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
	result.tree = tree
	result.Read = tree.Locals(result.Read...)
	for i, object := range result.Objects {
		if object.File != "" {
			result.Objects[i].File = tree.Local(object.File)
		}
	}
	return result
}
