// Package upgrade finds what changes for admission policies between two versions of Kubernetes.
//
// A run loads the policies of each scope into both sides, compares what they do with the user's objects, and then with
// typical objects. Causes are looked up by patterns. A few changes that requests may miss are found in the text of policies.
package upgrade

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// Options are what only upgrade has.
type Options struct {
	To kubeversion.Minor
	// OfCluster is true if the objects come from the real cluster. Kinds limits them, as in audit.
	OfCluster bool
	Kinds     []string
}

// run sends the inputs to both sides, and passes their answers to the comparison.
type run struct {
	*pipeline.Pipeline
	*comparison
	Options
	pair *sides.Pair
	// scopes are all scopes so far, and current is the one that the sides have.
	scopes   []*scope
	current  *scope
	locators map[string]*manifests.Locator
}

// Run returns the changes, the most serious first.
func Run(ctx context.Context, p *pipeline.Pipeline, o Options) ([]*Change, *Summary, error) {
	s := p.Settings
	assumed := !kubeversion.IsSelected() && !s.IsLive() && s.Snapshot == ""
	if err := selectOldVersion(ctx, s, o.To); err != nil {
		return nil, nil, err
	}
	u := &run{Pipeline: p, Options: o, comparison: newComparison(kubeversion.Current(), o.To), locators: map[string]*manifests.Locator{}}
	if assumed {
		u.note(fmt.Sprintf("the old version is assumed to be %s. Select another with --from", kubeversion.Current()))
	}
	u.pair = sides.NewPair(o.To, s.Workers, func(d *manifests.Document) { u.current.add(d) })
	defer u.pair.Close()
	if err := u.compareAll(ctx); err != nil {
		return nil, nil, err
	}
	u.finish()
	return u.changes, u.summary, nil
}

func (u *run) compareAll(ctx context.Context) error {
	compareObjects := u.comparePaths
	if u.OfCluster {
		compareObjects = u.compareCluster
	}
	if err := compareObjects(ctx); err != nil {
		return err
	}
	if err := u.addShadowedScopes(ctx); err != nil {
		return err
	}
	if len(u.subjects)+len(u.changes) == 0 && !u.Settings.IsLive() {
		return errors.New("there are no policies to compare. Pass them with -p FILE or -p cluster")
	}
	if apiserver.Engine() == "upstream" {
		reason := fmt.Sprintf("this build lacks the core, and evaluates all policies as %s does", kubeversion.Built)
		u.addUnknown(manifests.Place{File: "celgate"}, "policies", reason, "use a build for Linux")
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

// send compares what both versions do with requests for the user's objects.
func (u *run) send(ctx context.Context, work *sides.Call) error {
	requests, err := u.pair.Send(ctx, work)
	if err != nil {
		return err
	}
	for _, r := range requests {
		u.compareSent(r)
	}
	return nil
}

func (u *run) compareSent(r sides.Request) {
	r.Place.File = cmp.Or(r.Place.File, live.Path)
	u.compareOwn(u.current, r)
	u.Progress.Objects("compared", int64(u.summary.Requests), 0)
}

// warnAboutInputs passes on the warnings about the sides' cluster.
func (u *run) warnAboutInputs() {
	var ineffective policyset.Ineffective
	ineffective.Add(u.pair.Cluster().Server().Policies())
	ineffective.Unbound = nil // they are still compared
	u.warn(append(u.pair.Cluster().Warnings(), ineffective.Warnings()...)...)
}

func (u *run) warnAboutUser() {
	if readers := u.pair.Cluster().Server().ReadingUser(); len(readers) > 0 && u.Settings.Request.User == "" && u.hasObjects {
		u.warn("objects are sent by an administrator, and these policies depend on the user. Select another with --as: " + display.Names(readers))
	}
}
