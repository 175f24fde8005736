package argocd

import (
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// Locate returns the files that a source refers to: the checkout, or a download.
func Locate(env *gitops.Environment, s *api.Source) sourcetree.Source {
	reference := pulled.Reference{Kind: pulled.Git, URL: s.RepoURL}
	switch {
	case isOCI(s):
		reference.Kind = pulled.OCI
	case s.Chart != "" && strings.Contains(s.RepoURL, "://"):
		return sourcetree.Source{Remote: pulled.ChartReference(s.RepoURL, s.Chart, s.TargetRevision)}
	case s.Chart != "":
		return sourcetree.Source{Remote: pulled.ChartReference("oci://"+s.RepoURL, s.Chart, s.TargetRevision)}
	case env.IsCheckout(s.RepoURL, s.TargetRevision, s.Path):
		return env.Checkout()
	}
	if isRange(s.TargetRevision) {
		reference.Range = s.TargetRevision
	} else if s.TargetRevision != "HEAD" {
		reference.Version = s.TargetRevision
	}
	return sourcetree.Source{Remote: reference}
}

// isRange mirrors Argo CD's IsConstraint.
func isRange(revision string) bool {
	_, notVersion := semver.NewVersion(revision)
	_, notRange := semver.NewConstraint(revision)
	return notVersion != nil && notRange == nil
}

func isOCI(s *api.Source) bool { return strings.HasPrefix(s.RepoURL, "oci://") }

// isOnlyRef reports whether a source only lends files to the others.
func isOnlyRef(s *api.Source) bool { return s.Ref != "" && s.Path+s.Chart == "" && !isOCI(s) }

// NotDownloaded says what `celgate pull` has to get.
func NotDownloaded(missing []pulled.Request) *deployment.Failure {
	var names []string
	for _, request := range missing {
		names = append(names, request.String())
	}
	return &deployment.Failure{Cause: cause.NeedsDownload, Text: "not downloaded: " + strings.Join(names, "; "), Needs: "`celgate pull`", Downloads: missing}
}
