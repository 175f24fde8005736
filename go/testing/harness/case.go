package harness

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/internal/serverversion"
)

// Case is a case file: a cluster with its requests, as YAML or JSON. Only JSON tells 2.0 from 2.
type Case struct {
	Policies []*v1.ValidatingAdmissionPolicy `json:"policies"`
	// Bindings may be left out. Then each policy gets one with the action Deny.
	Bindings []*v1.ValidatingAdmissionPolicyBinding `json:"bindings,omitempty"`
	// Mutating has MutatingAdmissionPolicies. These get no bindings by default.
	Mutating         []*v1.MutatingAdmissionPolicy        `json:"mutating,omitempty"`
	MutatingBindings []*v1.MutatingAdmissionPolicyBinding `json:"mutatingBindings,omitempty"`
	Namespaces       []*corev1.Namespace                  `json:"namespaces,omitempty"`
	// Static has the policies and bindings of manifests. These policies get no bindings by default.
	Static *Static           `json:"static,omitempty"`
	Params []json.RawMessage `json:"params,omitempty"`
	Kinds  []CaseKind        `json:"kinds,omitempty"`
	// Allowed lists the authorization checks that are allowed, as "user verb group/resource" or "user verb /path". For
	// others the authorizer has no opinion. Checks with the verb "explode" fail with the error "down".
	Allowed []string `json:"allowed,omitempty"`
	// ByVerb makes AuthorizeByVerb answer the authorization checks.
	ByVerb   bool          `json:"byVerb,omitempty"`
	Requests []CaseRequest `json:"requests"`
	// Unordered means that upstream's answers depend on the random order of Go maps, because several policies or
	// bindings decide. Then upstream's side uses celgate's order.
	Unordered bool `json:"unordered,omitempty"`
	// Stored means that policies and bindings need no defaults, as in the API server's storage.
	Stored bool `json:"stored,omitempty"`
}

// CaseKind is a custom kind.
type CaseKind struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespaced bool   `json:"namespaced,omitempty"`
}

// CaseChange is a change before a request.
type CaseChange struct {
	Apply  json.RawMessage `json:"apply,omitempty"`
	Delete json.RawMessage `json:"delete,omitempty"`
	Unseen bool            `json:"unseen,omitempty"`
	Static *Static         `json:"static,omitempty"`
	// Kinds replaces the custom kinds, unless it is nil. It may be empty.
	Kinds *[]CaseKind `json:"kinds,omitempty"`
}

// CaseRequest is a request. Fields that are left out follow from object or oldObject.
type CaseRequest struct {
	Name       string          `json:"name,omitempty"`
	Changes    []CaseChange    `json:"changes,omitempty"`
	Operation  string          `json:"operation,omitempty"`
	Object     json.RawMessage `json:"object,omitempty"`
	OldObject  json.RawMessage `json:"oldObject,omitempty"`
	Options    json.RawMessage `json:"options,omitempty"`
	APIVersion string          `json:"apiVersion,omitempty"`
	Kind       string          `json:"kind,omitempty"`
	// ResourceVersion is the apiVersion of the resource, if it differs from that of the kind.
	ResourceVersion string  `json:"resourceVersion,omitempty"`
	Resource        string  `json:"resource,omitempty"`
	Subresource     string  `json:"subresource,omitempty"`
	Namespace       *string `json:"namespace,omitempty"`
	ObjectName      *string `json:"objectName,omitempty"`
	DryRun          bool    `json:"dryRun,omitempty"`
	// Ended means that the request's context has ended before the request is sent.
	Ended bool `json:"ended,omitempty"`
	// Kindless removes apiVersion and kind from typed objects, as internal objects have none.
	Kindless bool `json:"kindless,omitempty"`
	// Reinvocation is for requests that MutatingAdmissionPolicies may change.
	Reinvocation Reinvocation      `json:"reinvocation,omitempty"`
	User         *user.DefaultInfo `json:"user,omitempty"`
	// Outage makes a service fail during the request.
	Outage *Outage `json:"outage,omitempty"`
	CaseAnswer
	// Since has the answers of newer versions of Kubernetes, by the minor version that first gave them.
	Since map[uint32]CaseAnswer `json:"since,omitempty"`
	// Until has the answers of older versions, by the minor version that last gave them.
	Until map[uint32]CaseAnswer `json:"until,omitempty"`
}

// CaseAnswer is the answer to a request.
type CaseAnswer struct {
	// Expect is the right answer. Upstream gives it too, unless Differs is set.
	Expect  *Expect  `json:"expect,omitempty"`
	Differs *Differs `json:"differs,omitempty"`
}

// chooseAnswer takes the answer of the Kubernetes version that this binary contains.
func (r *CaseRequest) chooseAnswer() {
	for _, minor := range slices.Sorted(maps.Keys(r.Since)) {
		if minor <= serverversion.Minor {
			r.CaseAnswer = r.Since[minor]
		}
	}
	for _, minor := range slices.Backward(slices.Sorted(maps.Keys(r.Until))) {
		if minor >= serverversion.Minor {
			r.CaseAnswer = r.Until[minor]
		}
	}
}

// Load reads a case from a file.
func Load(path string) (*Case, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var c Case
	if filepath.Ext(path) == ".json" {
		decoder := json.NewDecoder(bytes.NewReader(data))
		decoder.DisallowUnknownFields()
		err = decoder.Decode(&c)
	} else {
		err = yaml.UnmarshalStrict(data, &c)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for i := range c.Requests {
		c.Requests[i].chooseAnswer()
	}
	return &c, nil
}

// Cluster returns the case's cluster.
func (c *Case) Cluster() (*ClusterSpec, error) {
	spec := &ClusterSpec{
		Policies: c.Policies, Bindings: c.Bindings, Mutating: c.Mutating, MutatingBindings: c.MutatingBindings, Namespaces: c.Namespaces, Static: c.Static,
	}
	if len(spec.Bindings) == 0 {
		for _, policy := range spec.Policies {
			binding := &v1.ValidatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: policy.Name}}
			binding.Spec.PolicyName, binding.Spec.ValidationActions = policy.Name, []v1.ValidationAction{v1.Deny}
			spec.Bindings = append(spec.Bindings, binding)
		}
	}
	spec.setVersions()
	for _, data := range c.Params {
		param, err := Decode(data)
		if err != nil {
			return nil, err
		}
		spec.Params = append(spec.Params, informed(param))
	}
	spec.Kinds = kindsOf(c.Kinds)
	allowed := map[string]bool{}
	for _, check := range c.Allowed {
		allowed[check] = true
	}
	spec.Authorize = func(a authorizer.Attributes) (authorizer.Decision, string, error) {
		check := fmt.Sprintf("%s %s %s/%s", a.GetUser().GetName(), a.GetVerb(), a.GetAPIGroup(), a.GetResource())
		if !a.IsResourceRequest() {
			check = fmt.Sprintf("%s %s %s", a.GetUser().GetName(), a.GetVerb(), a.GetPath())
		}
		switch {
		case a.GetVerb() == "explode":
			return authorizer.DecisionNoOpinion, "", errors.New("down")
		case allowed[check]:
			return authorizer.DecisionAllow, "", nil
		}
		return authorizer.DecisionNoOpinion, "no rule for " + check, nil
	}
	if c.ByVerb {
		spec.Authorize = AuthorizeByVerb
	}
	if !c.Stored {
		spec.Default()
	}
	return spec, nil
}

func kindsOf(kinds []CaseKind) []Kind {
	converted := []Kind{}
	for _, kind := range kinds {
		gvk := schema.FromAPIVersionAndKind(kind.APIVersion, kind.Kind)
		resource, _ := meta.UnsafeGuessKindToResource(gvk)
		converted = append(converted, Kind{Kind: gvk, Resource: resource, Namespaced: kind.Namespaced})
	}
	return converted
}

// Script returns the case's script.
func (c *Case) Script() (*Script, error) {
	spec, err := c.Cluster()
	if err != nil {
		return nil, err
	}
	script := &Script{Cluster: spec}
	for i := range c.Requests {
		r := &c.Requests[i]
		step := Step{Name: r.Name}
		if step.Request, err = r.Request(); err != nil {
			return nil, err
		}
		for _, change := range r.Changes {
			converted, err := change.change(c.Stored)
			if err != nil {
				return nil, err
			}
			step.Changes = append(step.Changes, converted)
		}
		script.Steps = append(script.Steps, step)
	}
	return script, nil
}

func (c *CaseChange) change(stored bool) (change Change, err error) {
	change.Unseen = c.Unseen
	if change.Static = c.Static; change.Static != nil {
		change.Static.Default()
	}
	if c.Kinds != nil {
		change.Kinds = kindsOf(*c.Kinds)
	}
	if len(c.Apply) > 0 {
		change.Apply, err = Decode(c.Apply)
	}
	if err == nil && len(c.Delete) > 0 {
		change.Delete, err = Decode(c.Delete)
	}
	if !stored {
		defaultStored(change.Apply)
	}
	return change, err
}

// informed returns a param as informers have it. They remove apiVersion and kind from typed objects.
func informed(param runtime.Object) runtime.Object {
	if _, custom := param.(runtime.Unstructured); !custom {
		param.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	}
	return param
}

// Request returns the admission request.
func (r *CaseRequest) Request() (*Request, error) {
	request := &Request{Operation: admission.Create}
	for _, part := range []struct {
		data json.RawMessage
		into *runtime.Object
	}{{r.Object, &request.Object}, {r.OldObject, &request.OldObject}, {r.Options, &request.Options}} {
		if len(part.data) == 0 || string(part.data) == "null" {
			continue
		}
		object, err := Decode(part.data)
		if err != nil {
			return nil, err
		}
		*part.into = object
	}
	subject := request.Object
	if subject == nil {
		subject = request.OldObject
	}
	if subject != nil {
		// The options of a CONNECT have no metadata. Such a case must name the kind and resource itself.
		if created, err := Create(subject); err == nil {
			created.Object, created.OldObject, created.Options = request.Object, request.OldObject, request.Options
			request = created
		}
	}
	r.override(request)
	if r.Kindless {
		for _, object := range []runtime.Object{request.Object, request.OldObject} {
			if object != nil {
				informed(object)
			}
		}
	}
	return request, nil
}

func (r *CaseRequest) override(request *Request) {
	if r.Operation != "" {
		request.Operation = admission.Operation(r.Operation)
	}
	if r.Kind != "" {
		request.Kind = schema.FromAPIVersionAndKind(r.APIVersion, r.Kind)
	}
	if r.Resource != "" {
		version, _ := schema.ParseGroupVersion(cmp.Or(r.ResourceVersion, r.APIVersion))
		request.Resource = version.WithResource(r.Resource)
	}
	if r.Namespace != nil {
		request.Namespace = *r.Namespace
	}
	if r.ObjectName != nil {
		request.Name = *r.ObjectName
	}
	request.Subresource, request.DryRun, request.Ended, request.Reinvocation = r.Subresource, r.DryRun, r.Ended, r.Reinvocation
	request.Outage = r.Outage
	if r.User != nil {
		request.User = r.User
	}
}
