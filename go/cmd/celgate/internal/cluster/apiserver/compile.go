package apiserver

import (
	"encoding/json"

	v1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/admissionregistration"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/internal/cabi"
)

// CompileError is an expression of a policy that does not compile.
type CompileError struct {
	Field string `json:"field"`
	Error string `json:"error"`
}

// CompileErrors returns the expressions of a stored policy that a version does not compile. A build without the core finds none.
func CompileErrors(minor kubeversion.Minor, policy *policyset.Policy) (found []CompileError, err error) {
	if Engine() == "upstream" {
		return nil, nil
	}
	object := policy.Object.DeepCopyObject()
	object.GetObjectKind().SetGroupVersionKind(v1.SchemeGroupVersion.WithKind(policy.Kind()))
	data, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	compiled, err := cabi.NewPolicyFor(uint32(minor), data)
	if err != nil {
		return nil, err
	}
	if data, err = compiled.CompileErrors(); err != nil {
		return nil, err
	}
	err = json.Unmarshal(data, &found)
	return found, err
}

// validateExpressions rejects a policy that the selected version does not compile. API validation knows only the built version.
func validateExpressions(a admission.Attributes) error {
	switch a.GetObject().(type) {
	case *admissionregistration.ValidatingAdmissionPolicy, *admissionregistration.MutatingAdmissionPolicy:
	default:
		return nil
	}
	if kubeversion.Current() == kubeversion.Built || a.GetSubresource() != "" {
		return nil
	}
	object, err := legacyscheme.Scheme.ConvertToVersion(a.GetObject(), v1.SchemeGroupVersion)
	if err != nil {
		return err
	}
	policy := policyset.NewPolicy(object)
	found, err := CompileErrors(kubeversion.Current(), policy)
	if err != nil || len(found) == 0 {
		return err
	}
	var errs field.ErrorList
	for _, e := range found {
		errs = append(errs, field.Invalid(field.NewPath(e.Field), policy.Expression(e.Field), e.Error))
	}
	return apierrors.NewInvalid(a.GetKind().GroupKind(), a.GetName(), errs)
}
