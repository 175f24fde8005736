package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

func newSnapshotCommand(s *settings.Settings) *cobra.Command {
	command := &cobra.Command{
		Use:   "snapshot [DIR]",
		Short: "Save what verdicts depend on from a cluster, to check without it",
		Long: `Save a cluster's version, CRDs, namespaces, policies, bindings and params to a directory that can be
committed. So that Pods and users get the cluster's verdicts, it also has ServiceAccounts, roles and
their bindings, LimitRanges, ServiceCIDRs and the classes for priority, runtime, storage and
ingress. It never has Secrets. The command is read-only.

DIR defaults to the snapshot of ` + settings.FileName + `, or ` + snapshot.DefaultDir + `. An earlier snapshot there is
replaced.`,
		Example: `  celgate snapshot --context production
  celgate check --snapshot ` + snapshot.DefaultDir + ` .`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			if err := resolve(command, s, nil); err != nil {
				return err
			}
			return saveSnapshot(command, s, strings.Join(args, ""))
		},
	}
	flags := command.Flags()
	s.Connection.AddFlags(flags)
	s.AddConfigFlags(flags)
	s.AddBuildFlags(flags)
	flags.StringArrayVarP(&s.Policies, "policies", "p", nil, "File or directory with further policies, whose params are saved, too")
	return command
}

// saveSnapshot writes the snapshot to the directory that the user has named, or to the default if named is "".
func saveSnapshot(command *cobra.Command, s *settings.Settings, named string) error {
	dir := cmp.Or(named, s.Snapshot, filepath.Join(filepath.Dir(s.File), snapshot.DefaultDir))
	configured := s.Snapshot != "" && files.Canonical(dir) == files.Canonical(s.Snapshot)
	if !s.Files.PassesSymlink(dir) {
		s.Files.AllowWriting(dir)
	}
	s.Policies = append([]string{live.Path}, s.Policies...)
	s.UseCluster()
	p := newPipeline(command, s)
	defer p.Close()
	existing, err := readLive(command, p)
	if err != nil {
		return err
	}
	writer, err := collectSnapshot(command, existing, p.Progress)
	if err != nil {
		return err
	}
	if err := writer.Write(s.Files, dir); err != nil {
		return err
	}
	describeSnapshot(command.OutOrStdout(), writer, existing.Connected.Name, dir, configured)
	return nil
}

// collectSnapshot collects the objects that `check -p cluster` reads.
func collectSnapshot(command *cobra.Command, existing cluster.Description, progress *display.Progress) (*snapshot.Writer, error) {
	binary, emulated, err := existing.Connected.Version(command.Context())
	if err != nil && !kubeversion.IsSelected() {
		return nil, fmt.Errorf("%w. Pass it with --kubernetes", err)
	}
	writer := &snapshot.Writer{}
	var objects int64
	existing.Loaded = func(d *manifests.Document) {
		// The URLs of webhooks may have credentials, and no verdict depends on them.
		if d.Line == 0 && !strings.HasSuffix(d.Object.GetKind(), "WebhookConfiguration") {
			writer.Add(d.Object)
			objects++
			progress.Objects("read", objects, 0)
		}
	}
	c, err := cluster.New(command.Context(), existing)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	writer.Kubernetes = kubeversion.Current()
	writer.Complete = writer.Secrets == 0 && len(existing.Connected.Problems()) == 0
	if !kubeversion.IsSelected() && emulated != binary {
		writer.Emulated = max(kubeversion.Minor(emulated), kubeversion.Oldest)
	}
	var ineffective policyset.Ineffective
	ineffective.Add(c.Server().Policies())
	progress.End()
	warn(command, append(c.Warnings(), ineffective.Warnings()...)...)
	return writer, nil
}

func describeSnapshot(out io.Writer, writer *snapshot.Writer, name, dir string, configured bool) {
	fmt.Fprintf(out, "Saved cluster %s (Kubernetes %s) to %s:\n", display.Printable(name), writer.Kubernetes, display.Printable(dir))
	for _, kind := range slices.Sorted(maps.Keys(writer.Kinds)) {
		fmt.Fprintf(out, "%6d  %s\n", writer.Kinds[kind], display.Printable(kind))
	}
	if writer.Secrets > 0 {
		fmt.Fprintf(out, "Not saved: %s. Objects that depend on them cannot be decided.\n",
			display.Count(writer.Secrets, "Secret that is a param", "Secrets that are params"))
	}
	if !configured {
		fmt.Fprintf(out, "Use it with --snapshot, or with `snapshot: %s` in %s.\n", display.Printable(dir), settings.FileName)
	}
}
