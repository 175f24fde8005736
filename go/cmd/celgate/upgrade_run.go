package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/upgrade"
	"github.com/celgate/celgate/go/cmd/celgate/internal/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// upgradeOptions select what is compared.
type upgradeOptions struct {
	// To is the new version. The old one is the selected version, or the cluster's, or the one before To.
	To      kubeversion.Minor
	Cluster verdict.Cluster
	Request verdict.Request
	// Paths are files and directories with objects, policies and test suites.
	Paths []string
	// Kinds limits the objects that are read from a cluster, as in audit.
	Kinds []string
}

// upgradeRun sends the inputs to both sides, and passes their answers to the comparison.
type upgradeRun struct {
	comparison *upgrade.Comparison
	pair       *sides.Pair
	progress   *display.Progress
	// scopes are all scopes so far, and current is the one that the sides have.
	scopes   []*upgradeScope
	current  *upgradeScope
	texts    manifests.Texts
	locators map[string]*manifests.Locator
}

// runUpgrade returns the changes, the most serious first.
func runUpgrade(ctx context.Context, o upgradeOptions, progress *display.Progress) (changes []*upgrade.Change, summary *upgrade.Summary, err error) {
	defer progress.End()
	cluster := &o.Cluster
	cluster.PoliciesOnly = len(o.Paths) == 0 && (len(cluster.Policies) == 0 || cluster.IsLive() || cluster.Connection.IsSet())
	ofCluster := cluster.PoliciesOnly
	if ofCluster || cluster.Connection.IsSet() && !cluster.IsLive() {
		cluster.With = append(cluster.With, live.Path)
		if len(cluster.Policies) == 0 {
			cluster.Policies = []string{live.Path}
		}
	}
	if !ofCluster && len(o.Kinds) > 0 {
		return nil, nil, errors.New("--kinds selects objects of a cluster, and does not work with files")
	}
	assumed := !kubeversion.IsSelected() && !cluster.IsLive() && cluster.Snapshot == ""
	if cluster.Texts, err = manifests.ReadPipes(slices.Concat(o.Paths, cluster.Policies, cluster.With, cluster.Old), cluster.Stdin); err != nil {
		return nil, nil, err
	}
	if err := selectOldVersion(ctx, cluster, o.To); err != nil {
		return nil, nil, err
	}
	u := &upgradeRun{
		comparison: upgrade.New(kubeversion.Current(), o.To), progress: progress,
		texts: cluster.Texts, locators: map[string]*manifests.Locator{},
	}
	if assumed {
		u.comparison.Note(fmt.Sprintf("the old version is assumed to be %s. Select another with --from", kubeversion.Current()))
	}
	u.pair, err = sides.Start(ctx, o.To, func(d *manifests.Document) { u.current.add(d) })
	if err != nil {
		return nil, nil, fmt.Errorf("starting the process for Kubernetes %s: %w", o.To, err)
	}
	defer u.pair.Close()
	if err := u.compareAll(ctx, &o); err != nil {
		return nil, nil, err
	}
	changes, summary = u.comparison.Finish()
	return changes, summary, nil
}

func (u *upgradeRun) compareAll(ctx context.Context, o *upgradeOptions) error {
	compareObjects := u.comparePaths
	if o.Cluster.PoliciesOnly {
		compareObjects = u.compareCluster
	}
	if err := compareObjects(ctx, o); err != nil {
		return err
	}
	if err := u.addShadowedScopes(ctx); err != nil {
		return err
	}
	if u.comparison.IsEmpty() && !o.Cluster.IsLive() {
		return errors.New("there are no policies to compare. Pass them with -p FILE or -p cluster")
	}
	if apiserver.Engine() == "upstream" {
		reason := fmt.Sprintf("this build lacks the core, and evaluates all policies as %s does", kubeversion.Built)
		u.comparison.AddUnknown(manifests.Place{File: "celgate"}, "policies", reason, "use a build for Linux")
	}
	return u.compareTypical(ctx)
}

func selectOldVersion(ctx context.Context, cluster *verdict.Cluster, to kubeversion.Minor) error {
	switch {
	case kubeversion.IsSelected():
	case cluster.Snapshot != "":
		saved, err := snapshot.Read(cluster.Snapshot)
		if err != nil {
			return err
		}
		if err := kubeversion.Select(cmp.Or(saved.Emulated, saved.Kubernetes)); err != nil {
			return err
		}
	case cluster.IsLive():
		connected, err := live.Connect(cluster.Connection)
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
		r.Place.File = cmp.Or(r.Place.File, live.Path)
		r.Live = u.current.live
		u.current.Compare(r)
	}
	u.progress.Objects("compared", int64(u.comparison.Requests()), 0)
	return nil
}

// warnAboutInputs passes on the warnings about the sides' cluster. A policy without a binding is still compared.
// The checker has its warnings only as text.
func (u *upgradeRun) warnAboutInputs() {
	u.comparison.Warn(slices.DeleteFunc(u.pair.Checker().Warnings(), func(warning string) bool { return strings.HasPrefix(warning, verdict.UnboundWarning) })...)
}

func (u *upgradeRun) warnAboutUser(request *verdict.Request) {
	if readers := u.pair.Checker().Server().ReadingUser(); len(readers) > 0 && request.User == "" && u.comparison.HasObjects() {
		u.comparison.Warn("objects are sent by an administrator, and these policies depend on the user. Select another with --as: " + display.Names(readers))
	}
}
