package lint

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apiextensionsvalidation "k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/cel/openapi/resolver"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	generatedopenapi "k8s.io/kubernetes/pkg/generated/openapi"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// fieldChecker finds unknown fields and other type errors with the server's type checking, one kind at a time.
type fieldChecker struct {
	l       *linter
	builtIn func() resolver.SchemaResolver
	// check caches the schemas that it has encoded. Its mapper returns the kind being checked.
	check   func(*v1.ValidatingAdmissionPolicy) []v1.ExpressionWarning
	mapper  *oneKind
	schemas map[schema.GroupVersionKind]*spec.Schema
	checked map[checkedKind]map[*expression][]typeError
}

type checkedKind struct {
	policy *policy
	kind   schema.GroupVersionKind
}

func newFieldChecker(l *linter) *fieldChecker {
	f := &fieldChecker{
		l: l,
		builtIn: sync.OnceValue(func() resolver.SchemaResolver {
			return resolver.NewDefinitionsSchemaResolver(generatedopenapi.GetOpenAPIDefinitions, legacyscheme.Scheme)
		}),
		schemas: map[schema.GroupVersionKind]*spec.Schema{},
		checked: map[checkedKind]map[*expression][]typeError{},
		mapper:  &oneKind{},
	}
	f.check = (&validating.TypeChecker{SchemaResolver: f, RestMapper: f.mapper}).Check
	if l.server.Upstream {
		f.check = (&upstream.TypeChecker{SchemaResolver: f, RestMapper: f.mapper}).Check
	}
	return f
}

// oneKind maps each resource to one kind. The type checker asks for nothing else.
type oneKind struct {
	meta.RESTMapper

	kind schema.GroupVersionKind
}

// KindsFor implements meta.RESTMapper.
func (o *oneKind) KindsFor(schema.GroupVersionResource) ([]schema.GroupVersionKind, error) {
	return []schema.GroupVersionKind{o.kind}, nil
}

// errorText matches an error with the lines of the expression below it.
var errorText = regexp.MustCompile(`ERROR: <input>:(\d+):(\d+): (?:undefined field '([^']+)')?.*(?:\n \|.*)*`)

// of returns the type errors for a kind, by expression. The server only type-checks validations and messages, so all
// other expressions are passed as validations.
func (f *fieldChecker) of(p *policy, kind schema.GroupVersionKind) map[*expression][]typeError {
	key := checkedKind{p, kind}
	if known, ok := f.checked[key]; ok {
		return known
	}
	tried := &v1.ValidatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: p.Name}, Spec: p.Spec}
	tried.Spec.MatchConstraints = &v1.MatchResources{ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
		Rule: v1.Rule{APIGroups: []string{kind.Group}, APIVersions: []string{kind.Version}, Resources: []string{"any"}},
	}}}}
	tried.Spec.Validations = nil
	for _, x := range p.expressions {
		text := x.text
		if x.role == mutation {
			text = "true" // type checking does not know the types of mutations
		}
		tried.Spec.Validations = append(tried.Spec.Validations, v1.Validation{Expression: text})
	}
	found := map[*expression][]typeError{}
	f.mapper.kind = kind
	for _, warning := range f.check(tried) {
		var index int
		if _, err := fmt.Sscanf(warning.FieldRef, "spec.validations[%d]", &index); err != nil {
			continue
		}
		for _, match := range errorText.FindAllStringSubmatch(warning.Warning, -1) {
			line, _ := strconv.Atoi(match[1])
			column, _ := strconv.Atoi(match[2])
			found[p.expressions[index]] = append(found[p.expressions[index]], typeError{line: line, column: column, text: match[0], unknownField: match[3]})
		}
	}
	f.checked[key] = found
	return found
}

// isUnknown reports whether an expression reads a field that a kind does not have.
func (f *fieldChecker) isUnknown(p *policy, x *expression, kind schema.GroupVersionKind, name string) bool {
	return slices.ContainsFunc(f.of(p, kind)[x], func(e typeError) bool { return e.unknownField == name })
}

// ResolveSchema implements resolver.SchemaResolver.
func (f *fieldChecker) ResolveSchema(kind schema.GroupVersionKind) (*spec.Schema, error) {
	if known, ok := f.schemas[kind]; ok {
		return known, nil
	}
	found, err := f.customSchema(kind)
	if found == nil && err == nil {
		found, err = f.builtIn().ResolveSchema(kind)
	}
	if err == nil {
		acceptAny(found)
		f.schemas[kind] = found
	}
	return found, err
}

// acceptAny gives untyped schemas, such as that of quantities, a type that accepts all values. Otherwise the type
// checker would drop such fields, and report resources.limits as undefined.
func acceptAny(s *spec.Schema) {
	if len(s.Type) == 0 && len(s.Properties) == 0 && s.Ref.String() == "" {
		s.Extensions = maps.Clone(s.Extensions)
		s.AddExtension("x-kubernetes-int-or-string", true)
	}
	for name, property := range s.Properties {
		acceptAny(&property)
		s.Properties[name] = property
	}
	if s.Items != nil && s.Items.Schema != nil {
		acceptAny(s.Items.Schema)
	}
	if s.AdditionalProperties != nil && s.AdditionalProperties.Schema != nil {
		acceptAny(s.AdditionalProperties.Schema)
	}
}

// customSchema returns the schema of a custom resource whose CRD is in the input, or nil.
func (f *fieldChecker) customSchema(kind schema.GroupVersionKind) (*spec.Schema, error) {
	for _, definition := range f.l.definitions {
		if props := schemasOf(definition)[kind]; props != nil {
			internal := &apiextensions.JSONSchemaProps{}
			converted := &spec.Schema{}
			if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(props, internal, nil); err != nil {
				return nil, err
			}
			return converted, apiextensionsvalidation.ConvertJSONSchemaProps(internal, converted)
		}
	}
	return nil, nil
}

// checkFields reports fields that none of the matched kinds has. A field that only some kinds have may be read only for
// those, which takes a trial to find out.
func checkFields(l *linter, p *policy) error {
	kinds, complete := l.kindsOf(p)
	if len(kinds) == 0 || !complete {
		return nil
	}
	for _, x := range p.expressions {
		for _, unknown := range l.fields.of(p, kinds[0])[x] {
			if unknown.unknownField == "" || !l.isEverywhere(p, x, kinds, &unknown) {
				continue
			}
			names := make([]string, len(kinds))
			for i, kind := range kinds {
				names[i] = kind.Kind
			}
			l.report(p.document, UnknownField, x.field, unknown.line,
				fmt.Sprintf("%s has no field %s there: has() is always false, and reading it fails", strings.Join(names, ", "), unknown.unknownField),
				"correct the name. `kubectl explain` lists the fields")
		}
	}
	return nil
}

// kindsOf returns the known kinds that a policy matches, and whether that list is complete.
func (l *linter) kindsOf(p *policy) (kinds []schema.GroupVersionKind, complete bool) {
	complete = true
	for _, rule := range p.Spec.MatchConstraints.ResourceRules {
		for _, group := range rule.APIGroups {
			for _, resource := range rule.Resources {
				if group == "*" || strings.ContainsAny(resource, "*/") {
					complete = false
					continue
				}
				found := false
				for _, version := range rule.APIVersions {
					if kind, ok := l.kindOf(schema.GroupVersionResource{Group: group, Version: version, Resource: resource}); ok {
						found = true
						kinds = lists.AppendNew(kinds, kind)
					}
				}
				if !found && (isCustom(group) || len(rule.APIGroups) == 1) {
					complete = false
				}
			}
		}
	}
	return kinds, complete
}

func (l *linter) kindOf(resource schema.GroupVersionResource) (schema.GroupVersionKind, bool) {
	if !isCustom(resource.Group) {
		kind, ok := l.resourcesOf(resource.Group)[resource]
		return kind, ok
	}
	for _, definition := range l.definitions {
		if definition.Spec.Group == resource.Group && definition.Spec.Names.Plural == resource.Resource {
			kind := resource.GroupVersion().WithKind(definition.Spec.Names.Kind)
			return kind, schemasOf(definition)[kind] != nil
		}
	}
	return schema.GroupVersionKind{}, false
}
