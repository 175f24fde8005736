package lint

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kubernetes/pkg/api/legacyscheme"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/evaluator"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

// linter holds the input objects and what is known about the server.
type linter struct {
	ctx      context.Context
	policies []*policy
	bindings []*binding
	others   []*document
	// definitions are the CRDs. They are also in others.
	definitions []*apiextensionsv1.CustomResourceDefinition
	// server holds the CRDs and the one policy under test.
	server *apiserver.Server
	// sampleKinds are the keys of samples, in the order of the trials.
	samples     map[schema.GroupVersionKind][]sample
	sampleKinds []schema.GroupVersionKind
	fields      *fieldChecker
	found       map[Finding]Finding
	// hasPolicies is the set of policy kinds in the input. A binding for such a kind must name one of these policies.
	hasPolicies map[string]bool
}

// document is an object and the lines of its fields.
type document struct {
	*manifests.Document
	lines manifests.Fields
	// with is true if the object comes from --with, and is only context for others.
	with bool
}

// policy is a defaulted policy of either kind.
type policy struct {
	*document
	*policyset.Policy
	compiler    *evaluator.Compiler
	expressions []*expression
	// typeErrors caches the errors for each kind. provenErrors are those that have made an expression fail in a trial.
	typeErrors   map[schema.GroupVersionKind][]typeError
	provenErrors map[typeError]bool
	// bindings are those that name the policy. Policy.Bindings is empty.
	bindings []*binding
}

// bindingsOrNone returns the policy's bindings, or one nil.
func (p *policy) bindingsOrNone() []*binding {
	if len(p.bindings) == 0 {
		return []*binding{nil}
	}
	return p.bindings
}

// binding is a defaulted binding of either kind.
type binding struct {
	*document
	policyset.Binding
	// policy is nil if it is not known.
	policy *policy
	// valid is true if the server accepts it.
	valid bool
}

// policyKind is the kind of the policies that the binding can name.
func (b *binding) policyKind() string { return strings.TrimSuffix(b.Kind(), "Binding") }

// read reads all files.
func (l *linter) read(options *Options) error {
	for i, d := range slices.Concat(options.CRDs, options.Rendered) {
		if err := l.classify(&document{d, manifests.Fields{}, i < len(options.CRDs)}); err != nil {
			return &manifests.Error{Place: d.Place, Err: err}
		}
	}
	for i, source := range slices.Concat(options.Policies, options.With) {
		if err := l.readSource(source, i >= len(options.Policies)); err != nil {
			return err
		}
	}
	return nil
}

func (l *linter) readSource(source manifests.Source, with bool) error {
	lines, err := manifests.NewLocator(source.Files, source.Name)
	if err != nil {
		return err
	}
	for found, err := range source.Documents(nil) {
		if unreadable := (*manifests.Error)(nil); errors.As(err, &unreadable) {
			l.add(Finding{Place: unreadable.Place, Rule: Invalid, Effect: unreadable.Err.Error()})
			continue
		}
		if err != nil {
			return err
		}
		about := &document{found, lines.Locate(found), with}
		if err := l.classify(about); err != nil {
			l.report(about, Invalid, "", 0, err.Error(), "")
		}
	}
	return nil
}

// classify adds an object to the list for its kind. Older versions of policies have the same fields.
func (l *linter) classify(d *document) error {
	kind := d.Object.GetKind()
	if !strings.HasPrefix(d.Object.GetAPIVersion(), v1.GroupName+"/") || !policyKinds.MatchString(kind) {
		l.others = append(l.others, d)
		return nil
	}
	typed, err := legacyscheme.Scheme.New(v1.SchemeGroupVersion.WithKind(kind))
	if err != nil {
		return fmt.Errorf("finding the type of %s: %w", kind, err)
	}
	// An object that cannot be converted is still added, so that the server reports its other errors.
	if err = runtime.DefaultUnstructuredConverter.FromUnstructured(d.Object.Object, typed); err == nil {
		legacyscheme.Scheme.Default(typed)
	}
	if strings.HasSuffix(kind, "Binding") {
		l.bindings = append(l.bindings, &binding{document: d, Binding: *policyset.NewBinding(typed)})
	} else {
		l.policies = append(l.policies, &policy{
			document: d, Policy: policyset.NewPolicy(typed),
			typeErrors: map[schema.GroupVersionKind][]typeError{}, provenErrors: map[typeError]bool{},
		})
	}
	return err
}

var policyKinds = regexp.MustCompile(`^(Validating|Mutating)AdmissionPolicy(Binding)?$`)

// start starts the server, and connects bindings and policies.
func (l *linter) start() (err error) {
	if l.server, err = apiserver.New(); err != nil {
		return err
	}
	l.server.Complete = true
	if err := l.server.AddDefaults(); err != nil {
		return err
	}
	for _, other := range l.others {
		if other.Object.GetKind() != "CustomResourceDefinition" {
			continue
		}
		if err := l.server.Add(other.Object.DeepCopy()); err != nil {
			return &manifests.Error{Place: other.Place, Err: err}
		}
		definition := &apiextensionsv1.CustomResourceDefinition{}
		if runtime.DefaultUnstructuredConverter.FromUnstructured(other.Object.Object, definition) == nil {
			l.definitions = append(l.definitions, definition) // the server has decoded it, too
		}
	}
	if err := l.server.Start(); err != nil {
		return err
	}
	l.hasPolicies = map[string]bool{}
	for _, p := range l.policies {
		l.hasPolicies[p.Kind()] = true
		for _, b := range l.bindings {
			if p.Name == b.Spec.PolicyName && p.Kind() == b.policyKind() {
				b.policy = p
				p.bindings = append(p.bindings, b)
			}
		}
	}
	return l.addSamples()
}

// prepare starts the server, drops the policies that it rejects, and compiles the expressions of the others.
func (l *linter) prepare() error {
	if err := l.start(); err != nil {
		return err
	}
	l.fields = newFieldChecker(l)
	var valid []*policy
	for _, p := range l.policies {
		accepted, err := l.isAccepted(p.document)
		if err != nil {
			return fmt.Errorf("%s: validating policy %s: %w", p.Place, p.Name, err)
		}
		if !accepted {
			continue
		}
		if err := p.compile(); err != nil {
			return &manifests.Error{Place: p.Place, Err: err}
		}
		valid = append(valid, p)
	}
	l.policies = valid
	for _, b := range l.bindings {
		var err error
		if b.valid, err = l.isAccepted(b.document); err != nil {
			return fmt.Errorf("%s: validating binding %s: %w", b.Place, b.Name, err)
		}
	}
	return nil
}

// inV1 returns a v1 copy of a policy or binding, ready to be created. Older versions have the same fields.
func inV1(d *document) *unstructured.Unstructured {
	object := d.Object.DeepCopy()
	object.SetAPIVersion(v1.SchemeGroupVersion.String())
	object.SetNamespace("")
	object.SetResourceVersion("")
	object.SetUID("")
	return object
}

// isAccepted asks the server whether an object is valid, and reports the validation errors.
func (l *linter) isAccepted(about *document) (bool, error) {
	object := inV1(about)
	mapping, err := l.server.Find(object.GroupVersionKind())
	if _, unserved := l.server.Find(about.Object.GroupVersionKind()); meta.IsNoMatchError(unserved) {
		advice := "write apiVersion: " + object.GetAPIVersion()
		if err != nil {
			advice = "select a newer version with --kubernetes, or enable the feature and its API in the cluster"
		}
		l.report(about, UnservedVersion, "apiVersion", 0,
			fmt.Sprintf("Kubernetes %s does not serve %s by default: the object cannot be created", kubeversion.Current(), about.Object.GetAPIVersion()), advice)
	}
	if meta.IsNoMatchError(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	body, err := json.Marshal(object)
	if err != nil {
		return false, err
	}
	answer, err := l.server.Check(l.ctx, &apiserver.Request{
		Method: http.MethodPost, Resource: mapping.Resource, Body: body,
		Query: url.Values{"fieldValidation": {metav1.FieldValidationStrict}},
	})
	if err != nil || answer.Status == nil {
		return err == nil, err
	}
	if answer.Status.Details == nil || len(answer.Status.Details.Causes) == 0 {
		l.report(about, Invalid, "", 0, answer.Status.Message, "")
		return false, nil
	}
	for _, cause := range answer.Status.Details.Causes {
		if !strings.HasSuffix(cause.Field, ".parameterNotFoundAction") || cause.Type != metav1.CauseTypeFieldValueRequired { // has its own rule
			l.report(about, Invalid, cause.Field, 0, cause.Field+": "+cause.Message, "")
		}
	}
	return false, nil
}
