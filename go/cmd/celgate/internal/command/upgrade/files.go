package upgrade

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// comparePaths compares the suites among the paths, and then what check finds in them, except for the suites' objects.
func (u *run) comparePaths(ctx context.Context) error {
	content, err := u.Find(ctx)
	if err != nil {
		return err
	}
	used, err := u.compareSuites(ctx, content)
	if err != nil {
		return err
	}
	plain, hasOwnObjects := plainFiles(content, used)
	if !hasOwnObjects && !content.HasBuilds() && len(used) > 0 {
		u.warn(content.Repository.Account().Unread()...)
		return nil
	}
	if !hasOwnObjects && !content.HasBuilds() && len(u.Settings.Paths) > 0 && !u.Settings.IsFromFile("policies") && u.Settings.Snapshot == "" {
		return fmt.Errorf("no objects in %s", strings.Join(u.Settings.Paths, ", "))
	}
	deployed, err := u.load(ctx, u.Settings, plain)
	if err != nil {
		return err
	}
	summary := findings.NewSummary(u.Settings)
	u.compareDeployed(slices.DeleteFunc(deployed, func(d sides.Request) bool { return d.Delivery.Entry.Excluded }), summary)
	if err := u.compareBuilds(ctx, content, summary); err != nil {
		return err
	}
	account := content.Repository.Account()
	summary.Finish(account, nil)
	for _, line := range summary.UncheckedLines() {
		u.warn("not compared: " + line)
	}
	u.warn(append(summary.ScopeWarnings(), account.Warnings...)...)
	u.warnAboutUser()
	return nil
}

// plainFiles reads the plain files, as the sides read none. Of the suites' files, it has those with policies as excluded
// entries, which are in force but not sent. hasOwnObjects is true if there are other entries.
func plainFiles(content *pipeline.Content, used map[string]bool) (plain *deployment.Deployment, hasOwnObjects bool) {
	plain = kubectl.PlainFiles(nil)
	for _, source := range content.Plain.Files {
		hasPolicies, isUsed := used[filepath.Clean(source.Name)]
		if isUsed && !hasPolicies {
			continue
		}
		for document, err := range source.Documents(nil) {
			entry := deployment.NewEntry(document, err)
			entry.Excluded = isUsed
			entry.Followed = content.Followed.Has("", document)
			plain.Entries = append(plain.Entries, entry)
			hasOwnObjects = hasOwnObjects || !isUsed
		}
	}
	return plain, hasOwnObjects
}

// compareBuilds compares each overlay and release with its own objects in place.
func (u *run) compareBuilds(ctx context.Context, content *pipeline.Content, summary *findings.Summary) error {
	outside := u.current
	for d := range content.Build(ctx, u.pair.Cluster()) {
		for i, entry := range d.Entries {
			d.Entries[i].Followed = content.Followed.Has(entry.Route.Cluster, entry.Document)
		}
		scope := newScope(d.Name, outside.live)
		scope.add(outside.documents...)
		deployed, err := u.enter(ctx, scope, nil, d)
		if err != nil {
			return fmt.Errorf("deploying %s: %w", d.Name, err)
		}
		u.compareDeployed(deployed, summary)
		u.warnAboutInputs()
		u.warnAboutUser()
	}
	return nil
}

// compareDeployed compares the objects of a deployment. The summary gets those that the comparison does not report as unknown.
func (u *run) compareDeployed(deployed []sides.Request, summary *findings.Summary) {
	for _, d := range deployed {
		v := assessment.Of(d.Delivery)
		if v.Decision != cluster.Undecided {
			summary.Add(v)
		}
		switch {
		case v.Entry.Failure != nil && v.Decision == cluster.Skipped:
		case v.Entry.Failure != nil:
			u.addUnknown(v.Place, v.Object(), v.Message, "")
		case v.Decision == cluster.Skipped:
			u.summary.Skipped++
		default:
			u.compareObject(v.Entry.Document, d)
		}
	}
	summary.EndDeployment(u.current.name, u.pair.Cluster().Server().Policies(), nil)
}

func (u *run) compareObject(document *manifests.Document, request sides.Request) {
	u.current.noteShadowed(document)
	existing := u.current.find(documentKeyOf(document))
	isPolicy := cluster.IsPolicyOrBinding(document.Object)
	isLoaded := existing != nil && existing.Place == document.Place
	if isPolicy && isLoaded {
		return // checkManifests has compared it
	}
	if !isPolicy && !isLoaded && !u.current.hasParamKind(document) {
		u.hasObjects = true
	}
	u.compareSent(request)
}
