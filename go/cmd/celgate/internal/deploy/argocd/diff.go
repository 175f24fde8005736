package argocd

import (
	"context"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// This file has the dry runs with which Argo CD compares an Application before it syncs.

const compareHint = "Argo CD syncs only after a dry run of server-side apply with the cluster's old objects and CRDs, " +
	"unless the Application has the annotation " + compareAnnotation + ": ServerSideDiff=false"

// comparesOnServer mirrors Argo CD's shouldUseServerSideDiff.
func (a *application) comparesOnServer() bool {
	isUsed := a.hasOption("ServerSideApply=true") || slices.Contains(a.compareOptions, "ServerSideDiff=true")
	return isUsed && !slices.Contains(a.compareOptions, "ServerSideDiff=false")
}

// compareWithBase returns the denials of the dry runs whose results depend on what the sync changes later: the ports of
// other Services, and the Application's own CRDs.
func (a *application) compareWithBase(ctx context.Context, target *deployer.Target) (refused map[gitops.Key]*cluster.Response, err error) {
	if !target.Pass.IsUpdate() || !a.comparesOnServer() {
		return nil, nil
	}
	crds := lists.Filter(a.tasks, func(t task) bool { return len(t.Defines) > 0 })
	existing := lists.Filter(a.tasks, func(t task) bool {
		isCustom := slices.ContainsFunc(crds, func(crd task) bool { return crd.isNeededBy(t) })
		return (t.Key.Kind == "Service" || isCustom) && !t.IsHook && target.Pass.Sends(t.Part(target)) && a.newSubmission(ctx, target, &t).old != nil
	})
	if len(existing) == 0 {
		return nil, nil
	}
	refused = map[gitops.Key]*cluster.Response{}
	return refused, target.WithOldDefinitions(func(old *deployer.Target) error {
		for _, t := range existing {
			err := old.DeployPart(t.Part(target), func(old *deployer.Target) error {
				s := a.newSubmission(ctx, old, &t)
				if s.old == nil {
					refused[t.Key] = cluster.Refused(s.entry.Document, "the CRD does not serve this version yet, so Argo CD cannot compare the object", s.request)
				} else {
					refused[t.Key] = s.compareOnServer()
				}
				return s.err
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// compareOnServer mirrors Argo CD's serverSideDiff. It returns a denial that keeps the Application from syncing, or nil.
func (s *submission) compareOnServer() *cluster.Response {
	if !s.comparesOnServer() || s.old == nil || s.IsHook {
		return nil
	}
	r := s.request
	r.ServerSide = true
	r.ForceConflicts = true
	v := s.dryRun(r)
	if v != nil && (s.has("Force=true") || v.LacksPort()) {
		v.Advise(compareHint)
	}
	return v
}
