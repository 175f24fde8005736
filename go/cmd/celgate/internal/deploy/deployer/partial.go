package deployer

import (
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

// AllowForDownloads treats the cluster as incomplete while a deployment lacks downloads. They may have the namespaces and
// the ServiceAccounts that its other objects need.
func (t *Target) AllowForDownloads(d *deployment.Deployment) (restore func()) {
	isMissing := func(entry deployment.Entry) bool { return entry.Failure != nil && len(entry.Failure.Downloads) > 0 }
	if !slices.ContainsFunc(d.Entries, isMissing) {
		return func() {}
	}
	return t.AllowForUnknown()
}

// AllowForUnknown treats the cluster as incomplete.
func (t *Target) AllowForUnknown() (restore func()) {
	server := t.Cluster.Server()
	before := server.Complete
	server.Complete = false
	return func() { server.Complete = before }
}
