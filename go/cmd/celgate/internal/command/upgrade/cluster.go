package upgrade

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/cmd/celgate/internal/command/audit"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
)

// compareCluster sends the objects of a cluster as audit does: as updates without a change, and as if they were created again.
func (u *run) compareCluster(ctx context.Context) error {
	u.Progress.Say("reading policies")
	if _, err := u.load(ctx, u.Settings, kubectl.PlainFiles(nil)); err != nil {
		return err
	}
	cluster := u.pair.Cluster().Live()
	targets, _, err := audit.Targets(ctx, cluster, u.pair.Cluster().Server(), audit.Options{Namespace: u.Settings.Namespace, Kinds: u.Kinds})
	if err != nil {
		return err
	}
	u.hasObjects = true
	u.warnAboutUser()
	for _, t := range targets {
		work := &sides.Call{SkipMutations: !t.Mutated}
		for _, resource := range t.Equivalent.EquivalentResourcesFor(t.GroupVersionResource, "") {
			work.Equivalents = append(work.Equivalents, sides.Equivalent{Resource: resource, Kind: t.Equivalent.KindFor(resource, "")})
		}
		err := t.EachPage(ctx, cluster, u.Settings.Namespace, false, func(page live.Page) error {
			work.Admissions = admissionsOf(t, &page, &u.Settings.Request)
			return u.send(ctx, work)
		})
		if err != nil {
			return err
		}
	}
	for _, problem := range cluster.Problems() {
		u.addUnknown(manifests.Place{File: live.Path}, cluster.Name, problem, "")
	}
	return nil
}

func admissionsOf(t *audit.Target, page *live.Page, request *settings.Request) (all []*lint.Request) {
	var sender *user.DefaultInfo
	if request.User != "" {
		sender = request.Sender()
		sender.Groups = append(slices.Clone(request.Groups), user.AllAuthenticated)
	}
	for _, item := range page.Objects {
		object := item.(*unstructured.Unstructured)
		if t.Updates {
			all = append(all, &lint.Request{Operation: admission.Update, Resource: t.GroupVersionResource, Object: object, OldObject: object, User: sender})
		}
		all = append(all, &lint.Request{Operation: admission.Create, Resource: t.GroupVersionResource, Object: object, User: sender})
	}
	return all
}

func (u *run) checkLiveWebhooks(ctx context.Context) error {
	if !u.current.live || !u.crosses(37) {
		return nil
	}
	return u.pair.Cluster().Live().Each(ctx, live.Webhooks, func(object *unstructured.Unstructured) error {
		u.checkWebhooks(&manifests.Document{Place: manifests.Place{File: live.Path}, Object: object})
		return nil
	})
}
