// Package cluster is the cluster that deployers send objects to: an in-process API server with the existing objects. It
// answers each object with a Response. It reads no file and prints nothing.
package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Cluster has objects and decides requests. It is not safe for concurrent use, but can be cloned.
type Cluster struct {
	description *Description
	server      *apiserver.Server
	// live is the real cluster that is read, or nil.
	live *live.Cluster
	state
}

// state is what a checkpoint restores, beside the server's objects.
type state struct {
	// oldVersions has the old versions of objects that come from files or differ from what the server has.
	oldVersions map[objectKey]*oldVersion
	declared    map[objectKey]declaration
	// expected is as in apiserver.Session. borrowed has the CRDs of other deployments.
	expected map[string]bool
	borrowed map[schema.GroupKind]*manifests.Document
	// exported has the Secrets in files that come from a real cluster. It does not change after loading.
	exported map[objectKey]bool
	// unmutated has the manifests of the stored objects into which a policy may have copied the value of a Secret.
	unmutated map[objectKey]*unstructured.Unstructured
	// encrypted has the fields that SOPS has encrypted in existing objects.
	encrypted map[encryptedKey][]unknownValue
	// shared are the plain files, or nil.
	shared *deployment.Deployment
	params live.Params
	// journal and base are nil unless Record and RecordBase were called.
	journal, base *Journal
	// diagnosesAll is set by DiagnoseAll.
	diagnosesAll bool
	// hasServices is true once the real cluster's Services are loaded.
	hasServices bool
	warnings    []string
}

func (s state) clone() state {
	s.oldVersions = maps.Clone(s.oldVersions)
	s.declared = maps.Clone(s.declared)
	s.expected = maps.Clone(s.expected)
	s.borrowed = maps.Clone(s.borrowed)
	s.unmutated = maps.Clone(s.unmutated)
	s.encrypted = maps.Clone(s.encrypted)
	s.journal = nil
	s.base = nil
	s.params = s.params.Clone()
	s.warnings = slices.Clip(s.warnings)
	return s
}

// Checkpoint returns a function that takes the cluster back to its current state. Checkpoints nest.
func (c *Cluster) Checkpoint() (rollback func()) {
	restoreObjects := c.server.Checkpoint()
	before := c.state
	c.state = before.clone()
	return func() {
		restoreObjects()
		c.server.Refresh()
		c.state = before
	}
}

// Clone returns an independent cluster with the same objects. The caller must close it. If a real cluster is read, both
// share its connection and cannot be used at the same time.
func (c *Cluster) Clone() (*Cluster, error) {
	server, err := c.server.Clone()
	if err != nil {
		return nil, fmt.Errorf("copying the cluster: %w", err)
	}
	return &Cluster{description: c.description, server: server, live: c.live, state: c.state.clone()}, nil
}

// Close frees the server.
func (c *Cluster) Close() { c.server.Close() }

// Live returns the real cluster that is read, or nil.
func (c *Cluster) Live() *live.Cluster { return c.live }

// Namespace returns the namespace for objects that specify none.
func (c *Cluster) Namespace() string { return c.description.DefaultNamespace() }

// Server returns the server that decides.
func (c *Cluster) Server() *apiserver.Server { return c.server }

// Has reports whether an object with the same kind and name is in effect.
func (c *Cluster) Has(object *unstructured.Unstructured) bool {
	mapping, err := c.server.Find(object.GroupVersionKind())
	return err == nil && c.server.Has(mapping.Resource.GroupResource(), keyOf(mapping, object).name)
}

// objectKey is an object's resource and "namespace/name" or "name".
type objectKey struct{ resource, name string }

// String leaves out the group.
func (k objectKey) String() string {
	return schema.ParseGroupResource(k.resource).Resource + " " + k.name
}

func keyOf(mapping *meta.RESTMapping, object *unstructured.Unstructured) objectKey {
	return objectKey{mapping.Resource.GroupResource().String(), cache.MetaObjectToName(object).String()}
}

// locate returns the REST mapping of an object, and defaults its namespace.
func (c *Cluster) locate(object *unstructured.Unstructured) (*meta.RESTMapping, error) {
	mapping, err := c.server.Find(object.GroupVersionKind())
	if err == nil {
		c.setNamespace(mapping, object)
	}
	return mapping, err
}

func (c *Cluster) setNamespace(mapping *meta.RESTMapping, object *unstructured.Unstructured) {
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		object.SetNamespace("")
	} else if object.GetNamespace() == "" {
		object.SetNamespace(c.Namespace())
	}
}

// Warnf adds a warning for the summary.
func (c *Cluster) Warnf(format string, args ...any) { c.Warn(fmt.Sprintf(format, args...)) }

// Warn adds warnings for the summary.
func (c *Cluster) Warn(warnings ...string) { c.warnings = lists.AppendNew(c.warnings, warnings...) }

// Warnings returns why the cluster has less than the user may expect. Those about bindings are in package policyset.
func (c *Cluster) Warnings() []string {
	warnings := slices.Clone(c.warnings)
	var problems []string
	if c.live != nil {
		problems = c.live.Problems()
	}
	paths := c.description.PolicyPaths
	if len(paths) > 0 && len(c.server.Policies().Policies) == 0 && len(problems) == 0 && !slices.ContainsFunc(c.description.Policies, isOfOtherEngine) {
		warnings = append(warnings, "there is no policy in "+strings.Join(paths, ", "))
	}
	if !c.description.PoliciesOnly {
		for _, problem := range problems {
			warnings = append(warnings, fmt.Sprintf("cluster %s could not be read completely: %s", c.live.Name, problem))
		}
	}
	return warnings
}
