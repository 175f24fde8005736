package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/celgate/celgate/go/cmd/celgate/internal/config"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// inputs are what check, explain and upgrade read: files, flags, and celgate.yaml for the flags that are not given.
type inputs struct {
	cluster verdict.Cluster
	request verdict.Request
	files   files
	exclude []string

	configFile string
	noConfig   bool
	// config is empty if there is no file.
	config *config.Config
}

func (in *inputs) addFlags(flags *pflag.FlagSet) {
	in.files.addFlag(flags)
	addClusterFlags(flags, &in.cluster)
	addRequestFlags(flags, &in.cluster, &in.request)
	addKustomizeFlags(flags, &in.cluster.Repository.Kustomize)
	flags.StringVar(&in.configFile, "config", "", "File with settings. Defaults to the closest "+config.FileName)
	flags.BoolVar(&in.noConfig, "no-config", false, "Ignore "+config.FileName)
	flags.StringArrayVar(&in.exclude, "exclude", nil, "Files and directories to skip, written as in .gitignore. Can be repeated")
	flags.BoolVar(&in.cluster.Repository.NoIgnore, "no-ignore", false, "Check the files that git ignores, too")
	flags.BoolVar(&in.cluster.SkipUnknown, "skip-unknown", false, "Skip custom resources whose CRD is unknown")
	flags.StringSliceVar(&in.cluster.SkipKinds, "skip-kind", nil, "Kind to skip, as Kind, Kind.group or apiVersion/Kind. Can be repeated")
}

func addKustomizeFlags(flags *pflag.FlagSet, options *repository.KustomizeOptions) {
	flags.BoolVar(&options.Remote, "enable-remote", false, "Let kustomize download remote bases and files")
	flags.BoolVar(&options.Helm, "enable-helm", false, "Let kustomize run helm for helmCharts, which may download charts")
	flags.BoolVar(&options.Plugins, "enable-plugins", false, "Let kustomize run plugins. They can run any program, so trust the files")
}

// resolve completes the inputs, and returns the paths to check.
func (in *inputs) resolve(command *cobra.Command, args []string) (paths []string, err error) {
	if paths, err = in.files.paths(args); err != nil {
		return nil, err
	}
	in.config, in.cluster.Stdin = &config.Config{}, command.InOrStdin()
	if in.noConfig && in.configFile != "" {
		return nil, errors.New("--config and --no-config are mutually exclusive")
	}
	if file := cmp.Or(in.configFile, config.Find(paths[0]), config.Find(".")); file != "" && !in.noConfig {
		if in.config, err = config.Read(file); err != nil {
			return nil, err
		}
	}
	if err := in.useConfig(command.Flags()); err != nil {
		return nil, err
	}
	options := &in.cluster.Repository
	if command.Flags().Changed("exclude") {
		if options.Exclude, err = repository.ParsePatterns(in.exclude, append([]string{"."}, paths...)...); err != nil {
			return nil, fmt.Errorf("--exclude: %w", err)
		}
	}
	in.request.AsDeployed = !command.Flags().Changed("operation") && in.request.Subresource == ""
	return paths, in.request.Validate()
}

// orSetting sets a variable to a setting unless its flag is given.
func orSetting[T any](flags *pflag.FlagSet, name string, variable *T, setting T) {
	if !flags.Changed(name) {
		*variable = setting
	}
}

func (in *inputs) useConfig(flags *pflag.FlagSet) error {
	c, cluster := in.config, &in.cluster
	orSetting(flags, "policies", &cluster.Policies, c.Policies)
	orSetting(flags, "with", &cluster.With, c.With)
	if !cluster.IsLive() {
		orSetting(flags, "snapshot", &cluster.Snapshot, c.Snapshot)
	}
	orSetting(flags, "complete", &cluster.Complete, c.Complete)
	orSetting(flags, "namespace", &cluster.Namespace, c.Namespace)
	orSetting(flags, "skip-unknown", &cluster.SkipUnknown, c.SkipUnknown)
	orSetting(flags, "skip-kind", &cluster.SkipKinds, c.SkipKinds)
	if in.request.Operation == verdict.Apply {
		orSetting(flags, "server-side", &in.request.ServerSide, c.ServerSide)
		orSetting(flags, "force-conflicts", &in.request.ForceConflicts, c.ForceConflicts && in.request.ServerSide)
	}
	options := &cluster.Repository
	options.Root, options.Exclude, options.Variables, options.Charts = c.Dir, c.Excluded, c.Values(), c.Charts
	if c.Dir != "" {
		options.Root = cmp.Or(repository.GitRoot(c.Dir), c.Dir)
	}
	options.Kustomize.LoadAnywhere = c.LoadRestrictor == "none"
	if c.Version == 0 || kubeversion.IsSelected() {
		return nil
	}
	return kubeversion.Select(c.Version)
}

// open reads the paths and the cluster. The caller must call done.
func (in *inputs) open(ctx context.Context, paths []string) (r *repository.Repository, checker *verdict.Checker, done func(), err error) {
	if r, err = repository.Open(ctx, paths, in.cluster.Stdin, nil, in.cluster.Repository); err != nil {
		return nil, nil, nil, err
	}
	if checker, err = verdict.NewFor(ctx, &in.cluster, r); err != nil {
		r.Close()
		return nil, nil, nil, err
	}
	return r, checker, func() {
		checker.Close()
		r.Close()
	}, nil
}

// needObjects fails if nothing was checked, and the user has not asked for that.
func needObjects(summary *verdict.Summary, paths []string) error {
	deliberate := func(s repository.SkippedFile) bool {
		return s.Reason == repository.NoHelm || s.Reason == repository.Excluded
	}
	if summary.Total() > 0 || len(summary.SkippedKinds) > 0 || slices.ContainsFunc(summary.Skipped, deliberate) {
		return nil
	}
	if len(summary.Skipped) == len(summary.SkippedFiles) {
		return fmt.Errorf("no objects in %s", strings.Join(paths, ", "))
	}
	return fmt.Errorf("no objects in %s%s", strings.Join(paths, ", "), summary.SkippedText())
}

// newBuilderCommand returns the command that is started to build kustomizations.
func newBuilderCommand() *cobra.Command {
	return &cobra.Command{Use: repository.BuilderCommand, Hidden: true, RunE: func(command *cobra.Command, _ []string) error {
		return repository.Serve(command.InOrStdin(), command.OutOrStdout())
	}}
}
