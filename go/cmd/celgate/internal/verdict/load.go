package verdict

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/snapshot"
)

// Checker decides requests. It is not safe for concurrent use.
type Checker struct {
	cluster *Cluster
	server  *apiserver.Server
	// files are the plain files whose objects are checked.
	files []manifests.Source
	// namespace is the default namespace.
	namespace string
	// oldVersions holds the old versions of objects that come from files or differ from what the server has.
	oldVersions map[objectKey]*oldVersion
	declared    map[objectKey]*declaration
	// skipped are the files that flags name and that are not read.
	skipped  []repository.SkippedFile
	warnings []string
	// idle are the policies for kinds that are skipped for the lack of a CRD.
	idle []string
	// targets has what the targets so far have added to the policies.
	targets targetPolicies

	// live is the cluster that paths name, or nil.
	live   *live.Cluster
	params live.Params
	// hasServices is true once the cluster's Services are loaded.
	hasServices bool
}

// objectKey is an object's resource and "namespace/name" or "name".
type objectKey struct{ resource, name string }

func keyOf(mapping *meta.RESTMapping, object *unstructured.Unstructured) objectKey {
	return objectKey{mapping.Resource.GroupResource().String(), cache.MetaObjectToName(object).String()}
}

// New returns a checker for the objects of sources. The caller must close it.
func New(ctx context.Context, cluster *Cluster, sources []manifests.Source) (*Checker, error) {
	return newChecker(ctx, cluster, sources, false)
}

// NewFor returns a checker for a repository. The caller must close it.
func NewFor(ctx context.Context, cluster *Cluster, r *repository.Repository) (*Checker, error) {
	return newChecker(ctx, cluster, r.Files, r.HasTargets())
}

func newChecker(ctx context.Context, cluster *Cluster, sources []manifests.Source, hasTargets bool) (*Checker, error) {
	c := &Checker{
		cluster: cluster, files: sources, namespace: cmp.Or(cluster.Namespace, "default"),
		oldVersions: map[objectKey]*oldVersion{}, declared: map[objectKey]*declaration{},
	}
	if cluster.IsLive() {
		if err := c.connect(ctx); err != nil {
			return nil, err
		}
	}
	saved, err := c.readSnapshot()
	if err != nil {
		return nil, err
	}
	if c.server, err = apiserver.New(); err != nil {
		return nil, err
	}
	c.server.Complete, c.server.Grows = cluster.Complete || saved != nil && saved.Complete, hasTargets
	if err := c.load(ctx, saved); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// Close frees the checker's server.
func (c *Checker) Close() { c.server.Close() }

// Live returns the cluster that is read, or nil.
func (c *Checker) Live() *live.Cluster { return c.live }

// Server returns the server that decides.
func (c *Checker) Server() *apiserver.Server { return c.server }

func (c *Checker) load(ctx context.Context, saved *snapshot.Snapshot) error {
	if err := c.addSnapshot(saved); err != nil {
		return err
	}
	if c.live != nil {
		if err := c.addCluster(ctx, slices.Contains(c.cluster.Policies, live.Path)); err != nil {
			return err
		}
	}
	policies, err := c.read(ctx, c.cluster.Policies)
	if err != nil {
		return err
	}
	with, err := c.read(ctx, c.cluster.With)
	if err != nil {
		return err
	}
	old, err := c.read(ctx, c.cluster.Old)
	if err != nil {
		return err
	}
	if err := c.addExisting(policies, with, old); err != nil {
		return err
	}
	if c.live == nil {
		if err := c.server.AddDefaults(); err != nil {
			return err
		}
	}
	c.declareAll(ctx, inSources(c.files))
	if c.live != nil {
		if err := c.addParams(ctx); err != nil {
			return err
		}
	}
	if c.live != nil && !c.server.Complete {
		if err := c.server.AddDefaults(); err != nil {
			return err
		}
	}
	if err := c.server.Start(); err != nil || c.cluster.Stored {
		return err
	}
	return c.validatePolicies(slices.Concat(policies, with))
}

// read returns the objects of the paths that are files or directories.
func (c *Checker) read(ctx context.Context, paths []string) (documents []*manifests.Document, err error) {
	for _, path := range paths {
		if path == live.Path {
			continue
		}
		found, err := c.readPath(ctx, path)
		if err != nil {
			return nil, err
		}
		if documents = append(documents, found...); len(found) == 0 {
			c.warnings = append(c.warnings, display.Printable(path)+" has no Kubernetes objects")
		}
	}
	return documents, nil
}

func (c *Checker) readPath(ctx context.Context, path string) (documents []*manifests.Document, err error) {
	options := c.cluster.Repository
	options.Existing, options.Exclude = true, nil
	r, err := repository.Open(ctx, []string{path}, c.cluster.Stdin, c.cluster.Texts, options)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	if documents, err = manifests.Collect(r.Files); err != nil {
		return nil, err
	}
	for target := range r.Targets(c.Describe()) {
		for document, err := range target.All {
			if err != nil {
				return nil, err
			}
			documents = append(documents, document)
		}
	}
	c.skipped, c.warnings = append(c.skipped, r.Skipped()...), append(c.warnings, r.Warnings()...)
	return documents, nil
}

// Describe returns what charts may ask about the server.
func (c *Checker) Describe() repository.Server {
	return repository.Server{Version: kubeversion.Current().String(), Namespace: c.namespace, Kinds: c.server.Served}
}

// definitionsFirst sorts CRDs first, so that custom kinds are known before their objects are added.
func definitionsFirst(documents []*manifests.Document) []*manifests.Document {
	rank := func(d *manifests.Document) int {
		return map[bool]int{true: 0, false: 1}[d.Object.GetKind() == "CustomResourceDefinition"]
	}
	return slices.SortedStableFunc(slices.Values(documents), func(a, b *manifests.Document) int { return rank(a) - rank(b) })
}

// addExisting adds the existing objects from files. Later objects replace earlier ones of the same name.
func (c *Checker) addExisting(policies, with, old []*manifests.Document) error {
	origins := map[*manifests.Document]oldVersion{}
	for _, document := range policies {
		origins[document] = oldVersion{ofPolicies: true}
	}
	for _, document := range old {
		origins[document] = oldVersion{isOld: true}
	}
	var replaced []string
	for _, document := range definitionsFirst(slices.Concat(policies, with, old)) {
		object := c.asStored(document.Object)
		mapping, err := c.server.FindStored(object)
		if meta.IsNoMatchError(err) && c.Skips(object) || isEncrypted(object) {
			continue // a policy that needs it is undecided
		} else if meta.IsNoMatchError(err) {
			err = errors.New(c.unknownKind(object))
		}
		if err != nil {
			return &manifests.Error{Place: document.Place, Err: err}
		}
		c.setNamespace(mapping, object)
		if err := c.add(object.DeepCopy()); err != nil {
			return &manifests.Error{Place: document.Place, Err: fmt.Errorf("%s %s: %w", object.GetKind(), object.GetName(), err)}
		}
		c.loaded(document.Place, document.Object)
		key, state := keyOf(mapping, object), origins[document]
		state.object, state.place = object, document.Place
		if earlier := c.oldVersions[key]; earlier != nil && earlier.isOld == state.isOld && !reflect.DeepEqual(earlier.object, object) {
			replaced = append(replaced, fmt.Sprintf("%s %s (%s and %s)", object.GetKind(), key.name, earlier.place, state.place))
		}
		c.oldVersions[key] = &state
	}
	if len(replaced) > 0 {
		c.warnings = append(c.warnings, "objects are defined twice, and the later definition is used: "+display.Names(replaced))
	}
	return nil
}

// asStored returns a copy of an object. With Cluster.Stored, a policy or binding looks as if it were read from a server.
// Its older versions have the same fields.
func (c *Checker) asStored(object *unstructured.Unstructured) *unstructured.Unstructured {
	object = object.DeepCopy()
	if c.cluster.Stored && IsPolicyOrBinding(object) && apiserver.HasType(object.GroupVersionKind()) {
		object.SetAPIVersion(admissionregistrationv1.SchemeGroupVersion.String())
		object.SetUID(uuid.NewUUID())
	}
	return object
}

func (c *Checker) loaded(place manifests.Place, object *unstructured.Unstructured) {
	if c.cluster.Loaded != nil {
		c.cluster.Loaded(&manifests.Document{Place: place, Object: object.DeepCopy()})
	}
}

// add adds an object from a file to the server, which takes ownership of it.
func (c *Checker) add(object *unstructured.Unstructured) error {
	c.params.Observe(object)
	if err := c.server.Add(object); err != nil || object.GetKind() != "Namespace" {
		return err
	}
	return c.server.AddDefaultAccount(object.GetName())
}

func (c *Checker) paramKinds() (kinds []string) {
	for _, policy := range policyset.Read(c.server.Informers()).InForce() {
		if kind := policy.Spec.ParamKind; kind != nil && !slices.Contains(kinds, kind.Kind) {
			kinds = append(kinds, kind.Kind)
		}
	}
	return kinds
}

// locate returns the REST mapping of an object, and defaults its namespace.
func (c *Checker) locate(object *unstructured.Unstructured) (*meta.RESTMapping, error) {
	mapping, err := c.server.Find(object.GroupVersionKind())
	if err == nil {
		c.setNamespace(mapping, object)
	}
	return mapping, err
}

func (c *Checker) setNamespace(mapping *meta.RESTMapping, object *unstructured.Unstructured) {
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		object.SetNamespace("")
	} else if object.GetNamespace() == "" {
		object.SetNamespace(c.namespace)
	}
}
