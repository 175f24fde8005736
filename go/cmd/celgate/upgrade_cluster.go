package main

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
func (u *upgradeRun) compareCluster(ctx context.Context) error {
	u.Progress.Say("reading policies")
	if _, err := u.load(ctx, u.Settings, kubectl.PlainFiles(nil)); err != nil {
		return err
	}
	cluster := u.pair.Cluster().Live()
	known, err := cluster.Resources(ctx)
	if err != nil {
		return err
	}
	targets, _, err := audit.Targets(ctx, cluster, u.pair.Cluster().Server(), audit.Options{Namespace: u.Settings.Namespace, Kinds: u.kinds})
	if err != nil {
		return err
	}
	u.comparison.MarkObjects()
	u.warnAboutUser()
	for _, t := range targets {
		work := &sides.Call{SkipMutations: !t.Mutated}
		for _, resource := range known.Equivalent.EquivalentResourcesFor(t.GroupVersionResource, "") {
			work.Equivalents = append(work.Equivalents, sides.Equivalent{Resource: resource, Kind: known.Equivalent.KindFor(resource, "")})
		}
		for page, err := range cluster.Pages(ctx, t.Resource, live.Selection{Namespace: u.Settings.Namespace}, false) {
			if live.IsTimeout(err) {
				return err
			} else if err != nil {
				cluster.Add(err)
				break
			}
			work.Admissions = admissionsOf(t, &page, &u.Settings.Request)
			if err := u.compare(ctx, work); err != nil {
				return err
			}
		}
	}
	for _, problem := range cluster.Problems() {
		u.comparison.AddUnknown(manifests.Place{File: live.Path}, cluster.Name, problem, "")
	}
	return nil
}

func admissionsOf(t *audit.Target, page *live.Page, request *settings.Request) (all []lint.Request) {
	var sender *user.DefaultInfo
	if request.User != "" {
		sender = &user.DefaultInfo{Name: request.User, Groups: append(slices.Clone(request.Groups), user.AllAuthenticated)}
	}
	for _, item := range page.Objects {
		object := item.(*unstructured.Unstructured)
		if t.Updates {
			all = append(all, lint.Request{Operation: admission.Update, Resource: t.GroupVersionResource, Object: object, OldObject: object, User: sender})
		}
		all = append(all, lint.Request{Operation: admission.Create, Resource: t.GroupVersionResource, Object: object, User: sender})
	}
	return all
}

func (u *upgradeRun) checkLiveWebhooks(ctx context.Context) error {
	if !u.current.live || !u.comparison.AffectsWebhooks() {
		return nil
	}
	return u.pair.Cluster().Live().Each(ctx, live.Webhooks, func(object *unstructured.Unstructured) error {
		u.comparison.CheckWebhooks(&manifests.Document{Place: manifests.Place{File: live.Path}, Object: object})
		return nil
	})
}
