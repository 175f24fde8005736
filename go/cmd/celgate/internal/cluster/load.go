package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/uuid"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/parallel"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Description says what a cluster has before anything is deployed. It can be sent to a worker.
type Description struct {
	settings.Cluster
	// These are existing objects. Later ones replace earlier ones, and all replace those of a real cluster. Old has the old
	// versions of objects that are updated.
	Snapshot, Policies, With, Old []*manifests.Document
	// Shared are CRDs and Namespaces that fill in for those that the others lack. A deployment that has one creates it.
	Shared []*manifests.Document
	// IsSnapshot is true if the cluster is complete only as far as admission is concerned.
	IsSnapshot bool
	// IsLive is true if the cluster of Connection is read, and LivePolicies if its policies are, too.
	IsLive, LivePolicies bool
	// Locate, which may be nil, returns the same path for a file and for its version in a base.
	Locate func(name string) string `json:"-"`
	// Connected, which may be nil, is used instead of a new connection.
	Connected *live.Cluster `json:"-"`
	// PoliciesOnly is true if only policies are evaluated, so that nothing else is read from a real cluster.
	PoliciesOnly bool
	// Stored is true if the policies and bindings of files already exist, even if the server would not accept them now.
	Stored bool
	// PolicyPaths are where the user expects policies, and Warnings are about reading the objects.
	PolicyPaths, Warnings []string
	// Loaded, which may be nil, gets a copy of each existing object.
	Loaded func(*manifests.Document) `json:"-"`
}

// DefaultNamespace returns the namespace for objects that specify none.
func (d *Description) DefaultNamespace() string {
	if d.Connected != nil {
		return cmp.Or(d.Namespace, d.Connected.Namespace)
	}
	return cmp.Or(d.Namespace, metav1.NamespaceDefault)
}

// New returns a running cluster. The caller must close it.
func New(ctx context.Context, d Description) (c *Cluster, err error) {
	if d.IsLive && d.Connected == nil {
		if d.Connected, err = live.Connect(d.Connection); err != nil {
			return nil, err
		}
	}
	server, err := apiserver.New()
	if err != nil {
		return nil, fmt.Errorf("creating the API server: %w", err)
	}
	server.Complete = d.Complete
	c = &Cluster{description: &d, server: server, live: d.Connected, state: state{
		oldVersions: map[objectKey]*oldVersion{}, declared: map[objectKey]declaration{}, encrypted: map[encryptedKey][]unknownValue{},
		exported: map[objectKey]bool{}, unmutated: map[objectKey]*unstructured.Unstructured{},
		expected: map[string]bool{}, borrowed: map[schema.GroupKind]*manifests.Document{}, warnings: slices.Clip(d.Warnings),
	}}
	if err := c.load(ctx); err != nil {
		c.Close()
		return nil, err
	}
	d.Snapshot = nil // the server has its own copies
	d.Shared = nil
	return c, nil
}

func (c *Cluster) load(ctx context.Context) error {
	d := c.description
	for _, document := range d.Snapshot {
		c.loaded(document)
		if err := c.add(document.Object.DeepCopy()); err != nil {
			return &manifests.Error{Place: document.Place, Err: err}
		}
	}
	if err := c.addLiveObjects(ctx); err != nil {
		return err
	}
	if err := c.addShared(); err != nil {
		return err
	}
	if err := c.addExisting(); err != nil {
		return err
	}
	if err := c.addLiveParams(ctx); err != nil {
		return err
	}
	if c.live == nil || !c.server.Complete {
		if err := c.server.AddDefaults(); err != nil {
			return fmt.Errorf("adding the objects of every cluster: %w", err)
		}
	}
	if err := c.server.Start(); err != nil {
		return fmt.Errorf("starting the API server: %w", err)
	}
	if d.Stored {
		return nil
	}
	return c.validatePolicies(ctx, slices.Concat(d.Policies, d.With))
}

// definitionsFirst orders CRDs before other objects, so that custom kinds are known when their objects are added.
func definitionsFirst(a, b *manifests.Document) int {
	rank := func(d *manifests.Document) int {
		if d.Object.GetKind() == "CustomResourceDefinition" {
			return 0
		}
		return 1
	}
	return rank(a) - rank(b)
}

// addExisting adds the existing objects from files. Later objects replace earlier ones of the same name.
func (c *Cluster) addExisting() error {
	d := c.description
	origins := map[*manifests.Document]oldVersion{}
	for _, document := range d.Policies {
		origins[document] = oldVersion{ofPolicies: true}
	}
	for _, document := range d.Old {
		origins[document] = oldVersion{isOld: true}
	}
	documents := slices.Concat(d.Policies, d.With, d.Old)
	slices.SortStableFunc(documents, definitionsFirst)
	var replaced []string
	for _, document := range documents {
		key, object, err := c.addDocument(document)
		if err != nil {
			return &manifests.Error{Place: document.Place, Err: hideSecrets(err, document.Object)}
		}
		if object == nil {
			continue
		}
		version := origins[document]
		version.object = object
		version.place = document.Place
		if earlier := c.oldVersions[key]; earlier != nil && earlier.object != nil && earlier.isOld == version.isOld && !reflect.DeepEqual(earlier.object, object) {
			replaced = append(replaced, fmt.Sprintf("%s %s (%s and %s)", object.GetKind(), key.name, earlier.place, version.place))
		}
		c.oldVersions[key] = &version
		if version.isStored() && secrets.IsSecret(object.Object) {
			c.exported[key] = true
		}
	}
	if len(replaced) > 0 {
		c.Warnf("objects are defined twice, and the later definition is used: %s", display.Names(replaced))
	}
	return nil
}

// addDocument adds an existing object and returns it. The object is nil if it is left out.
func (c *Cluster) addDocument(document *manifests.Document) (objectKey, *unstructured.Unstructured, error) {
	object, encrypted := c.asStored(document)
	if err := c.shareBundled(object.GroupVersionKind()); err != nil {
		return objectKey{}, nil, err
	}
	mapping, err := c.server.FindStored(object)
	switch {
	case meta.IsNoMatchError(err) && (c.skipCause(object) != "" || isEncrypted(document.Object) || isOfOtherEngine(document)):
		return objectKey{}, nil, nil // a policy that needs it is undecided
	case meta.IsNoMatchError(err):
		return objectKey{}, nil, errors.New(c.unknownKind(object))
	case err != nil:
		return objectKey{}, nil, err
	}
	if hidden := hiddenFromPlugins(object.GetKind(), encrypted); len(hidden) > 0 && IsPolicyOrBinding(object) {
		return objectKey{}, nil, fmt.Errorf("%s %s: SOPS has encrypted %s. Pass the decrypted file", object.GetKind(), object.GetName(), hidden[0].field())
	}
	c.setNamespace(mapping, object)
	added, err := c.addKnownPart(document, object.DeepCopy(), encrypted)
	if !added {
		return objectKey{}, nil, err
	}
	return keyOf(mapping, object), object, nil
}

func isOfOtherEngine(d *manifests.Document) bool {
	return policyset.IsForeignGroup(d.Object.GroupVersionKind().Group)
}

func hideSecrets(err error, object *unstructured.Unstructured) error {
	var values secrets.Values
	values.AddObject(object)
	return errors.New(values.Hide(err.Error()))
}

// asStored returns a copy of a document's object, and its encrypted values. With Description.Stored, a policy or binding
// looks as if it were read from a server. Its older versions have the same fields.
func (c *Cluster) asStored(document *manifests.Document) (object *unstructured.Unstructured, encrypted []unknownValue) {
	object, unknown := withPlaceholders(document)
	if c.description.Stored && IsPolicyOrBinding(object) && apiserver.HasType(object.GroupVersionKind()) {
		object.SetAPIVersion(admissionregistrationv1.SchemeGroupVersion.String())
		object.SetUID(uuid.NewUUID())
	}
	return object, slices.DeleteFunc(unknown, func(u unknownValue) bool { return len(u.variables) > 0 })
}

func (c *Cluster) loaded(d *manifests.Document) {
	if c.description.Loaded != nil {
		object, _ := withPlaceholders(d)
		c.description.Loaded(&manifests.Document{Place: d.Place, Rendered: d.Rendered, Object: object})
	}
}

// add adds an object from a file to the server, which takes ownership of it.
func (c *Cluster) add(object *unstructured.Unstructured) error {
	c.params.Observe(object)
	if err := c.server.Add(object); err != nil || object.GetKind() != "Namespace" {
		return err
	}
	return c.server.AddDefaultAccount(object.GetName())
}

// ParamKinds returns the kinds that the policies in force take as params.
func (c *Cluster) ParamKinds() (kinds []string) {
	for _, policy := range c.server.Policies().InForce() {
		if kind := policy.Spec.ParamKind; kind != nil && !slices.Contains(kinds, kind.Kind) {
			kinds = append(kinds, kind.Kind)
		}
	}
	return kinds
}

// documentsPerServer is the number of policies and bindings that justifies the startup cost of another server.
const documentsPerServer = 32

// validatePolicies fails if the server would not accept a policy or binding. Those that were read from a server are valid.
//
// Upstream's validation compiles each expression with cel-go, which dominates the load time. It reads no other objects,
// so empty servers can share the work.
func (c *Cluster) validatePolicies(ctx context.Context, documents []*manifests.Document) error {
	documents = slices.DeleteFunc(documents, func(d *manifests.Document) bool { return d.Object.GetUID() != "" || !IsPolicyOrBinding(d.Object) })
	width := max(min(runtime.GOMAXPROCS(0), len(documents)/documentsPerServer), 1)
	idle := make(chan *apiserver.Server, width)
	idle <- c.server
	for len(idle) < width {
		server, err := apiserver.New()
		if err != nil {
			return err
		}
		defer server.Close()
		if err := server.Start(); err != nil {
			return err
		}
		idle <- server
	}
	validate := func(_ context.Context, document *manifests.Document) error {
		server := <-idle
		defer func() { idle <- server }()
		object, _ := withPlaceholders(document)
		if err := TryCreate(server, object); err != nil {
			return &manifests.Error{Place: document.Place, Err: err}
		}
		return nil
	}
	return cmp.Or(slices.Collect(parallel.Map(ctx, slices.Values(documents), width, validate))...)
}

// TryCreate creates a cluster-scoped object, and returns the error if the server rejects it.
func TryCreate(server *apiserver.Server, object *unstructured.Unstructured) error {
	mapping, err := server.Find(object.GroupVersionKind())
	if err != nil {
		return err
	}
	object.SetNamespace("")
	session := server.Begin()
	defer session.End()
	session.Remove(mapping.Resource.GroupResource(), object.GetName())
	client, err := kubeclient.New(session.Transport(nil), mapping, kubeclient.Options{})
	if err == nil {
		_, err = client.Create(object)
	}
	return err
}
