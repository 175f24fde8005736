package verdict

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
)

// Checker decides requests. It is not safe for concurrent use.
type Checker struct {
	cluster *Cluster
	server  *apiserver.Server
	// namespace is that of objects that name none.
	namespace string
	// formers are the states of objects before they are checked, where the server has another or files tell them.
	formers map[objectKey]*former
	// declared are objects that are checked, and that are in force for the sake of others.
	declared map[objectKey]bool
	// sources are all files of the flags.
	sources  []manifests.Source
	warnings []string

	// live is the cluster that paths name, or nil.
	live   *live.Cluster
	params live.Params
	// hasServices says that the server has those of the cluster.
	hasServices bool
}

// objectKey is an object's resource and "namespace/name" or "name".
type objectKey struct{ resource, name string }

func keyOf(mapping *meta.RESTMapping, object *unstructured.Unstructured) objectKey {
	return objectKey{mapping.Resource.GroupResource().String(), cache.MetaObjectToName(object).String()}
}

// declaring are the kinds whose objects decide about others. One that is checked is known to all objects of the command.
var declaring = []string{
	"CustomResourceDefinition", "Namespace", "ServiceAccount", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding",
	"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding", "ValidatingWebhookConfiguration",
	"MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding", "MutatingWebhookConfiguration",
	"PriorityClass", "RuntimeClass", "StorageClass", "IngressClass", "LimitRange", "ServiceCIDR",
}

// New makes a checker for the objects of sources. The caller must close it.
func New(ctx context.Context, cluster *Cluster, sources []manifests.Source) (*Checker, error) {
	server, err := apiserver.New()
	if err != nil {
		return nil, err
	}
	server.Complete = cluster.Complete
	c := &Checker{cluster: cluster, server: server, namespace: cmp.Or(cluster.Namespace, "default"), formers: map[objectKey]*former{}, declared: map[objectKey]bool{}}
	if err := c.load(ctx, sources); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// Close frees the checker's server.
func (c *Checker) Close() { c.server.Close() }

// Server returns the server that decides.
func (c *Checker) Server() *apiserver.Server { return c.server }

func (c *Checker) load(ctx context.Context, checked []manifests.Source) error {
	if ofCluster := slices.Contains(c.cluster.Policies, live.Path); ofCluster || slices.Contains(c.cluster.With, live.Path) {
		if err := c.addCluster(ctx, ofCluster); err != nil {
			return err
		}
	}
	existing, err := c.read(slices.Concat(c.cluster.Policies, c.cluster.With))
	if err != nil {
		return err
	}
	old, err := c.read(c.cluster.Old)
	if err != nil {
		return err
	}
	if err := c.addExisting(existing, old); err != nil {
		return err
	}
	if c.live == nil {
		if err := c.server.AddDefaults(); err != nil {
			return err
		}
	}
	c.declare(ctx, checked, declaring)
	if kinds := c.paramKinds(); len(kinds) > 0 {
		c.declare(ctx, checked, kinds)
	}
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
	if err := c.server.Start(); err != nil {
		return err
	}
	return c.validatePolicies(existing)
}

// read returns the objects of the paths that are files or folders.
func (c *Checker) read(paths []string) (documents []*manifests.Document, err error) {
	for _, path := range paths {
		if path == live.Path {
			continue
		}
		sources, err := manifests.Find([]string{path}, c.cluster.Stdin)
		if err != nil {
			return nil, err
		}
		c.sources = append(c.sources, sources...)
		before := len(documents)
		for _, source := range sources {
			for document, err := range source.Documents(nil) {
				if err != nil {
					return nil, err
				}
				documents = append(documents, document)
			}
		}
		if len(documents) == before {
			c.warnings = append(c.warnings, report.Printable(path)+" has no Kubernetes objects")
		}
	}
	return documents, nil
}

// definitionsFirst sorts documents so that the kinds of custom resources are known when they come.
func definitionsFirst(documents []*manifests.Document) []*manifests.Document {
	rank := func(d *manifests.Document) int {
		return map[bool]int{true: 0, false: 1}[d.Object.GetKind() == "CustomResourceDefinition"]
	}
	return slices.SortedStableFunc(slices.Values(documents), func(a, b *manifests.Document) int { return rank(a) - rank(b) })
}

// addExisting adds the objects that files say exist. Those of old replace others of the same name.
func (c *Checker) addExisting(existing, old []*manifests.Document) error {
	isOld := map[*manifests.Document]bool{}
	for _, document := range old {
		isOld[document] = true
	}
	for _, document := range definitionsFirst(slices.Concat(existing, old)) {
		object := document.Object.DeepCopy()
		mapping, err := c.server.FindStored(object)
		if meta.IsNoMatchError(err) {
			err = errors.New(c.unknownKind(object))
		}
		if err != nil {
			return &manifests.Error{Place: document.Place, Err: err}
		}
		c.setNamespace(mapping, object)
		if err := c.add(object.DeepCopy()); err != nil {
			return &manifests.Error{Place: document.Place, Err: fmt.Errorf("%s %s: %w", object.GetKind(), object.GetName(), err)}
		}
		c.formers[keyOf(mapping, object)] = &former{object: object, place: document.Place, isOld: isOld[document]}
	}
	return nil
}

// add adds an object of a file to the server, which keeps it.
func (c *Checker) add(object *unstructured.Unstructured) error {
	c.params.Observe(object)
	if err := c.server.Add(object); err != nil || object.GetKind() != "Namespace" {
		return err
	}
	return c.server.AddDefaultAccount(object.GetName())
}

// declare puts the checked objects of some kinds in force, as if they had been applied. Their own checks tell their errors.
func (c *Checker) declare(ctx context.Context, sources []manifests.Source, kinds []string) {
	var documents []*manifests.Document
	for _, source := range sources {
		for document, err := range source.Documents(kinds) {
			if err == nil {
				documents = append(documents, document)
			}
		}
	}
	for _, document := range definitionsFirst(documents) {
		object := document.Object
		mapping, err := c.locate(object)
		if err != nil || c.declared[keyOf(mapping, object)] {
			continue
		}
		key := keyOf(mapping, object)
		before, err := c.formerOf(ctx, mapping, object, document.Place)
		if err != nil {
			continue
		}
		c.declared[key], c.formers[key] = true, before
		if before.isStored() {
			if object, err = kubectl.Merge(mapping, before.object, object); err != nil {
				continue
			}
		}
		_ = c.add(object)
	}
}

func (c *Checker) paramKinds() (kinds []string) {
	for _, policy := range c.server.Policies().InForce() {
		if kind := policy.Spec.ParamKind; kind != nil && !slices.Contains(kinds, kind.Kind) {
			kinds = append(kinds, kind.Kind)
		}
	}
	return kinds
}

// validatePolicies fails if the server would not accept a policy or binding. Those that were read from a server are valid.
func (c *Checker) validatePolicies(documents []*manifests.Document) error {
	for _, document := range documents {
		object := document.Object
		if object.GetUID() != "" || object.GroupVersionKind().Group != admissionregistrationv1.GroupName || !strings.Contains(object.GetKind(), "AdmissionPolicy") {
			continue
		}
		if err := c.validate(object.DeepCopy()); err != nil {
			return &manifests.Error{Place: document.Place, Err: err}
		}
	}
	return nil
}

func (c *Checker) validate(object *unstructured.Unstructured) error {
	mapping, err := c.locate(object)
	if err != nil {
		return err
	}
	session := c.server.Begin()
	defer session.End()
	session.Remove(mapping.Resource.GroupResource(), object.GetName())
	client, err := kubectl.New(session.Transport("", nil), mapping, kubectl.Options{})
	if err == nil {
		_, err = client.Create(object)
	}
	return err
}

// locate returns the resource of an object, and gives it a namespace if it needs one.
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

// SkippedFiles returns the files of the flags that have no objects.
func (c *Checker) SkippedFiles() []string { return manifests.Skipped(c.sources) }

// Warnings returns why less is checked than the user may expect.
func (c *Checker) Warnings() []string {
	warnings := slices.Clone(c.warnings)
	policies := c.server.Policies()
	var unbound, orphans []string
	for _, policy := range policies.Policies {
		if len(policy.Bindings) == 0 {
			unbound = append(unbound, policy.Name)
		}
	}
	for _, binding := range policies.Orphans {
		orphans = append(orphans, fmt.Sprintf("%s (policyName %s)", binding.Name, binding.Spec.PolicyName))
	}
	if len(unbound) > 0 {
		warnings = append(warnings, "policies without a binding have no effect: "+report.Names(unbound))
	}
	if len(orphans) > 0 {
		warnings = append(warnings, "bindings without their policy have no effect: "+report.Names(orphans))
	}
	if len(c.cluster.Policies) > 0 && len(policies.Policies) == 0 {
		warnings = append(warnings, "there is no policy in "+report.Printable(strings.Join(c.cluster.Policies, ", ")))
	}
	if c.live != nil && !c.cluster.PoliciesOnly {
		for _, problem := range c.live.Problems() {
			warnings = append(warnings, fmt.Sprintf("not all of cluster %s is known: %s", c.live.Name, problem))
		}
	}
	return warnings
}
