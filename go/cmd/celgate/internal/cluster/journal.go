package cluster

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// Journal has the requests that have taken effect in a cluster, so that they can take effect in another.
type Journal struct {
	writes    []*write
	unmutated map[objectKey]*unstructured.Unstructured
}

type write struct {
	key       objectKey
	operation settings.Operation
	session   *apiserver.Session
	// stored and encrypted are set for a base.
	stored    []byte
	encrypted []unknownValue
}

// Record starts a journal, which ends with the current checkpoint. It lacks what happens in nested checkpoints.
func (c *Cluster) Record() *Journal {
	c.journal = &Journal{unmutated: c.unmutated}
	return c.journal
}

// record leaves out new CRDs. They take much memory, and can be borrowed.
func (c *Cluster) record(w *write) {
	if c.journal != nil && (w.key.resource != definitions.String() || w.operation != settings.Create) {
		c.journal.writes = append(c.journal.writes, w)
	}
}

// Replay stores the objects of a journal that has ended.
func (c *Cluster) Replay(j *Journal) error {
	defer c.server.Refresh()
	maps.Copy(c.unmutated, j.unmutated)
	for _, w := range j.writes {
		if err := c.replay(w); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) replay(w *write) error {
	c.takeOver(w.key)
	c.oldVersions[w.key] = &oldVersion{deployed: true}
	c.record(w)
	return c.server.Commit(w.session)
}
