package upgrade

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// call is work that both sides do. Its parts are optional, and are done in this order.
type call struct {
	// Cluster replaces the side's cluster. Checked are the files whose objects will be sent.
	Cluster *verdict.Cluster
	Checked []string
	// Target has the objects of an overlay or release. They replace those of the previous one.
	Target []*manifests.Document
	// Policies are policies and bindings to validate.
	Policies []*unstructured.Unstructured
	// Existing objects exist during this call only.
	Existing []*unstructured.Unstructured
	// Documents are sent as by check.
	Documents []*manifests.Document
	Request   *verdict.Request
	// Admissions go directly to the policies, as in audit.
	Admissions []lint.Request
	// Equivalents are the resources that serve the objects of Admissions, with their kinds.
	Equivalents   []equivalent
	SkipMutations bool
}

type equivalent struct {
	Resource schema.GroupVersionResource
	Kind     schema.GroupVersionKind
}

// reply answers a call.
type reply struct {
	// Refusals has an error or "" for each of Policies.
	Refusals []string
	// Observations has one for each of Documents and Admissions.
	Observations []*observation
	Error        string
}

// side answers calls as the version that this process has selected.
type side struct {
	checker *verdict.Checker
	// leave removes the objects of the current target. It may be nil.
	leave func()
	// loaded gets the existing objects. It may be nil.
	loaded func(*manifests.Document)
}

// answer takes a call as JSON, so that both sides have exactly the same input.
func (s *side) answer(ctx context.Context, message []byte) *reply {
	var c call
	r := &reply{}
	err := json.Unmarshal(message, &c)
	if err == nil {
		err = s.do(ctx, &c, r)
	}
	if err != nil {
		r.Error = err.Error()
	}
	return r
}

func (s *side) do(ctx context.Context, c *call, r *reply) error {
	if c.Cluster != nil {
		if err := s.load(ctx, c); err != nil {
			return err
		}
	}
	if c.Target != nil {
		if err := s.enter(ctx, c.Target); err != nil {
			return err
		}
	}
	for _, policy := range c.Policies {
		r.Refusals = append(r.Refusals, s.validate(policy))
	}
	for _, object := range c.Existing {
		restore, err := s.checker.Replace(object)
		if err != nil {
			return fmt.Errorf("%s %s: %w", object.GetKind(), object.GetName(), err)
		}
		defer restore()
	}
	for _, document := range c.Documents {
		v, err := s.checker.Check(ctx, document, c.Request)
		if err != nil {
			return err
		}
		o, err := observe(s.checker.Server(), v)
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

func (s *side) load(ctx context.Context, c *call) error {
	s.close()
	checked, err := c.Cluster.Texts.Find(c.Checked, nil)
	if err != nil {
		return err
	}
	for i := range checked {
		checked[i].Variables = c.Cluster.Repository.Variables
	}
	c.Cluster.Stored, c.Cluster.Loaded = true, s.loaded
	s.checker, err = verdict.New(ctx, c.Cluster, checked)
	return err
}

func (s *side) enter(ctx context.Context, documents []*manifests.Document) (err error) {
	if s.leave != nil {
		s.leave()
	}
	target := &repository.Target{Name: documents[0].BuiltFrom}
	for _, d := range documents {
		target.Entries = append(target.Entries, repository.Entry{Document: d})
	}
	s.leave, err = s.checker.Enter(ctx, target)
	return err
}

func (s *side) close() {
	if s.checker != nil {
		s.checker.Close()
		s.checker, s.leave = nil, nil
	}
}

// validate returns why the server would not create a policy or binding. It cannot tell for a kind that is off by default.
func (s *side) validate(policy *unstructured.Unstructured) string {
	policy.SetAPIVersion(admissionregistrationv1.SchemeGroupVersion.String())
	policy.SetResourceVersion("")
	if err := verdict.TryCreate(s.checker.Server(), policy); err != nil && !meta.IsNoMatchError(err) {
		return err.Error()
	}
	return ""
}

// evaluate completes a with the request, and evaluates the policies.
func (s *side) evaluate(ctx context.Context, request *lint.Request, a *apiserver.Admission) (*observation, error) {
	object := cmp.Or(request.Object, request.OldObject)
	a.Operation, a.Resource, a.Subresource = request.Operation, request.Resource, request.Subresource
	a.Kind, a.Namespace, a.Name = object.GroupVersionKind(), object.GetNamespace(), object.GetName()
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
	v := &verdict.Verdict{Kind: object.GetKind(), Namespace: object.GetNamespace(), Name: object.GetName(), Decision: verdict.Admitted}
	if err := errors.Join(errs[:]...); err != nil {
		return nil, fmt.Errorf("%s: %w", v.Object(), err)
	}
	evaluated, err := s.checker.Server().Evaluate(ctx, a)
	switch {
	case apierrors.IsNotFound(err):
		v.Decision, v.Message = verdict.Undecided, "its namespace was unknown when the comparison began"
	case err != nil:
		return nil, fmt.Errorf("%s: %w", v.Object(), err)
	default:
		if v.Evaluated = *evaluated; evaluated.DeniedByPolicy {
			v.Decision = verdict.Denied
		}
	}
	return observe(s.checker.Server(), v)
}
