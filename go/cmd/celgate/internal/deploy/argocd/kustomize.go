package argocd

import (
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/kustomize/api/kv"
	"sigs.k8s.io/kustomize/api/pkg/loader"
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kustomize/v5/commands/edit/add"
	"sigs.k8s.io/kustomize/kustomize/v5/commands/edit/set"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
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
	r.ChartUse = result.ChartUse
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
	if err := yaml.UnmarshalStrict(manifests.Encode(options.Patches), &patches); err != nil {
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

// editCommands returns the arguments of the `kustomize edit` commands that Argo CD's kustomize.Build runs.
func editCommands(k *api.Kustomize, v variables) (commands [][]string) {
	run := func(command string, arguments ...string) {
		if strings.Join(arguments, "") != "" {
			commands = append(commands, slices.Concat(strings.Fields(command), []string{"--"}, arguments))
		}
	}
	replicas := lists.Map(k.Replicas, func(r api.Replica) string { return r.Name + "=" + r.Count.String() })
	run("set nameprefix", k.NamePrefix)
	run("set namesuffix", k.NameSuffix)
	run("set namespace", k.Namespace)
	run("set image", lists.Map(k.Images, v.expand)...)
	run("set replicas", replicas...)
	// With one key in each command, the same conflict is reported in each run.
	addLabel := fmt.Sprintf("add label --force=%t --without-selector=%t --include-templates=%t",
		k.ForceCommonLabels, k.LabelWithoutSelector, k.LabelIncludeTemplates)
	for _, key := range slices.Sorted(maps.Keys(k.CommonLabels)) {
		run(addLabel, key+":"+v.expand(k.CommonLabels[key]))
	}
	for _, key := range slices.Sorted(maps.Keys(k.CommonAnnotations)) {
		value := k.CommonAnnotations[key]
		if k.CommonAnnotationsEnvsubst {
			value = v.expand(value)
		}
		run(fmt.Sprintf("add annotation --force=%t", k.ForceCommonAnnotations), key+":"+value)
	}
	return commands
}

// runEdits changes the text of a kustomization with kustomize's own commands.
func runEdits(text []byte, commands [][]string) ([]byte, error) {
	memory := filesys.MakeFsInMemory()
	if err := memory.WriteFile(kustomize.FileNames[0], text); err != nil {
		return nil, err
	}
	tools := provider.NewDefaultDepProvider()
	values := kv.NewLoader(loader.NewFileLoaderAtCwd(memory), tools.GetFieldValidator())
	for _, arguments := range commands {
		edit := &cobra.Command{SilenceErrors: true, SilenceUsage: true}
		edit.AddCommand(add.NewCmdAdd(memory, values, tools.GetResourceFactory()))
		edit.AddCommand(set.NewCmdSet(memory, values, tools.GetFieldValidator(), tools.GetResourceFactory()))
		edit.SetArgs(arguments)
		if err := edit.Execute(); err != nil {
			return nil, fmt.Errorf("kustomize edit %s %s: %w", arguments[0], arguments[1], err)
		}
	}
	return memory.ReadFile(kustomize.FileNames[0])
}
