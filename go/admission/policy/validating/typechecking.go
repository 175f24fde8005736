package validating

import (
	"encoding/json"
	"errors"
	"fmt"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apiserver/pkg/cel/openapi/resolver"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/serverversion"
)

// TypeChecker checks a policy's expressions against the schemas of object and params. It changes no decision.
type TypeChecker struct {
	// SchemaResolver resolves schemas, which must not change. If it returns the same pointer again, the schema is not
	// encoded again.
	SchemaResolver resolver.SchemaResolver
	RestMapper     meta.RESTMapper

	written writtenSchemas
}

// typeCheckInput is the engine's input (docs/reference/abi.md, "Type checking").
type typeCheckInput struct {
	Policy struct {
		Spec *v1.ValidatingAdmissionPolicySpec `json:"spec"`
	} `json:"policy"`
	Types  []typedKind `json:"types"`
	Params *typedKind  `json:"params"`

	ServerMinorVersion uint32 `json:"serverMinorVersion"`
}

// typedKind is a kind and its schema. Without a schema, the engine accepts every field.
type typedKind struct {
	Kind struct {
		Group   string `json:"group"`
		Version string `json:"version"`
		Kind    string `json:"kind"`
	} `json:"kind"`
	Schema json.RawMessage `json:"schema"`
}

// Check returns the warnings for the policy's status, nil if there are none. The policy is not changed.
func (c *TypeChecker) Check(policy *v1.ValidatingAdmissionPolicy) []v1.ExpressionWarning {
	warnings, err := c.check(policy)
	if err != nil {
		utilruntime.HandleError(fmt.Errorf("type checking policy %q: %w", policy.Name, err))
	}
	return warnings
}

func (c *TypeChecker) check(policy *v1.ValidatingAdmissionPolicy) ([]v1.ExpressionWarning, error) {
	input := typeCheckInput{ServerMinorVersion: serverversion.Minor}
	input.Policy.Spec = &policy.Spec
	for _, kind := range c.kinds(policy) {
		if typed, known := c.typed(kind); known {
			input.Types = append(input.Types, typed)
		}
	}
	if len(input.Types) == 0 {
		return nil, nil
	}
	if kind := paramsKind(policy); !kind.Empty() {
		typed, _ := c.typed(kind)
		input.Params = &typed
	}
	content, err := json.Marshal(input)
	if err != nil {
		return nil, err
	}
	content, err = cabi.TypeCheck(content)
	if err != nil {
		return nil, err
	}
	var warnings []v1.ExpressionWarning
	if err := json.Unmarshal(content, &warnings); err != nil {
		return nil, err
	}
	if len(warnings) == 0 {
		return nil, nil
	}
	return warnings, nil
}

// typed resolves a kind's schema. known is false if there is none; the kind may not exist.
func (c *TypeChecker) typed(kind schema.GroupVersionKind) (typed typedKind, known bool) {
	typed.Kind.Group, typed.Kind.Version, typed.Kind.Kind = kind.Group, kind.Version, kind.Kind
	resolved, err := c.SchemaResolver.ResolveSchema(kind)
	if err != nil {
		if !errors.Is(err, resolver.ErrSchemaNotFound) {
			klog.V(2).ErrorS(err, "Type checking skips a schema that cannot be resolved", "gvk", kind)
		}
		return typed, false
	}
	if typed.Schema, err = c.written.json(resolved); err != nil {
		klog.V(2).ErrorS(err, "Type checking skips a schema that cannot be encoded", "gvk", kind)
		return typed, false
	}
	return typed, true
}

// paramsKind returns the policy's paramKind. It is empty if there is none or if it cannot be parsed.
func paramsKind(policy *v1.ValidatingAdmissionPolicy) schema.GroupVersionKind {
	if policy.Spec.ParamKind == nil {
		return schema.GroupVersionKind{}
	}
	version, err := schema.ParseGroupVersion(policy.Spec.ParamKind.APIVersion)
	if err != nil {
		return schema.GroupVersionKind{}
	}
	return version.WithKind(policy.Spec.ParamKind.Kind)
}
