package lint

import (
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// secretFields hold the values of a param that is a Secret. Trials read no other Secret of the input.
var secretFields = []policyset.Path{
	{plugincel.ParamsVarName, "data"}, {plugincel.ParamsVarName, "stringData"}, {plugincel.ParamsVarName, "metadata", "annotations"},
}

// redact returns a text that the expressions with a role have produced, unless it may be derived from a Secret.
func (p *policy) redact(role policyset.Role, text string) string {
	hasSecret := p.Spec.ParamKind != nil && *p.Spec.ParamKind == v1.ParamKind{APIVersion: "v1", Kind: "Secret"}
	if hasSecret && slices.ContainsFunc(secretFields, p.Reads(role).Includes) {
		return secrets.Hidden
	}
	return text
}
