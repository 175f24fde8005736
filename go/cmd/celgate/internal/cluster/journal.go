package cluster

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// Journal has the requests that have taken effect in a cluster, so that they can take effect in another.
type Journal struct {
	writes    []write
	unmutated map[objectKey]*unstructured.Unstructured
}

type write struct {
	key     objectKey
	session *apiserver.Session
}

// Record starts a journal, which ends with the current checkpoint.
func (c *Cluster) Record() *Journal {
	c.journal = &Journal{unmutated: c.unmutated}
	return c.journal
}

// record leaves out new CRDs. They take much memory, and can be borrowed.
func (c *Cluster) record(key objectKey, v *Verdict) {
	if c.journal != nil && (key.resource != definitions.String() || v.Operation != settings.Create) {
		c.journal.writes = append(c.journal.writes, write{key, v.session})
	}
}

// Replay stores the objects of a journal that has ended.
func (c *Cluster) Replay(j *Journal) error {
	defer c.server.Refresh()
	maps.Copy(c.unmutated, j.unmutated)
	for _, w := range j.writes {
		if err := w.session.CommitTo(c.server); err != nil {
			return err
		}
		c.takeOver(w.key)
		c.oldVersions[w.key] = &oldVersion{deployed: true}
	}
	return nil
}
