package argocd

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// renderKustomization mirrors Argo CD's kustomize.Build. It allows all that the installation may allow, and notes what was needed.
func (r *renderer) renderKustomization(options *api.Kustomize) error {
	file := kustomize.FileIn(r.tree, r.dir)
	if file == "" {
		return fmt.Errorf("the source needs kustomize, but %s has no kustomization", r.dir)
	}
	if err := r.setCapabilities(options.KubeVersion, options.APIVersions); err != nil {
		return err
	}
	edited, err := r.edit(file, options)
	if err != nil {
		return err
	}
	r.KustomizeVersion = options.Version
	result := kustomize.BuildSource(r.tree, r.dir, edited, r.Options)
	if result.NeedsLoadAnywhere() {
		r.BuildOptions = append(r.BuildOptions, "--load-restrictor LoadRestrictionsNone")
		r.Options.LoadAnywhere = true
		result = kustomize.BuildSource(r.tree, r.dir, edited, r.Options)
	}
	if result.HasCharts {
		r.BuildOptions = append(r.BuildOptions, "--enable-helm")
	}
	r.ReadsKinds = len(options.APIVersions) == 0 && result.MayReadAPIVersions
	r.Used = append(r.Used, result.Read...)
	if result.Failure != nil {
		r.fail(r.failureAt(file, 1, result.Failure))
	}
	for _, object := range result.Objects {
		from := r.originAt(file, 1)
		if object.File != "" {
			from.Place = manifests.Place{File: object.File, Line: object.Line}
		}
		from.isDownloaded = object.File == "" || slices.Contains(kustomize.FileNames, filepath.Base(object.File))
		if err := r.addObjects(object.JSON, from); err != nil {
			r.fail(r.failureAt(file, 1, err))
		}
	}
	return nil
}

// edit returns the kustomization with the overrides of the source, or nil if it stays as it is.
func (r *renderer) edit(file string, options *api.Kustomize) ([]byte, error) {
	commands := editCommands(options, r.Variables)
	if len(commands)+len(options.Patches)+len(options.Components) == 0 {
		return nil, nil
	}
	text, err := r.read(r.tree, file)
	if err != nil {
		return nil, err
	}
	var k types.Kustomization
	if k.Unmarshal(text) != nil {
		return nil, nil // the build reports it, with its line
	}
	var patches []types.Patch
	if err := yaml.UnmarshalStrict(encode(options.Patches), &patches); err != nil {
		return nil, fmt.Errorf("kustomize.patches: %w", err)
	}
	k.Patches = append(k.Patches, patches...)
	for _, component := range options.Components {
		isIgnored := options.IgnoreMissingComponents && kustomize.FileIn(r.tree, path.Join(r.dir, component)) == ""
		switch {
		case isIgnored || slices.Contains(k.Components, component):
		case strings.ContainsAny(component, "*["):
			return nil, unchecked(cause.NotRendered, "celgate does not implement globs in kustomize.components")
		default:
			k.Components = append(k.Components, component)
		}
	}
	if text, err = yaml.Marshal(k); err != nil {
		return nil, err
	}
	return runEdits(text, commands)
}
