package argocd

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/kustomize/api/kv"
	"sigs.k8s.io/kustomize/api/pkg/loader"
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/kustomize/v5/commands/edit/add"
	"sigs.k8s.io/kustomize/kustomize/v5/commands/edit/set"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
)

// editCommands returns the arguments of the `kustomize edit` commands that Argo CD's kustomize.Build runs.
func editCommands(k *api.Kustomize, v variables) (commands [][]string) {
	run := func(command string, arguments ...string) {
		if strings.Join(arguments, "") != "" {
			commands = append(commands, slices.Concat(strings.Fields(command), []string{"--"}, arguments))
		}
	}
	pairs := func(values map[string]string, expands bool) (arguments []string) {
		for _, key := range slices.Sorted(maps.Keys(values)) {
			value := values[key]
			if expands {
				value = v.expand(value)
			}
			arguments = append(arguments, key+":"+value)
		}
		return arguments
	}
	var images, replicas []string
	for _, image := range k.Images {
		images = append(images, v.expand(image))
	}
	for _, replica := range k.Replicas {
		replicas = append(replicas, replica.Name+"="+replica.Count.String())
	}
	run("set nameprefix", k.NamePrefix)
	run("set namesuffix", k.NameSuffix)
	run("set namespace", k.Namespace)
	run("set image", images...)
	run("set replicas", replicas...)
	// With one key in each command, the same conflict is reported in each run.
	for _, pair := range pairs(k.CommonLabels, true) {
		run(fmt.Sprintf("add label --force=%t --without-selector=%t --include-templates=%t", k.ForceCommonLabels, k.LabelWithoutSelector, k.LabelIncludeTemplates), pair)
	}
	for _, pair := range pairs(k.CommonAnnotations, k.CommonAnnotationsEnvsubst) {
		run(fmt.Sprintf("add annotation --force=%t", k.ForceCommonAnnotations), pair)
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
