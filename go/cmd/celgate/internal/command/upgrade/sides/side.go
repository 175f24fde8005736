// Package sides sends the same requests to servers of two versions of Kubernetes, and returns observations for package upgrade.
package sides

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Call is work that both sides do. Its parts are optional, and are done in this order.
type Call struct {
	// Cluster replaces the side's cluster.
	Cluster *cluster.Description
	// Deployment is deployed with Request. It replaces the previous one, unless that has the plain files.
	Deployment *deployment.Deployment
	// Policies are policies and bindings to validate.
	Policies []*unstructured.Unstructured
	// Existing objects exist during this call only.
	Existing []*unstructured.Unstructured
	// Documents are sent as by check.
	Documents []*manifests.Document
	Request   cluster.Request
	// Admissions go directly to the policies, as in audit.
	Admissions []lint.Request
	// Equivalents are the resources that serve the objects of Admissions, with their kinds.
	Equivalents   []Equivalent
	SkipMutations bool
}

// Equivalent is a resource with its kind.
type Equivalent struct {
	Resource schema.GroupVersionResource
	Kind     schema.GroupVersionKind
}

// objects returns the objects that an error may quote.
func (c *Call) objects() []*unstructured.Unstructured {
	objects := slices.Clone(c.Existing)
	for _, d := range c.Documents {
		objects = append(objects, d.Object)
	}
	for _, request := range c.Admissions {
		objects = append(objects, request.Object, request.OldObject)
	}
	return objects
}

// Reply answers a call.
type Reply struct {
	// Refusals has an error or "" for each of Policies.
	Refusals []string
	// Observations has one for each entry of Deployment, and for each of Documents and Admissions.
	Observations []*upgrade.Observation
	Error        string
	// deliveries are those of the entries of Deployment.
	deliveries []*deployer.Delivery
}

// side answers calls as the version that this process has selected.
type side struct {
	cluster *cluster.Cluster
	// rollback, which may be nil, removes the last deployment. isShared is true if that has the plain files.
	rollback func()
	isShared bool
	// repeating is true while a call runs for the second time.
	repeating bool
	// loaded gets the existing objects. It may be nil.
	loaded func(*manifests.Document)
}

// answer takes a call as JSON, so that both sides have exactly the same input.
func (s *side) answer(ctx context.Context, message []byte) *Reply {
	var c Call
	r := &Reply{}
	err := json.Unmarshal(message, &c)
	if err == nil {
		err = s.do(ctx, &c, r)
	}
	if err != nil {
		r.Error = secretsOf(c.objects()).Hide(err.Error())
	}
	return r
}

func (s *side) do(ctx context.Context, c *Call, r *Reply) error {
	if c.Cluster != nil {
		if err := s.load(ctx, *c.Cluster); err != nil {
			return err
		}
	}
	if c.Deployment != nil {
		if err := s.deploy(ctx, c, r); err != nil {
			return err
		}
	}
	for _, policy := range c.Policies {
		r.Refusals = append(r.Refusals, s.validate(policy))
	}
	for _, object := range c.Existing {
		restore, err := s.cluster.Replace(object)
		if err != nil {
			return fmt.Errorf("%s %s: %w", object.GetKind(), object.GetName(), err)
		}
		defer restore()
	}
	for _, document := range c.Documents {
		v, err := s.cluster.Send(ctx, document, c.Request)
		if err != nil {
			return err
		}
		o, err := observe(s.cluster.Server(), v)
		if err != nil {
			return fmt.Errorf("%s: %w", document.Place, err)
		}
		r.Observations = append(r.Observations, o)
	}
	equivalents := runtime.NewEquivalentResourceRegistryWithIdentity(func(schema.GroupResource) string { return "all" })
	for _, e := range c.Equivalents {
		equivalents.RegisterKindFor(e.Resource, "", e.Kind)
	}
	for _, request := range c.Admissions {
		o, err := s.evaluate(ctx, &request, &apiserver.Admission{Equivalent: equivalents, SkipMutations: c.SkipMutations})
		if err != nil {
			return err
		}
		r.Observations = append(r.Observations, o)
	}
	return nil
}

func (s *side) load(ctx context.Context, existing cluster.Description) (err error) {
	s.close()
	existing.Stored = true
	existing.Loaded = func(d *manifests.Document) {
		if s.loaded != nil && !s.repeating {
			s.loaded(d)
		}
	}
	s.cluster, err = cluster.New(ctx, existing)
	return err
}

func (s *side) deploy(ctx context.Context, c *Call, r *Reply) error {
	if s.rollback != nil && (s.repeating || !s.isShared) {
		s.rollback()
	}
	s.rollback = s.cluster.Checkpoint()
	s.isShared = c.Deployment.IsShared()
	report := func(v *deployer.Delivery) error {
		o, err := observe(s.cluster.Server(), v.Response)
		if err != nil {
			return fmt.Errorf("%s: %w", v.Place, err)
		}
		r.Observations = append(r.Observations, o)
		r.deliveries = append(r.deliveries, &deployer.Delivery{Response: v.Outline(), Origin: v.Origin})
		return nil
	}
	return pipeline.Deploy(ctx, c.Deployment, &deployer.Target{Cluster: s.cluster, Request: c.Request, Report: report})
}

func (s *side) close() {
	if s.cluster != nil {
		s.cluster.Close()
		s.cluster = nil
		s.rollback = nil
	}
}

// validate returns why the server would not create a policy or binding. It cannot tell for a kind that is off by default.
func (s *side) validate(policy *unstructured.Unstructured) string {
	if policy.GetUID() != "" {
		return "" // it was read from a server
	}
	policy.SetAPIVersion(admissionregistrationv1.SchemeGroupVersion.String())
	policy.SetResourceVersion("")
	if err := cluster.TryCreate(s.cluster.Server(), policy); err != nil && !meta.IsNoMatchError(err) {
		return err.Error()
	}
	return ""
}

// evaluate completes a with the request, and evaluates the policies.
func (s *side) evaluate(ctx context.Context, request *lint.Request, a *apiserver.Admission) (*upgrade.Observation, error) {
	object := cmp.Or(request.Object, request.OldObject)
	a.Operation = request.Operation
	a.Resource = request.Resource
	a.Subresource = request.Subresource
	a.Kind = object.GroupVersionKind()
	a.Namespace = object.GetNamespace()
	a.Name = object.GetName()
	if a.Kind.GroupKind() == (schema.GroupKind{Kind: "Namespace"}) {
		a.Namespace = a.Name // as in requests
	}
	if request.User != nil {
		a.User = request.User
	}
	var errs [2]error
	if request.Object != nil {
		a.Object, errs[0] = apiserver.Decode(request.Object)
	}
	if request.OldObject != nil {
		a.OldObject, errs[1] = apiserver.Decode(request.OldObject)
	}
	var v *cluster.Response
	err := errors.Join(errs[:]...)
	if err == nil {
		v, err = s.cluster.Evaluate(ctx, object, a)
	}
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", object.GetKind(), cache.MetaObjectToName(object), err)
	}
	return observe(s.cluster.Server(), v)
}
