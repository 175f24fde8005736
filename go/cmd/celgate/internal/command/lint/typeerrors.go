package lint

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/google/cel-go/common/operators"
	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apiextensionsvalidation "k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/cel/openapi/resolver"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	generatedopenapi "k8s.io/kubernetes/pkg/generated/openapi"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/evaluator"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// fieldChecker finds unknown fields and other type errors with the server's type checking, one kind at a time.
type fieldChecker struct {
	l       *linter
	builtIn func() resolver.SchemaResolver
	// check caches the schemas that it has encoded.
	check   func(*v1.ValidatingAdmissionPolicy) []v1.ExpressionWarning
	schemas map[schema.GroupVersionKind]*spec.Schema
}

func newFieldChecker(l *linter) *fieldChecker {
	f := &fieldChecker{
		l: l,
		builtIn: sync.OnceValue(func() resolver.SchemaResolver {
			return resolver.NewDefinitionsSchemaResolver(generatedopenapi.GetOpenAPIDefinitions, legacyscheme.Scheme)
		}),
		schemas: map[schema.GroupVersionKind]*spec.Schema{},
	}
	f.check = (&validating.TypeChecker{SchemaResolver: f, RestMapper: namedByKind{}}).Check
	if l.server.Upstream {
		f.check = (&upstream.TypeChecker{SchemaResolver: f, RestMapper: namedByKind{}}).Check
	}
	return f
}

// namedByKind takes the name of a resource for that of its kind. The type checker asks for nothing else.
type namedByKind struct{ meta.RESTMapper }

// KindsFor implements meta.RESTMapper.
func (namedByKind) KindsFor(resource schema.GroupVersionResource) ([]schema.GroupVersionKind, error) {
	return []schema.GroupVersionKind{resource.GroupVersion().WithKind(resource.Resource)}, nil
}

// errorText matches an error with the lines of the expression below it.
var errorText = regexp.MustCompile(`ERROR: <input>:(\d+):(\d+): (?:undefined field '([^']+)')?.*(?:\n \|.*)*`)

// of returns the type errors of an expression for a kind.
func (f *fieldChecker) of(p *policy, x *expression, kind schema.GroupVersionKind) []typeError {
	if _, ok := p.typeErrors[kind]; !ok {
		p.typeErrors[kind] = f.checkKind(p, kind)
	}
	return lists.Filter(p.typeErrors[kind], func(e typeError) bool { return e.expression == x })
}

// checkKind passes all expressions as validations, because the server only type-checks validations and messages.
func (f *fieldChecker) checkKind(p *policy, kind schema.GroupVersionKind) (found []typeError) {
	tried := &v1.ValidatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: p.Name}, Spec: p.Spec}
	tried.Spec.MatchConstraints = &v1.MatchResources{ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
		Rule: v1.Rule{APIGroups: []string{kind.Group}, APIVersions: []string{kind.Version}, Resources: []string{kind.Kind}},
	}}}}
	tried.Spec.Validations = nil
	for _, x := range p.expressions {
		text := x.Text
		if x.Role == mutation {
			text = "true" // type checking does not know the types of mutations
		}
		tried.Spec.Validations = append(tried.Spec.Validations, v1.Validation{Expression: text})
	}
	for _, warning := range f.check(tried) {
		var index int
		if _, err := fmt.Sscanf(warning.FieldRef, "spec.validations[%d]", &index); err != nil {
			continue
		}
		for _, match := range errorText.FindAllStringSubmatch(warning.Warning, -1) {
			line, _ := strconv.Atoi(match[1])
			column, _ := strconv.Atoi(match[2])
			found = append(found, typeError{p.expressions[index], kind, line, column, match[0], match[3]})
		}
	}
	return found
}

// isUnknown reports whether an expression reads a field that a kind does not have.
func (f *fieldChecker) isUnknown(p *policy, x *expression, kind schema.GroupVersionKind, name string) bool {
	return slices.ContainsFunc(f.of(p, x, kind), func(e typeError) bool { return e.unknownField == name })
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
func checkFields(l *linter, p *policy) {
	kinds, complete := l.kindsOf(p)
	if len(kinds) == 0 || !complete {
		return
	}
	for _, x := range p.expressions {
		for _, unknown := range l.fields.of(p, x, kinds[0]) {
			if unknown.unknownField == "" || !l.isEverywhere(p, x, kinds, &unknown) {
				continue
			}
			names := lists.Map(kinds, func(kind schema.GroupVersionKind) string { return kind.Kind })
			l.report(p.document, UnknownField, x.Field, unknown.line,
				fmt.Sprintf("%s has no field %s there: has() is always false, and reading it fails", strings.Join(names, ", "), unknown.unknownField),
				"correct the name. `kubectl explain` lists the fields")
		}
	}
}

// typeError is an error that the server's type checking finds in an expression.
type typeError struct {
	expression   *expression
	kind         schema.GroupVersionKind
	line, column int
	// text is the server's message, including the source line.
	text string
	// unknownField is the name of a field that the kind does not have, or "".
	unknownField string
}

var noOverload = regexp.MustCompile(`found no matching overload for '([^']+)' applied to '([^']+)'`)

// isCertain reports whether an operation is wrong for all values. Other errors need a trial: the type checker treats
// Secret data and creationTimestamp as bytes and timestamps, but expressions get strings. Expressions can also compare
// values with null and integers with other numbers, and combine lists of different types.
func (e *typeError) isCertain() bool {
	match := noOverload.FindStringSubmatch(e.text)
	if match == nil || match[1] == operators.Conditional {
		return false
	}
	operands := sets.New(strings.FieldsFunc(match[2], func(r rune) bool { return strings.ContainsRune("(),. ", r) })...)
	certain := sets.New("int", "uint", "double", "string", "bool")
	if match[1] == operators.In {
		certain.Insert("list")
	}
	return certain.IsSuperset(operands) && operands.HasAny("string", "bool")
}

// isAt reports whether two errors are the same, ignoring the kind.
func (e *typeError) isAt(other typeError) bool {
	return e.line == other.line && e.column == other.column && e.unknownField == other.unknownField
}

// recordTypeError records and reports whether an expression failed in a trial because of an error that type checking finds, too.
func (l *linter) recordTypeError(p *policy, t *Request, failed *evaluator.Failure) bool {
	if !failed.IsNoSuchOverload() {
		return false
	}
	x := p.originOf(failed)
	kind := t.Subject().GroupVersionKind()
	if kinds, _ := l.kindsOf(p); !slices.Contains(kinds, kind) {
		return false // with wildcards in its rule, the server does not check the kind
	}
	at := x.AST.SourceInfo().GetStartLocation(failed.Node)
	for _, e := range l.fields.of(p, x, kind) {
		if e.unknownField == "" && e.line == at.Line() && e.column == at.Column()+1 {
			p.provenErrors[e] = true
			return true
		}
	}
	return false
}

// checkTypes reports type errors as the server does in the policy's status, with the messages for all kinds. It needs
// the trials, because an error that affects only some kinds may be guarded by a test of the kind.
func checkTypes(l *linter, p *policy) {
	kinds, complete := l.kindsOf(p)
	for _, x := range p.expressions {
		line := 0
		var texts []string
		for _, kind := range kinds {
			text := ""
			for _, e := range l.fields.of(p, x, kind) {
				if e.unknownField == "" && (p.provenErrors[e] || complete && e.isCertain() && l.isEverywhere(p, x, kinds, &e)) {
					text += "\n" + e.text
					line = cmp.Or(line, e.line)
				}
			}
			if text != "" {
				texts = append(texts, fmt.Sprintf("%s: %s", kind, text[1:]))
			}
		}
		if len(texts) > 0 {
			l.report(p.document, TypeError, x.Field, line, strings.Join(texts, "\n"), "use a value of the field's type. `kubectl explain` shows it")
		}
	}
}

// isEverywhere reports whether an expression has an error for all kinds.
func (l *linter) isEverywhere(p *policy, x *expression, kinds []schema.GroupVersionKind, e *typeError) bool {
	return !slices.ContainsFunc(kinds, func(kind schema.GroupVersionKind) bool {
		return !slices.ContainsFunc(l.fields.of(p, x, kind), e.isAt)
	})
}
