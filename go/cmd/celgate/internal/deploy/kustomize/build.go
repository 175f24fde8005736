package kustomize

import (
	"cmp"
	"encoding/json"
	"fmt"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/openapi"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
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
type ChartUse struct{ HasCharts, MayReadAPIVersions bool }

// Result is the result of a build.
type Result struct {
	Objects []Object
	// Read has the canonical paths of the files that the build has read, even if it has failed.
	Read []string
	// Failure comes with Objects if only resources are not downloaded.
	Failure *deployment.Failure
	// ChartUse is set by BuildSource.
	ChartUse
}

// ObjectCount is for the debug log.
func (r *Result) ObjectCount() int { return len(r.Objects) }

// HasFailed is for the debug log.
func (r *Result) HasFailed() bool { return r.Failure != nil }

// Object is a built object.
type Object struct {
	JSON json.RawMessage
	// File is absolute. It is "" if the origin is unknown or remote.
	File string
	Line int
}

func (b *build) run() *Result {
	f := b.newFiles(false)
	built, err := f.kustomize()
	if err != nil && len(f.missing) > 0 && f.refusal == nil {
		f, built, err = b.runPartial()
	}
	if err != nil || f.lacksChanges {
		return &Result{Read: f.read, Failure: f.describe(cmp.Or(err, pulled.ErrMissing))}
	}
	result := &Result{Read: f.read}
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
