package lint

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

// Typical are the requests on which the linter tries a policy with one binding and one param.
type Typical struct {
	// Existing are the policy, a binding, the param and the namespaces.
	Existing []*unstructured.Unstructured
	// HasParams is false if the policy needs a param that is not known. It is then evaluated without.
	HasParams bool
	Requests  []*Request
}

// EachTypical calls do for each wanted policy, with the requests for each of its bindings and params. Policies are not validated.
func EachTypical(
	ctx context.Context, documents []*manifests.Document, wanted func(*manifests.Document) bool, do func(*manifests.Document, []*Typical) error,
) error {
	l := &linter{ctx: ctx}
	for _, d := range documents {
		if err := l.classify(&document{Document: d}); err != nil {
			return &manifests.Error{Place: d.Place, Err: err}
		}
	}
	if err := l.start(); err != nil {
		return err
	}
	defer l.server.Close()
	for _, p := range l.policies {
		if !wanted(p.Document) {
			continue
		}
		all, err := l.allTypical(p, documents)
		if err == nil {
			err = do(p.Document, all)
		}
		if err != nil {
			return &manifests.Error{Place: p.Place, Err: err}
		}
	}
	return nil
}

func (l *linter) allTypical(p *policy, documents []*manifests.Document) (all []*Typical, err error) {
	if p.Spec.MatchConstraints == nil {
		return nil, nil
	}
	trials, err := l.trials(p)
	if err != nil {
		return nil, fmt.Errorf("generating requests: %w", err)
	}
	for _, b := range p.bindingsOrNone() {
		var spec *v1.ValidatingAdmissionPolicyBindingSpec
		if b != nil {
			b.valid = true
			spec = &b.Spec
		}
		params := distinctParams(p.Policy, spec, documents)
		if len(params) == 0 {
			params = []typicalParam{{}}
		}
		for _, param := range params {
			typical, err := l.typical(p, b, param.object, trials)
			if err != nil {
				return nil, fmt.Errorf("installing policy %s: %w", p.Name, err)
			}
			all = append(all, typical)
		}
	}
	return all, nil
}

func (l *linter) typical(p *policy, b *binding, param *unstructured.Unstructured, trials []*Request) (*Typical, error) {
	s, err := l.stage(p, b, param)
	defer s.clear()
	if err != nil {
		return nil, err
	}
	requests := s.selected(trials)
	for _, t := range requests {
		if err := s.addNamespace(t); err != nil {
			return nil, err
		}
	}
	return &Typical{Existing: s.objects, HasParams: s.exact, Requests: requests}, nil
}

// typicalParam is a param with the digest of the content that matters to a policy.
type typicalParam struct {
	object *unstructured.Unstructured
	digest string
}

// HasParamKind reports whether an object has the paramKind of a policy.
func HasParamKind(p *policyset.Policy, object *unstructured.Unstructured) bool {
	return p.Spec.ParamKind != nil && *p.Spec.ParamKind == v1.ParamKind{APIVersion: object.GetAPIVersion(), Kind: object.GetKind()}
}

// ParamDigests identifies the params with which EachTypical tries a policy.
func ParamDigests(p *policyset.Policy, documents []*manifests.Document) (digests []string) {
	if len(p.Bindings) == 0 {
		for _, param := range distinctParams(p, nil, documents) {
			digests = append(digests, param.digest)
		}
	}
	for i, b := range p.Bindings {
		for _, param := range distinctParams(p, &b.Spec, documents) {
			digests = append(digests, fmt.Sprintf("%d:%s", i, param.digest))
		}
	}
	return digests
}

// distinctParams returns the params that a binding selects. If binding is nil, it returns the objects that look like params.
func distinctParams(p *policyset.Policy, binding *v1.ValidatingAdmissionPolicyBindingSpec, documents []*manifests.Document) (params []typicalParam) {
	if p.Spec.ParamKind == nil {
		return nil
	}
	reads := p.Reads(matchCondition, validation, auditAnnotation, mutation)
	seen := map[string]bool{}
	for _, d := range documents {
		switch {
		case !HasParamKind(p, d.Object),
			binding != nil && !selectsParam(binding.ParamRef, d.Object),
			binding == nil && !looksLikeParam(p, reads, d.Object):
			continue
		}
		content := maps.Clone(d.Object.Object)
		if !reads.Includes(policyset.Path{plugincel.ParamsVarName, "metadata"}) && !p.Mentions(metadataTest) {
			delete(content, "metadata") // overlays often differ only in the namespace
		}
		if digest := deployment.Digest(content); !seen[digest] {
			seen[digest] = true
			params = append(params, typicalParam{d.Object, digest})
		}
	}
	return params
}

// Policy.Reads leaves out presence tests, so these patterns find them.
var (
	metadataTest = regexp.MustCompile(`\bparams\W+metadata\b`)
	paramsTest   = regexp.MustCompile(`\bparams\s*[.[]`)
)

func selectsParam(ref *v1.ParamRef, object *unstructured.Unstructured) bool {
	switch {
	case ref == nil, ref.Namespace != "" && object.GetNamespace() != "" && ref.Namespace != object.GetNamespace():
		return false
	case ref.Name != "":
		return ref.Name == object.GetName()
	}
	selector, err := metav1.LabelSelectorAsSelector(ref.Selector)
	return err == nil && selector.Matches(labels.Set(object.GetLabels()))
}

// looksLikeParam reports whether an object has a value that a policy reads. The kind alone says little: most ConfigMaps
// are not params.
func looksLikeParam(p *policyset.Policy, reads *policyset.Reads, object *unstructured.Unstructured) bool {
	root := policyset.Path{plugincel.ParamsVarName}
	if reads.Includes(root) {
		return hasLeaf(object.Object, root, reads.Includes)
	}
	return !p.Mentions(paramsTest) || hasLeaf(object.Object, root, func(path policyset.Path) bool {
		return p.Mentions(regexp.MustCompile(`\b` + regexp.QuoteMeta(path[len(path)-2]) + `\W+` + regexp.QuoteMeta(path[len(path)-1]) + `\b`))
	})
}

// hasLeaf reports whether the path of a scalar or list within a value is wanted.
func hasLeaf(value any, path policyset.Path, wanted func(policyset.Path) bool) bool {
	fields, isMap := value.(map[string]any)
	if !isMap {
		return value != nil && wanted(path)
	}
	for name, field := range fields {
		if name == "stringData" { // the server moves it
			name = "data"
		}
		if hasLeaf(field, append(slices.Clip(path), name), wanted) {
			return true
		}
	}
	return false
}
