package argocd

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// assumedCommit stands for the commit of the checkout, which may not exist yet. No prefix of it is a number in YAML.
const assumedCommit = "abcdef0123456789abcdef0123456789abcdef01"

// revisionOf returns the commit, digest or chart version of a source.
func revisionOf(files sourcetree.Source, lock pulled.Lock) string {
	pin, _ := lock.Find(files.Remote)
	withoutTag := pin.Resolved[strings.Index(pin.Resolved, "@")+1:]
	return cmp.Or(withoutTag, files.Remote.Version, assumedCommit)
}

// variables are the build environment.
type variables map[string]string

// variablesFor mirrors Argo CD's newEnv.
func (a *application) variablesFor(s *api.Source, revision string) variables {
	return variables{
		"$":                                 "$",
		"ARGOCD_APP_NAME":                   a.tracking.Instance,
		"ARGOCD_APP_NAMESPACE":              a.Destination.Namespace,
		"ARGOCD_APP_PROJECT_NAME":           a.Project,
		"ARGOCD_APP_REVISION":               revision,
		"ARGOCD_APP_REVISION_SHORT":         fmt.Sprintf("%.7s", revision),
		"ARGOCD_APP_REVISION_SHORT_8":       fmt.Sprintf("%.8s", revision),
		"ARGOCD_APP_SOURCE_REPO_URL":        s.RepoURL,
		"ARGOCD_APP_SOURCE_PATH":            s.Path,
		"ARGOCD_APP_SOURCE_TARGET_REVISION": s.TargetRevision,
	}
}

// expand removes the references to unknown variables, as Argo CD does.
func (v variables) expand(text string) string {
	return os.Expand(text, func(name string) string { return v[name] })
}
