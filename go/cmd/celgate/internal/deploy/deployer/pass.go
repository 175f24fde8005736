package deployer

import (
	"cmp"
	"context"
	"net/http"
	"regexp"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
)

// Pass says which parts of a deployment are sent, and over what, when two versions are compared. See package comparison.
type Pass struct {
	// Selected has the IDs of the parts to send. Changed has those whose findings are compared field by field.
	Selected, Changed sets.Set[string]
	// Records is true if the parts are added to Journals. Otherwise they are deployed over these, if there are any.
	Records  bool
	Journals map[string]*cluster.Journal
	// Old has the old versions of objects in plain files, of which several may have one name.
	Old map[Position]*cluster.Response
	// Gone are the objects of the base that this version lacks.
	Gone []*Delivery
	// Abandoned has the parts that move to another unit, and that the old unit deletes unless the new one takes them over.
	Abandoned sets.Set[string]
	// Requested collects a cluster.ObjectID for each object that Helm asks for. A list has no name.
	Requested sync.Map

	inherited sync.Map
}

// Position identifies an object of a version.
type Position struct {
	part, namespace string
	place           manifests.Place
}

// PositionOf returns the position of an object in a part. The items of a List may share their place.
func PositionOf(part string, d *manifests.Document) Position {
	return Position{part, d.Object.GetNamespace(), d.Place}
}

// Sends reports whether a part is selected. The pass may be nil.
func (p *Pass) Sends(id string) bool { return p == nil || p.Selected.Has(id) }

// IsUpdate reports whether the parts are deployed over a base. The pass may be nil.
func (p *Pass) IsUpdate() bool { return p != nil && !p.Records && p.Journals != nil }

// Needs reports whether DeployPart does anything for a part. The pass may be nil.
func (p *Pass) Needs(id string) bool { return p.Sends(id) || p.Journals[id] != nil }

var fixedAddress = regexp.MustCompile(`odePort":\d+|"clusterIPs?":\[?"[^N"][^"]*`)

// FixedAddresses returns the ports and addresses in the JSON of a Service that no other Service can have.
func FixedAddresses(service string) []string { return fixedAddress.FindAllString(service, -1) }

// PartOf returns the ID of the part for an applied object. It has no namespace unless the kind is known to have one.
func (t *Target) PartOf(kind schema.GroupVersionKind, namespace, name string) string {
	if t.Pass == nil {
		return ""
	}
	if apiserver.IsBuiltIn(kind.Group) {
		if mapping, err := t.Cluster.Server().Find(kind); err == nil && mapping.Scope.Name() == meta.RESTScopeNameNamespace {
			name = cmp.Or(namespace, t.Cluster.Namespace()) + "/" + name
		}
	}
	return t.PartPrefix + kind.GroupKind().String() + " " + name
}

// Inherit puts the base's version of some parts into the cluster, unless that was done before.
func (t *Target) Inherit(ids ...string) error {
	if !t.Pass.IsUpdate() {
		return nil
	}
	var journals []*cluster.Journal
	for _, id := range ids {
		if _, isDone := t.Pass.inherited.LoadOrStore(id, true); !isDone && t.Pass.Journals[id] != nil {
			journals = append(journals, t.Pass.Journals[id])
		}
	}
	if len(journals) == 0 {
		return nil
	}
	return t.Cluster.Inherit(journals...)
}

// DeployPart calls deploy if a part is selected. Deployers send everything through it.
func (t *Target) DeployPart(id string, deploy func(*Target) error) error {
	if t.Pass == nil {
		return deploy(t)
	}
	if !t.Pass.Sends(id) {
		return nil
	}
	if t.Pass.Records {
		defer t.Cluster.RecordBase(t.Pass.Journals[id])()
	}
	if t.Pass.Changed.Has(id) {
		defer t.Cluster.DiagnoseAll()()
	}
	own := *t
	own.part = id
	return deploy(&own)
}

// NoteRequest adds the object or list of a URI to Pass.Requested.
func (t *Target) NoteRequest(uri string) {
	if t.Pass == nil {
		return
	}
	info, err := apiserver.ParseRequest(http.MethodGet, uri)
	if err != nil || !info.IsResourceRequest {
		return
	}
	if info.Resource == "namespaces" {
		info.Namespace = ""
	}
	if kind, err := t.Cluster.Server().KindFor(schema.GroupVersionResource{Group: info.APIGroup, Version: info.APIVersion, Resource: info.Resource}); err == nil {
		t.Pass.Requested.Store(cluster.ObjectID{GroupKind: kind.GroupKind(), Namespace: info.Namespace, Name: info.Name}, true)
	}
}

// IsAbandoned reports whether the part that is being deployed is in Pass.Abandoned.
func (t *Target) IsAbandoned() bool { return t.Pass != nil && t.Pass.Abandoned.Has(t.part) }

// Deletion adapts a request to the deletion of an object that exists.
func Deletion(request cluster.Request) cluster.Request {
	request.Operation = settings.Delete
	request.Options = kubeclient.Options{}
	request.Exists = true
	return request
}

// Delete sends and reports the deletion of an object of the base.
func (t *Target) Delete(ctx context.Context, old *Delivery, request cluster.Request, removal Removal) error {
	request = Deletion(request)
	request.Inherited = old.Secrets
	t.Borrow(old.GroupVersionKind(), old.File)
	if restore := t.Cluster.InheritObject(old.Response); !request.Store {
		defer restore()
	}
	v, err := t.Cluster.SendEntry(ctx, old.Entry, request)
	if err != nil {
		return err
	}
	return t.DeliverRemoval(v, old, removal)
}

// Orphan reports that objects of the base stay in the cluster.
func (t *Target) Orphan(gone []*Delivery, reason func(*Delivery) string) error {
	for _, old := range gone {
		removal := Removal{deployment.Orphaned, reason(old)}
		if err := t.DeliverRemoval(cluster.Unchanged(old.Entry.Document), old, removal); err != nil {
			return err
		}
	}
	return nil
}
