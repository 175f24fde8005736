package pipeline

import (
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/comparison"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// Files often stay in a repository when Flux or Argo CD stop deploying them, and come before these start. Nobody applies
// such files with kubectl or Helm, so they neither create objects nor leave any behind.

// withoutLeftovers removes from the checked side what only the controllers of the base deploy.
func withoutLeftovers(side *comparison.Side, old *deployer.Workspace) {
	w := side.Workspace
	var names []string
	isLeftover := func(name string) bool {
		path := files.Canonical(name)
		if name == "" || !old.Managed[path] || w.Managed[path] || w.Repository.IsNamed(path) && path != w.Settings.Scope {
			return false
		}
		names = append(names, w.Settings.NameOf(path))
		return true
	}
	side.Plain.Files = slices.DeleteFunc(side.Plain.Files, func(file manifests.Source) bool {
		return !file.Named && old.Managed[files.Canonical(file.Name)] && isReadable(file) && isLeftover(file.Name)
	})
	build := side.Build
	side.Build = func() []*deployment.Deployment {
		rest := slices.DeleteFunc(build(), func(d *deployment.Deployment) bool {
			return !old.EntryPoints[files.Canonical(d.FoundAt)] && isLeftover(d.FoundAt) // a mistake may keep an entry point from being recognized
		})
		if len(names) > 0 {
			slices.Sort(names)
			w.Repository.Warn("these are not checked, as no build of Flux or Argo CD reaches them any more: " + display.Names(slices.Compact(names)))
		}
		return rest
	}
}

// isReadable is false for a file with a mistake, for which Argo CD may have skipped it.
func isReadable(file manifests.Source) bool {
	_, err := manifests.Collect([]manifests.Source{file})
	return err == nil
}

// wasNeverDeployed reports whether an orphan is from files that only the controllers of the checked version deploy.
func wasNeverDeployed(v *assessment.Verdict, old, current *deployer.Workspace) bool {
	if v.Effect == nil || v.Effect.Type != deployment.Orphaned {
		return false
	}
	path := files.Canonical(v.File)
	if len(v.Chain) > 0 {
		path = files.Canonical(v.Chain[0].File)
	}
	return current.Managed[path] && !old.Managed[path]
}

// isLoose reports whether the settings list entry points, and neither these nor the command line single out a plain file.
// Beside Flux or Argo CD, such files are mostly examples, or are applied once to set up a cluster.
func isLoose(s *settings.Settings, name string) bool {
	var entryPoints []string
	for _, c := range s.Clusters {
		entryPoints = append(entryPoints, c.EntryPoints...)
	}
	hasFile := func(path string) bool { return files.Within(files.Canonical(path), files.Canonical(name)) }
	isNamed := slices.ContainsFunc(s.Paths, func(path string) bool { return hasFile(path) && !files.Same(path, s.Scope) })
	return len(entryPoints) > 0 && !s.Strict && !s.Base.IsDirectory && !isNamed && !slices.ContainsFunc(entryPoints, hasFile)
}
