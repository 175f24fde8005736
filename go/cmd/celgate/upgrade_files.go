package main

import (
	"context"
	"fmt"
	"iter"
	"path/filepath"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// comparePaths compares the suites among the paths, and then what check finds in them, except for the suites' objects.
func (u *upgradeRun) comparePaths(ctx context.Context, o *upgradeOptions) error {
	r, err := repository.Open(ctx, o.Paths, nil, o.Cluster.Texts, o.Cluster.Repository)
	if err != nil {
		return err
	}
	defer r.Close()
	used, err := u.compareSuites(ctx, r, &o.Cluster)
	if err != nil {
		return err
	}
	var checked, others []manifests.Source
	for _, source := range r.Files {
		hasPolicies, isUsed := used[filepath.Clean(source.Name)]
		if hasPolicies || !isUsed {
			checked = append(checked, source)
		}
		if !isUsed {
			others = append(others, source)
		}
	}
	if len(others) == 0 && len(used) > 0 && !r.HasTargets() {
		return nil
	}
	if err := u.load(ctx, &o.Cluster, checked); err != nil {
		return err
	}
	if err := u.compareEntries(ctx, r, manifests.All(others), &o.Request); err != nil {
		return err
	}
	if len(o.Paths) > 0 && len(used) == 0 && !r.HasTargets() && len(manifests.Skipped(r.Files)) == len(r.Files) {
		return fmt.Errorf("no objects in %s", strings.Join(o.Paths, ", "))
	}
	if err := u.compareTargets(ctx, r, o); err != nil {
		return err
	}
	u.warnAboutInputs()
	u.comparison.Warn(r.Warnings()...)
	u.warnAboutUser(&o.Request)
	return nil
}

// compareTargets compares each overlay and release with its own objects in place.
func (u *upgradeRun) compareTargets(ctx context.Context, r *repository.Repository, o *upgradeOptions) error {
	outside := u.current
	for target := range r.Targets(u.pair.Checker().Describe()) {
		work := &sides.Call{}
		for _, entry := range target.Entries {
			if entry.Err == nil {
				work.Target = append(work.Target, entry.Document)
			}
		}
		if work.Target != nil {
			scope := newUpgradeScope(target.Name, outside.live)
			scope.add(outside.documents...)
			if err := u.enter(ctx, scope, work, target.All); err != nil {
				return fmt.Errorf("loading %s: %w", target.Name, err)
			}
		}
		if err := u.compareEntries(ctx, r, target.All, &o.Request); err != nil {
			return err
		}
	}
	return nil
}

// documentsPerCall bounds the size of a call to the sides.
const documentsPerCall = 64

func (u *upgradeRun) compareEntries(ctx context.Context, r *repository.Repository, entries iter.Seq2[*manifests.Document, error], request *verdict.Request) error {
	work := &sides.Call{Request: request}
	for document, err := range entries {
		if err != nil {
			v := verdict.OfError(err)
			if v == nil {
				return err
			}
			u.comparison.AddUnknown(v.Place, v.Object(), v.Message, "")
			continue
		}
		if r.IsExcluded(document) || u.pair.Checker().Skips(document.Object) {
			u.comparison.Skip()
			continue
		}
		u.current.noteShadowed(document)
		existing := u.current.find(documentKeyOf(document))
		isPolicy := verdict.IsPolicyOrBinding(document.Object)
		isLoaded := existing != nil && existing.Place == document.Place
		if isPolicy && isLoaded {
			continue
		}
		if !isPolicy && !isLoaded && !u.current.hasParamKind(document) {
			u.comparison.MarkObjects()
		}
		work.Documents = append(work.Documents, document)
		if len(work.Documents) == documentsPerCall {
			if err := u.compare(ctx, work); err != nil {
				return err
			}
			work.Documents = nil
		}
	}
	return u.compare(ctx, work)
}
