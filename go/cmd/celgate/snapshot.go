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

	"github.com/celgate/celgate/go/cmd/celgate/internal/config"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

const defaultSnapshot = ".celgate/snapshot"

func newSnapshotCommand() *cobra.Command {
	var connection live.Options
	var policies []string
	command := &cobra.Command{
		Use:   "snapshot [DIR]",
		Short: "Save what verdicts depend on from a cluster, to check without it",
		Long: `Save a cluster's version, CRDs, namespaces, policies, bindings and params to a directory that can be committed. So that
Pods and users get the cluster's verdicts, it also has ServiceAccounts, roles and their bindings, LimitRanges, ServiceCIDRs and
the classes for priority, runtime, storage and ingress. It never has Secrets. The command is read-only.

DIR defaults to the snapshot of ` + config.FileName + `, or ` + defaultSnapshot + `. An earlier snapshot there is replaced.`,
		Example: `  celgate snapshot --context production
  celgate check --snapshot ` + defaultSnapshot + ` .`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			settings := &config.Config{}
			if file := config.Find("."); file != "" {
				var err error
				if settings, err = config.Read(file); err != nil {
					return err
				}
			}
			orSetting(command.Flags(), "policies", &policies, settings.Policies)
			dir := cmp.Or(strings.Join(args, ""), settings.Snapshot, filepath.Join(settings.Dir, defaultSnapshot))
			cluster, err := live.Connect(connection)
			if err != nil {
				return err
			}
			fmt.Fprintf(command.ErrOrStderr(), "Reading cluster %s. Access is read-only.\n", display.Printable(cluster.Name))
			writer, err := readSnapshot(command, cluster, policies)
			if err == nil {
				err = writer.Write(dir)
			}
			if err == nil {
				describeSnapshot(command.OutOrStdout(), writer, cluster, dir, filepath.Clean(dir) == filepath.Clean(settings.Snapshot))
			}
			return err
		},
	}
	connection.AddFlags(command.Flags())
	command.Flags().StringArrayVarP(&policies, "policies", "p", nil, "File or directory with further policies, whose params are saved, too")
	return command
}

// readSnapshot collects the objects that `check -p cluster` reads.
func readSnapshot(command *cobra.Command, cluster *live.Cluster, policies []string) (*snapshot.Writer, error) {
	progress := display.NewProgress(command.ErrOrStderr(), stderrIsTerminal())
	defer progress.End()
	binary, emulated, err := cluster.Version(command.Context())
	if err != nil && !kubeversion.IsSelected() {
		return nil, fmt.Errorf("%w. Pass it with --kubernetes", err)
	}
	writer, objects := &snapshot.Writer{}, int64(0)
	described := &verdict.Cluster{Policies: append([]string{live.Path}, policies...), Live: cluster, Stdin: command.InOrStdin()}
	described.Loaded = func(d *manifests.Document) {
		// The URLs of webhooks may have credentials, and no verdict depends on them.
		if d.Line == 0 && !strings.HasSuffix(d.Object.GetKind(), "WebhookConfiguration") {
			writer.Add(d.Object)
			objects++
			progress.Objects("read", objects, 0)
		}
	}
	checker, err := verdict.New(command.Context(), described, nil)
	if err != nil {
		return nil, err
	}
	defer checker.Close()
	writer.Kubernetes, writer.Complete = kubeversion.Current(), writer.Secrets == 0 && len(cluster.Problems()) == 0
	if !kubeversion.IsSelected() && emulated != binary {
		writer.Emulated = max(kubeversion.Minor(emulated), kubeversion.Oldest)
	}
	for _, warning := range checker.Warnings() {
		fmt.Fprintf(command.ErrOrStderr(), "Warning: %s.\n", display.Printable(warning))
	}
	return writer, nil
}

func describeSnapshot(out io.Writer, writer *snapshot.Writer, cluster *live.Cluster, dir string, configured bool) {
	fmt.Fprintf(out, "Saved cluster %s (Kubernetes %s) to %s:\n", display.Printable(cluster.Name), writer.Kubernetes, display.Printable(dir))
	for _, kind := range slices.Sorted(maps.Keys(writer.Kinds)) {
		fmt.Fprintf(out, "%6d  %s\n", writer.Kinds[kind], display.Printable(kind))
	}
	if writer.Secrets > 0 {
		fmt.Fprintf(out, "Not saved: %s. Objects that depend on them cannot be decided.\n",
			display.Count(writer.Secrets, "Secret that is a param", "Secrets that are params"))
	}
	if !configured {
		fmt.Fprintf(out, "Use it with --snapshot, or with `snapshot: %s` in %s.\n", display.Printable(dir), config.FileName)
	}
}
