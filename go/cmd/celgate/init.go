package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/config"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/suite"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

func newInitCommand() *cobra.Command {
	var force bool
	in := &inputs{request: verdict.Request{Operation: verdict.Apply, AsDeployed: true, Pods: true}}
	command := &cobra.Command{
		Use:   "init [DIR]",
		Short: "Write a first " + config.FileName + " for a repository",
		Long: `Look at the manifests, kustomizations and charts of a directory, and write a ` + config.FileName + ` for them. Defaults to the
current directory.

It skips custom resources without a CRD. It excludes files that a policy test expects to be denied, and excepts what
cannot be built without a download or a plugin. It prints each such decision.`,
		Example: "  celgate init && celgate check .",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			file := config.FileName
			if len(args) > 0 {
				if file = filepath.Join(args[0], file); os.Chdir(args[0]) != nil {
					return fmt.Errorf("%s is not a directory", args[0])
				}
			}
			if _, err := os.Stat(config.FileName); err == nil && !force {
				return fmt.Errorf("%s exists. Use --force to replace it", file)
			}
			draft, err := newDraft(command, in)
			if err != nil {
				return err
			}
			text, decisions := draft.Text()
			if err := os.WriteFile(config.FileName, []byte(text), 0o666); err != nil {
				return err
			}
			fmt.Fprintf(command.OutOrStdout(), "Wrote %s.\n", display.Printable(file))
			for _, decision := range decisions {
				fmt.Fprintf(command.OutOrStdout(), "  %s\n", display.Printable(decision))
			}
			_, err = fmt.Fprintf(command.OutOrStdout(), "Next, run `celgate check %s`.\n", display.Printable(filepath.Dir(file)))
			return err
		},
	}
	command.Flags().BoolVar(&force, "force", false, "Replace an existing "+config.FileName)
	addKustomizeFlags(command.Flags(), &in.cluster.Repository.Kustomize)
	return command
}

// newDraft checks the working directory.
func newDraft(command *cobra.Command, in *inputs) (*config.Draft, error) {
	progress := display.NewProgress(command.ErrOrStderr(), stderrIsTerminal())
	defer progress.End()
	progress.Say("reading files")
	draft := &config.Draft{Exclude: map[string]string{}}
	if _, err := snapshot.Read(defaultSnapshot); err == nil {
		draft.Snapshot, in.cluster.Snapshot = defaultSnapshot, defaultSnapshot
	}
	r, checker, done, err := in.open(command.Context(), []string{"."})
	if err != nil {
		return nil, err
	}
	defer done()
	objects := int64(0)
	for v, err := range checker.All(command.Context(), r, &in.request) {
		if err != nil {
			return nil, err
		}
		draft.Add(v)
		objects++
		progress.Objects("checking "+cmp.Or(v.Target, "files"), objects, 0)
	}
	for _, skipped := range r.Skipped() {
		if suite.IsFile(skipped.File) && skipped.Reason == repository.NoObjects {
			for _, file := range suite.DeniedFiles(skipped.File) {
				draft.Exclude[file] = "a test expects a denial"
			}
		}
	}
	draft.Charts = r.Charts()
	return draft, nil
}
