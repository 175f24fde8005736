package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/draft"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/suite"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

func newInitCommand(s *settings.Settings) *cobra.Command {
	var force bool
	command := &cobra.Command{
		Use:   "init [DIR]",
		Short: "Write a first " + settings.FileName + " for a repository",
		Long: `Look at the manifests, kustomizations and charts of a directory, and write a ` + settings.FileName + ` for them.
Defaults to the current directory.

It skips custom resources without a CRD. It excludes templates, test data, and files that a policy
test expects to be denied. It lists the entry points of Flux and Argo CD, and a release for each
ci/*-values.yaml of a chart. For a build that needs a download or a plugin, it adds an exception for
just that cause. It prints each decision.`,
		Example: "  celgate init && celgate check",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			dir := cmp.Or(strings.Join(args, ""), ".")
			if os.Chdir(dir) != nil { // all paths in the file are relative to it
				return fmt.Errorf("%s is not a directory", dir)
			}
			if existing := settings.In("."); existing != "" && !force {
				return fmt.Errorf("%s exists. Use --force to replace it", filepath.Join(dir, existing))
			}
			if err := resolve(command, s, []string{"."}); err != nil {
				return err
			}
			return writeSettings(command, s, dir)
		},
	}
	command.Flags().BoolVar(&force, "force", false, "Replace an existing "+settings.FileName)
	s.AddBuildFlags(command.Flags())
	return command
}

// writeSettings writes the file into the working directory, which the user knows as dir.
func writeSettings(command *cobra.Command, s *settings.Settings, dir string) error {
	d, err := newDraft(command, s)
	if err != nil {
		return err
	}
	text, decisions := d.Text()
	file := cmp.Or(settings.In("."), settings.FileName)
	if err := s.Files.WriteFile(file, []byte(text)); err != nil {
		return err
	}
	out := command.OutOrStdout()
	fmt.Fprintf(out, "Wrote %s.\n", display.Printable(filepath.Join(dir, file)))
	for _, decision := range decisions {
		fmt.Fprintf(out, "  %s\n", display.Printable(decision))
	}
	if above := settings.Find(".."); above != "" && !files.Exists(".git") {
		warn(command, fmt.Sprintf("the settings of %s no longer apply when this directory is checked", filepath.Join(dir, above)))
	}
	next := "`celgate check " + filepath.Clean(dir) + "`"
	if d.NeedsPull {
		next = "`celgate pull " + filepath.Clean(dir) + "` and " + next
	}
	_, err = fmt.Fprintf(out, "Next, run %s.\n", display.Printable(next))
	return err
}

// newDraft checks the working directory.
func newDraft(command *cobra.Command, s *settings.Settings) (*draft.Draft, error) {
	d := &draft.Draft{}
	if _, err := snapshot.Read(s.Files, snapshot.DefaultDir); err == nil {
		d.Snapshot = snapshot.DefaultDir
		s.Snapshot = snapshot.DefaultDir
	}
	// Test data may have broken CRDs and policies, which must not decide about the other objects.
	scanned, err := repository.Scan(s.Files, s.Paths, repository.Options{})
	if err != nil {
		return nil, err
	}
	for _, file := range scanned.Unclaimed() {
		d.AddFile(scanned.Source(file))
		if suite.IsFile(file.Name) {
			for _, denied := range suite.DeniedFiles(s.Files, file.Name) {
				d.Exclude(denied, "a test expects a denial")
			}
		}
	}
	if s.Exclude, err = d.Exclusions(); err != nil {
		return nil, err
	}
	if s.Charts, err = d.Releases(s); err != nil {
		return nil, err
	}
	p := newPipeline(command, s)
	defer p.Close()
	add := func(v *assessment.Verdict, of *deployment.Deployment, _ *apiserver.Server) error {
		d.Add(s.Files, v, of.Deployer)
		return nil
	}
	summary, err := p.Check(command.Context(), pipeline.Observer{Verdict: add})
	if err != nil {
		return nil, err
	}
	d.Clusters = summary.Clusters
	d.Installed = summary.Releases
	return d, nil
}
