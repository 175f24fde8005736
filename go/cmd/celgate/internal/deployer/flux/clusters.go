package flux

import (
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/parallel"
)

// overlayPart is the Entry.Part of an overlay that kubectl applies to get Flux started.
const overlayPart = 0

// maxBuilds limits the Kustomizations of a cluster. One with a namePrefix may deploy ever new copies of itself.
const maxBuilds = 2000

// buildClusters is the deployment.Plan for all clusters. Which directories are left for a cluster depends on the earlier ones.
func (l *layout) buildClusters(ctx context.Context, _ deployment.Server) (clusters []*deployment.Deployment) {
	built := map[string]bool{}
	buildOverlay := func(ctx context.Context, overlay *kustomize.Kustomization) *clusterBuilder {
		b := l.newBuilder(filepath.Dir(overlay.File.Name), built)
		b.Entries = l.set.Build(ctx, overlay.Path, nil).Entries(l.Settings.Variables)
		return b
	}
	for b := range parallel.Map(ctx, slices.Values(l.overlays), runtime.GOMAXPROCS(0), buildOverlay) {
		b.addAll(ctx, b.newKustomizations())
		clusters = append(clusters, b.Deployment)
	}
	for _, group := range l.entryPoints() {
		b := l.newBuilder(filepath.Dir(group[0].File), built)
		for _, k := range group {
			// One that no plain file has serves only to build a directory that would be left out.
			if (k.isPlain || !built[k.path]) && b.isNew(k) {
				b.addAll(ctx, []*kustomization{k})
			}
		}
		if len(b.Entries) > 0 {
			clusters = append(clusters, b.Deployment)
		}
	}
	return clusters
}

// entryPoints groups the Kustomizations by the directories of their files. Those that no other one deploys come first, then
// those that deploy themselves, as after `flux bootstrap`.
func (l *layout) entryPoints() (groups [][]*kustomization) {
	var plain, bootstrapped, others []*kustomization
	for _, k := range l.written {
		switch {
		case k.isPlain:
			plain = append(plain, k)
		case files.Within(k.path, files.Canonical(k.File)):
			bootstrapped = append(bootstrapped, k)
		default:
			others = append(others, k)
		}
	}
	byDir := map[string]int{}
	for _, k := range slices.Concat(plain, bootstrapped, others) {
		dir := filepath.Dir(k.File)
		if _, known := byDir[dir]; !known {
			byDir[dir] = len(groups)
			groups = append(groups, nil)
		}
		groups[byDir[dir]] = append(groups[byDir[dir]], k)
	}
	return groups
}

// clusterBuilder collects the objects of a cluster.
type clusterBuilder struct {
	*layout
	*deployment.Deployment
	// built has the directories that were built for any cluster, and seen the Kustomizations of this one.
	built map[string]bool
	seen  map[key]bool
	// scanned is the number of entries that newKustomizations has looked at, and parts the number of builds.
	scanned, parts int
}

func (l *layout) newBuilder(dir string, built map[string]bool) *clusterBuilder {
	return &clusterBuilder{layout: l, Deployment: &deployment.Deployment{Name: dir, Deployer: Name}, built: built, seen: map[key]bool{}}
}

// isNew also recognizes a Kustomization after a parent's kustomization has given it a namespace.
func (b *clusterBuilder) isNew(k *kustomization) bool {
	asWritten := k.key()
	asWritten.namespace = ""
	return !b.seen[k.key()] && !b.seen[asWritten]
}

// newKustomizations returns the Kustomizations for this repository among the entries that were added since the last call.
func (b *clusterBuilder) newKustomizations() (found []*kustomization) {
	for ; b.scanned < len(b.Entries); b.scanned++ {
		entry := &b.Entries[b.scanned]
		if k := b.parse(entry.Document); b.isForRepository(k) {
			entry.Followed = true
			found = append(found, k)
		}
	}
	return found
}

// addAll adds what Kustomizations deploy, then what the Kustomizations among those objects deploy, and so on.
func (b *clusterBuilder) addAll(ctx context.Context, level []*kustomization) {
	type build struct {
		*kustomization
		changes *kustomize.Changes
		output  *kustomize.Output
	}
	run := func(ctx context.Context, next build) build {
		next.output = b.set.Build(ctx, next.path, next.changes)
		return next
	}
	for ; len(level) > 0; level = b.newKustomizations() {
		var builds []build
		for _, k := range level {
			if b.isNew(k) {
				b.seen[k.key()] = true
				b.built[k.path] = true
				builds = append(builds, build{kustomization: k, changes: k.changes(b.resourcesOf(k.path))})
			}
		}
		if len(b.seen) > maxBuilds {
			text := fmt.Sprintf("more than %d Flux Kustomizations deploy each other, which is the limit", maxBuilds)
			failure := &deployment.Failure{Place: level[0].Place, What: "kustomization", Cause: cause.BuildFailed, Text: text}
			b.Entries = append(b.Entries, deployment.Entry{Failure: failure})
			return
		}
		for done := range parallel.Map(ctx, slices.Values(builds), runtime.GOMAXPROCS(0), run) {
			b.add(done.kustomization, done.output)
		}
	}
}

func (b *clusterBuilder) add(k *kustomization, output *kustomize.Output) {
	b.parts++
	for _, entry := range output.Entries(k.variables(b.Settings.Variables, b.Entries)) {
		entry.Part = b.parts
		if entry.Document != nil {
			k.addOwnership(entry.Document)
		}
		b.Entries = append(b.Entries, entry)
	}
}
