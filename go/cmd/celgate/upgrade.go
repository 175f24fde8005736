package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

func newUpgradeCommand(s *settings.Settings) *cobra.Command {
	var options upgradeOptions
	var all bool
	command := &cobra.Command{
		Use:   "upgrade [--from VERSION] --to VERSION [-p POLICIES] [FILE...]",
		Short: "Show what changes for policies in another version of Kubernetes",
		Long: `Evaluate policies as two versions of Kubernetes do, and list what changes, with the cause and the
fix: decisions, messages, mutations, policies that no longer compile or are no longer served, and
costs that come close to a limit.

Objects come from files, directories or standard input ("-") as for check, with kustomizations,
charts and celgate.yaml, and from the test suites among them. The Pods of workloads in files are
compared, too. Policies are also tried on the typical objects of lint.

Without FILE and -p, the directory of celgate.yaml is compared. Without that file, or with -p
cluster, --context or -A, the objects come from the cluster as for audit. Nothing is written to a
cluster.

The exit status is 0 if no decision changes, 1 if any does, and 2 if that cannot be told.`,
		Example: `  celgate upgrade --to 1.37
  celgate upgrade --from 1.36 --to 1.37 policies/
  celgate upgrade --from 1.36 --to 1.37 -p policies/ manifests/ tests/
  celgate upgrade --to 1.37 -p policies/ --context staging`,
		RunE: func(command *cobra.Command, args []string) error {
			switch {
			case options.to == 0:
				return errors.New("specify the new version with --to")
			case command.Flags().Changed("from") && command.Flags().Changed("kubernetes"):
				return errors.New("--from and --kubernetes are the same flag: give only one")
			case all && s.Namespace != "":
				return errors.New("--namespace and --all-namespaces are mutually exclusive")
			}
			if err := options.resolve(command, s, args, all); err != nil {
				return err
			}
			return writeChanges(command, s, options)
		},
	}
	flags := command.Flags()
	flags.Var((*settings.Version)(&s.Kubernetes), "from",
		"The current version, like --kubernetes. Defaults to that of celgate.yaml, the snapshot or the cluster, or the one before --to")
	flags.Var((*settings.Version)(&options.to), "to", "The new version, such as 1.37")
	s.AddPipelineFlags(flags)
	s.AddOutputFlag(flags, report.Formats...)
	flags.Lookup("namespace").Usage = "Namespace for objects that specify none. Of a cluster's objects, compare only those in this namespace"
	flags.BoolVarP(&all, "all-namespaces", "A", false, "Of a cluster's objects, compare all. This is the default")
	flags.StringSliceVar(&options.kinds, "kinds", nil, "Of a cluster's objects, compare only these resources, such as deployments.apps,pods")
	flags.StringVar(&s.FailOn, "fail-on", s.FailOn, "When to exit with status 1: \"deny\" if a decision changes, \"warn\" also for other changes except messages")
	return command
}

// upgradeOptions are what only upgrade has.
type upgradeOptions struct {
	to kubeversion.Minor
	// ofCluster is true if the objects come from the real cluster. kinds limits them, as in audit.
	ofCluster bool
	kinds     []string
}

// resolve completes the settings, and decides whether the objects are those of files or of the real cluster.
func (o *upgradeOptions) resolve(command *cobra.Command, s *settings.Settings, paths []string, allNamespaces bool) error {
	hasPaths := len(paths) > 0 || command.Flags().Changed("filename")
	hasFiles := hasPaths || len(s.Policies) > 0 || s.Snapshot != ""
	namesCluster := s.IsLive() || s.Connection.IsSet() || !hasFiles && (allNamespaces || len(o.kinds) > 0)
	o.ofCluster = !hasPaths && namesCluster
	in := settings.Invocation{Flags: command.Flags(), Paths: paths, Stdin: command.InOrStdin(), Keys: keysOf["upgrade"]}
	if o.ofCluster {
		in.Keys = keysOf["audit"] // the cluster has its own version and objects
	}
	if err := s.Resolve(in); err != nil {
		return err
	}
	if !hasFiles && !namesCluster && s.File != "" {
		s.Paths = []string{files.Relative(files.Canonical("."), s.Scope)}
	} else if !hasFiles {
		o.ofCluster = true
	}
	if !o.ofCluster && len(o.kinds) > 0 {
		return errors.New("--kinds selects objects of a cluster, and does not work with files")
	}
	if o.ofCluster || s.Connection.IsSet() && !s.IsLive() {
		s.UseCluster()
	}
	return nil
}

func writeChanges(command *cobra.Command, s *settings.Settings, options upgradeOptions) error {
	out, err := newReport(command, s)
	if err != nil {
		return err
	}
	p := newPipeline(command, s)
	changes, summary, err := runUpgrade(command.Context(), p, options)
	p.Close()
	if err != nil {
		return err
	}
	for _, change := range changes {
		if err := out.Add(change.Result(summary.From, summary.To)); err != nil {
			return fmt.Errorf("writing the report: %w", err)
		}
	}
	if lacksSummary(s.Output) {
		fmt.Fprint(command.ErrOrStderr(), summary.Notes())
	}
	if err := out.Close(report.Counts(summary)); err != nil {
		return fmt.Errorf("writing the summary: %w", err)
	}
	switch {
	case summary.Decisions > 0:
		return exit(findings.Failed)
	case summary.Unknown > 0:
		return exit(findings.Incomplete)
	case summary.Risks > 0 && s.FailOn == settings.FailOnWarn:
		return exit(findings.Failed)
	}
	return nil
}

// upgradeRun sends the inputs to both sides, and passes their answers to the comparison.
type upgradeRun struct {
	*pipeline.Pipeline
	upgradeOptions
	comparison *upgrade.Comparison
	pair       *sides.Pair
	// scopes are all scopes so far, and current is the one that the sides have.
	scopes   []*upgradeScope
	current  *upgradeScope
	locators map[string]*manifests.Locator
}

// runUpgrade returns the changes, the most serious first.
func runUpgrade(ctx context.Context, p *pipeline.Pipeline, o upgradeOptions) (changes []*upgrade.Change, summary *upgrade.Summary, err error) {
	s := p.Settings
	assumed := !kubeversion.IsSelected() && !s.IsLive() && s.Snapshot == ""
	if err := selectOldVersion(ctx, s, o.to); err != nil {
		return nil, nil, err
	}
	u := &upgradeRun{Pipeline: p, upgradeOptions: o, comparison: upgrade.New(kubeversion.Current(), o.to), locators: map[string]*manifests.Locator{}}
	if assumed {
		u.comparison.Note(fmt.Sprintf("the old version is assumed to be %s. Select another with --from", kubeversion.Current()))
	}
	u.pair = sides.NewPair(o.to, s.Workers, func(d *manifests.Document) { u.current.add(d) })
	defer u.pair.Close()
	if err := u.compareAll(ctx); err != nil {
		return nil, nil, err
	}
	changes, summary = u.comparison.Finish()
	return changes, summary, nil
}

func (u *upgradeRun) compareAll(ctx context.Context) error {
	compareObjects := u.comparePaths
	if u.ofCluster {
		compareObjects = u.compareCluster
	}
	if err := compareObjects(ctx); err != nil {
		return err
	}
	if err := u.addShadowedScopes(ctx); err != nil {
		return err
	}
	if u.comparison.IsEmpty() && !u.Settings.IsLive() {
		return errors.New("there are no policies to compare. Pass them with -p FILE or -p cluster")
	}
	if apiserver.Engine() == "upstream" {
		reason := fmt.Sprintf("this build lacks the core, and evaluates all policies as %s does", kubeversion.Built)
		u.comparison.AddUnknown(manifests.Place{File: "celgate"}, "policies", reason, "use a build for Linux")
	}
	return u.compareTypical(ctx)
}

func selectOldVersion(ctx context.Context, s *settings.Settings, to kubeversion.Minor) error {
	switch {
	case kubeversion.IsSelected():
	case s.Snapshot != "":
		saved, err := snapshot.Read(s.Files, s.Snapshot)
		if err != nil {
			return err
		}
		if err := kubeversion.Select(cmp.Or(saved.Emulated, saved.Kubernetes)); err != nil {
			return err
		}
	case s.IsLive():
		connected, err := live.Connect(s.Connection)
		if err != nil {
			return err
		}
		binary, emulated, err := connected.Version(ctx)
		if err != nil {
			return fmt.Errorf("%w. Pass it with --from", err)
		}
		if binary < uint(kubeversion.Oldest) || binary > uint(kubeversion.Newest) {
			return fmt.Errorf("cluster %s runs Kubernetes 1.%d, which is not supported. --from takes %s to %s",
				connected.Name, binary, kubeversion.Oldest, kubeversion.Newest)
		}
		if _, err := kubeversion.Follow(kubeversion.Minor(binary), kubeversion.Minor(emulated)); err != nil || binary != emulated {
			return err
		}
	default:
		if err := kubeversion.Select(min(kubeversion.Built, max(to-1, kubeversion.Oldest))); err != nil {
			return err
		}
	}
	if kubeversion.Current() == to && to == kubeversion.Oldest {
		return fmt.Errorf("%s is the oldest version. --to takes the new one", to)
	} else if kubeversion.Current() == to {
		return fmt.Errorf("the old and the new version are both %s. Select two versions with --from and --to", to)
	}
	return nil
}

// compare sends requests for the user's objects, and compares the answers.
func (u *upgradeRun) compare(ctx context.Context, work *sides.Call) error {
	requests, err := u.pair.Send(ctx, work)
	if err != nil {
		return err
	}
	for _, r := range requests {
		u.compareRequest(r)
	}
	return nil
}

func (u *upgradeRun) compareRequest(r upgrade.Request) {
	r.Place.File = cmp.Or(r.Place.File, live.Path)
	r.Live = u.current.live
	u.current.Compare(r)
	u.Progress.Objects("compared", int64(u.comparison.Requests()), 0)
}

// warnAboutInputs passes on the warnings about the sides' cluster.
func (u *upgradeRun) warnAboutInputs() {
	var ineffective policyset.Ineffective
	ineffective.Add(u.pair.Cluster().Server().Policies())
	ineffective.Unbound = nil // they are still compared
	u.comparison.Warn(append(u.pair.Cluster().Warnings(), ineffective.Warnings()...)...)
}

func (u *upgradeRun) warnAboutUser() {
	if readers := u.pair.Cluster().Server().ReadingUser(); len(readers) > 0 && u.Settings.Request.User == "" && u.comparison.HasObjects() {
		u.comparison.Warn("objects are sent by an administrator, and these policies depend on the user. Select another with --as: " + display.Names(readers))
	}
}
