// Package sides sends the same requests to servers of two versions of Kubernetes, and observes what their policies do.
package sides

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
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
	Admissions []*lint.Request
	// Equivalents are the resources that serve the objects of Admissions, with their kinds.
	Equivalents   []Equivalent
	SkipMutations bool
}

// Equivalent is a resource with its kind.
type Equivalent struct {
	Resource schema.GroupVersionResource
	Kind     schema.GroupVersionKind
}

// hide returns the text of an error without the values of the call's Secrets.
func (c *Call) hide(err error) string {
	values := &secrets.Values{}
	for _, object := range c.Existing {
		values.AddObject(object)
	}
	for _, d := range c.Documents {
		values.AddObject(d.Object)
	}
	for _, request := range c.Admissions {
		values.AddObject(request.Object)
		values.AddObject(request.OldObject)
	}
	return values.Hide(err.Error())
}

// Reply answers a call.
type Reply struct {
	// Refusals has an error or "" for each of Policies.
	Refusals []string
	// Observations has one for each entry of Deployment, and for each of Documents and Admissions.
	Observations []*Observation
	Error        string
	// requests describe the same requests. They stay in the process.
	requests []Request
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
		r.Error = c.hide(err)
	}
	return r
}

// repeat sends the requests of a call again, to the same cluster.
func (s *side) repeat(ctx context.Context, c Call) (*Reply, error) {
	s.repeating = true
	defer func() { s.repeating = false }()
	c.Cluster = nil
	reply := &Reply{}
	if err := s.do(ctx, &c, reply); err != nil {
		return nil, &InputError{c.hide(err)}
	}
	return reply, nil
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
	for _, d := range c.Documents {
		v, err := s.cluster.Send(ctx, d, c.Request)
		if err == nil {
			err = s.record(r, v, Request{Place: d.Place, Title: v.Object(), Kind: d.Object.GroupVersionKind(), Name: d.Object.GetName()})
		}
		if err != nil {
			return err
		}
	}
	equivalents := runtime.NewEquivalentResourceRegistryWithIdentity(func(schema.GroupResource) string { return "all" })
	for _, e := range c.Equivalents {
		equivalents.RegisterKindFor(e.Resource, "", e.Kind)
	}
	for _, request := range c.Admissions {
		object := request.Subject()
		v, err := s.evaluate(ctx, request, equivalents, c.SkipMutations)
		if err != nil {
			return fmt.Errorf("%s %s: %w", object.GetKind(), cache.MetaObjectToName(object), err)
		}
		title := fmt.Sprintf("%s of %s", request.Operation, v.Object())
		if err := s.record(r, v, Request{Title: title, Kind: object.GroupVersionKind(), Name: object.GetName()}); err != nil {
			return err
		}
	}
	return nil
}

// record adds the response for a request to a reply.
func (s *side) record(r *Reply, v *cluster.Response, request Request) error {
	o, err := observe(s.cluster.Server(), v)
	if err != nil {
		return fmt.Errorf("%s: %w", cmp.Or(request.Place.String(), request.Title), err)
	}
	r.Observations = append(r.Observations, o)
	r.requests = append(r.requests, request)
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
		return s.record(r, v.Response, Request{
			Place: v.Place, Title: v.Object(), Kind: v.GroupVersionKind(), Name: v.Name,
			Delivery: &deployer.Delivery{Response: v.Outline(), Origin: v.Origin},
		})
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

func (s *side) evaluate(
	ctx context.Context, request *lint.Request, equivalents runtime.EquivalentResourceMapper, skipMutations bool,
) (*cluster.Response, error) {
	a, err := request.Decode(equivalents)
	if err != nil {
		return nil, err
	}
	a.SkipMutations = skipMutations
	if a.Kind.GroupKind() == (schema.GroupKind{Kind: "Namespace"}) {
		a.Namespace = a.Name // as in requests
	}
	return s.cluster.Evaluate(ctx, request.Subject(), a)
}
