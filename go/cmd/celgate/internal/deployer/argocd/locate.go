package argocd

import (
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/remote"
	"github.com/celgate/celgate/go/cmd/celgate/internal/source"
)

// Locate returns the files that a source refers to: the checkout, or a download.
func Locate(env *gitops.Environment, s *api.Source) source.Source {
	reference := remote.Reference{Kind: remote.Git, URL: s.RepoURL}
	switch {
	case isOCI(s):
		reference.Kind = remote.OCI
	case s.Chart != "" && strings.Contains(s.RepoURL, "://"):
		return source.Source{Remote: remote.ChartReference(s.RepoURL, s.Chart, s.TargetRevision)}
	case s.Chart != "":
		return source.Source{Remote: remote.ChartReference("oci://"+s.RepoURL, s.Chart, s.TargetRevision)}
	case env.IsCheckout(s.RepoURL, s.TargetRevision, s.Path):
		return env.Checkout()
	}
	if isRange(s.TargetRevision) {
		reference.Range = s.TargetRevision
	} else if s.TargetRevision != "HEAD" {
		reference.Version = s.TargetRevision
	}
	return source.Source{Remote: reference}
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
func NotDownloaded(missing []remote.Request) *deployment.Failure {
	var names []string
	for _, request := range missing {
		names = append(names, request.String())
	}
	return &deployment.Failure{Cause: cause.NeedsDownload, Text: "not downloaded: " + strings.Join(names, "; "), Needs: "`celgate pull`", Downloads: missing}
}
