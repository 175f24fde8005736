// Package flux deploys what the Flux Kustomizations of a repository apply from that repository.
package flux

import (
	"bytes"
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
)

// Deployer makes a deployment of each cluster: of Kustomizations that deploy each other, or whose files share a directory.
type Deployer struct{}

var _ deployer.Deployer = Deployer{}

// Name is the deployer's name.
const Name = "flux"

// Name implements deployer.Deployer.
func (Deployer) Name() string { return Name }

// layout is what the files tell about Flux before anything is built.
type layout struct {
	*deployer.Workspace
	set *kustomize.Set
	// written are the Kustomizations for this repository, as they are written.
	written []*kustomization
	// foreign has the sources that are other repositories.
	foreign map[source]bool
	// overlays are the kustomize overlays that have Flux Kustomizations, and that Flux itself does not deploy.
	overlays []*kustomize.Kustomization
	// resources caches the results of resourcesOf, and searched those of mayHaveObjects.
	resources map[string][]string
	searched  map[string]bool
}

// Find implements deployer.Deployer.
func (Deployer) Find(w *deployer.Workspace) []deployment.Plan {
	if w.Existing {
		return nil
	}
	l := &layout{Workspace: w, set: w.Kustomizations(), resources: map[string][]string{}, searched: map[string]bool{}}
	l.choose(l.readObjects())
	l.claim()
	l.overlays = l.set.TakeOverlays(func(overlay *kustomize.Kustomization) bool {
		return l.set.AnyResource(overlay, l.mayHaveObjects)
	})
	if len(l.written)+len(l.overlays) == 0 {
		return nil
	}
	return []deployment.Plan{l.buildClusters}
}

// mayHaveObjects reports whether a file may have a Kustomization or a GitRepository. It avoids parsing most files.
func (l *layout) mayHaveObjects(path string) bool {
	found, known := l.searched[path]
	if !known {
		text, _ := manifests.ReadText(l.Settings.Files, path) // the file reports the error when it is checked
		found = bytes.Contains(text, []byte(kustomize.FluxGroup+"/v")) || bytes.Contains(text, []byte("GitRepository"))
		l.searched[path] = found
	}
	return found
}

// readObjects returns Flux's Kustomizations and GitRepositories. Their files report their own errors when they are checked.
func (l *layout) readObjects() (documents []*manifests.Document) {
	for _, file := range l.set.Files {
		if !l.mayHaveObjects(file.Path) {
			continue
		}
		for document, err := range l.Repository.Source(file).Documents([]string{"Kustomization", "GitRepository"}) {
			if err == nil {
				documents = append(documents, document)
			}
		}
	}
	return documents
}

// claim takes the directories that Flux builds.
func (l *layout) claim() {
	generated := map[string]bool{}
	for _, k := range l.written {
		l.set.Reserve(k.path)
		for _, component := range k.Components {
			l.set.Reserve(files.Canonical(filepath.Join(k.path, component)))
		}
		for _, path := range l.resourcesOf(k.path) {
			l.set.Reserve(path)
			generated[path] = true
		}
	}
	plain := map[string]bool{}
	for _, file := range l.Repository.Unclaimed() {
		if generated[file.Path] {
			l.Repository.Claim(file, repository.NotBuilt)
		} else if !l.set.Encloses(file.Path) {
			plain[file.Name] = true
		}
	}
	for _, k := range l.written {
		k.isPlain = plain[k.File]
		l.Followed[k.Place] = true
	}
}

// resourcesOf returns what Flux lists for a directory without a kustomization: its manifests, and the outermost
// kustomizations below it. It returns nil if the directory has one.
func (l *layout) resourcesOf(dir string) []string {
	if l.set.At(dir) != nil || l.resources[dir] != nil {
		return l.resources[dir]
	}
	paths := []string{}
	for _, k := range l.set.All {
		if l.isOutermost(dir, k.Path) && !k.IsComponent {
			paths = append(paths, k.Path)
		}
	}
	for _, file := range l.set.Files {
		source := manifests.Source{Files: l.Settings.Files, Name: file.Name}
		if l.isOutermost(dir, file.Path) && filepath.Ext(file.Path) != ".json" && source.HasObjects() {
			paths = append(paths, file.Path)
		}
	}
	slices.Sort(paths)
	l.resources[dir] = paths
	return paths
}

// isOutermost reports whether a path is below dir, with no kustomization in between.
func (l *layout) isOutermost(dir, path string) bool {
	if !files.Within(dir, path) {
		return false
	}
	for above := range files.Ancestors(path) {
		if files.Within(dir, above) && l.set.At(above) != nil {
			return false
		}
	}
	return true
}

// Deploy implements deployer.Deployer.
func (Deployer) Deploy(ctx context.Context, d *deployment.Deployment, target *deployer.Target) error {
	restore := target.AllowForDownloads(d)
	defer restore()
	byKubectl := target.Request
	byKubectl.Store = target.Deploys()
	byFlux := byKubectl
	if byFlux.AsDeployed {
		byFlux.ServerSide = true
		byFlux.ForceConflicts = true
		byFlux.FieldManager = cmp.Or(byFlux.FieldManager, "kustomize-controller")
	}
	byKubectl.InFileOrder = true
	requestFor := func(entry deployment.Entry) cluster.Request {
		if entry.Part == overlayPart {
			return deployer.ForHook(entry, byKubectl)
		}
		return deployer.ForHook(entry, byFlux)
	}
	if err := target.Cluster.DeclareEach(ctx, d, requestFor); err != nil {
		return err
	}
	for rest := d.Entries; len(rest) > 0; {
		end := slices.IndexFunc(rest, func(entry deployment.Entry) bool { return entry.Part != rest[0].Part })
		if end < 0 {
			end = len(rest)
		}
		if err := deployPart(ctx, rest[:end], target, requestFor); err != nil {
			return err
		}
		rest = rest[end:]
	}
	return nil
}

// deployPart sends the objects of one Kustomization, and removes them again. Kustomizations in one directory may be for
// different clusters, so none may update the objects of another.
func deployPart(ctx context.Context, entries []deployment.Entry, target *deployer.Target, requestFor func(deployment.Entry) cluster.Request) error {
	rollback := target.Cluster.Checkpoint()
	defer rollback()
	for _, entry := range entries {
		v, err := target.Cluster.SendEntry(ctx, entry, requestFor(entry))
		if err != nil {
			return err
		}
		if entry.Part != overlayPart && v.Namespace != "" && entry.Document.Object.GetNamespace() == "" {
			v.Assumptions = append(v.Assumptions, apiserver.Assumption{
				Fact: "these objects get a namespace", Subject: v.Kind + " " + v.Name, Advice: "Flux rejects an object without one, so set targetNamespace",
			})
		}
		if err := target.Report(v); err != nil {
			return err
		}
	}
	return nil
}
