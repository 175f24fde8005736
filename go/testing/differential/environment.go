package differential

import (
	"fmt"
	"math"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"k8s.io/apimachinery/pkg/util/version"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/apiserver/pkg/cel/library"
	"k8s.io/apiserver/pkg/cel/openapi"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/celgate/celgate/go/internal/cabi/expression"
	"github.com/celgate/celgate/go/internal/serverversion"
	"github.com/celgate/celgate/go/internal/timezone"
)

// Variable is a variable of expressions. Its value is the root of the record at the same position.
type Variable struct {
	Name string
	Type *cel.Type
	// Schema declares the variable's type if it is set. Type is then an object type with the schema's name.
	Schema *spec.Schema
}

// Positions in variables, which are also the roots of the record.
const (
	rootObject = iota
	rootOldObject
	rootParams
	rootRequest
	rootNamespace
	rootBool
	rootInt
	rootUint
	rootDouble
	rootString
	rootInts
	rootStrings
	rootCounts
	rootAny
	rootTexts
	rootNumbers
	rootCustom
	rootText
	rootLong
	rootPatterns
	rootNothing
	rootUnbound
)

// variables has the variables of a policy, and others with the types that a policy's own variables can have.
var variables = []Variable{
	rootObject:    {Name: "object", Type: cel.DynType},
	rootOldObject: {Name: "oldObject", Type: cel.DynType},
	rootParams:    {Name: "params", Type: cel.DynType},
	rootRequest:   {Name: "request", Type: plugincel.BuildRequestType().CelType()},
	rootNamespace: {Name: "namespaceObject", Type: plugincel.BuildNamespaceType().CelType()},
	rootBool:      {Name: "aBool", Type: cel.BoolType},
	rootInt:       {Name: "anInt", Type: cel.IntType},
	rootUint:      {Name: "aUint", Type: cel.UintType},
	rootDouble:    {Name: "aDouble", Type: cel.DoubleType},
	rootString:    {Name: "aString", Type: cel.StringType},
	rootInts:      {Name: "ints", Type: cel.ListType(cel.IntType)},
	rootStrings:   {Name: "strings", Type: cel.ListType(cel.StringType)},
	rootCounts:    {Name: "counts", Type: cel.MapType(cel.StringType, cel.IntType)},
	rootAny:       {Name: "any", Type: cel.DynType},
	// Long texts of fixed content.
	rootTexts: {Name: "texts", Type: cel.MapType(cel.StringType, cel.StringType)},
	// These have the same value in all inputs.
	rootNumbers:  {Name: "numbers", Type: cel.DynType},
	rootCustom:   {Name: "crd", Type: cel.DynType},
	rootText:     {Name: "text", Type: cel.DynType},
	rootLong:     {Name: "long", Type: cel.DynType},
	rootPatterns: {Name: "patterns", Type: cel.DynType},
	rootNothing:  {Name: "nothing", Type: cel.DynType},
	// Declared but without a value, as the authorizer is in some expressions.
	rootUnbound: {Name: "unbound", Type: cel.DynType},
}

const (
	authorizerName      = "authorizer"
	requestResourceName = "authorizer.requestResource"
)

// Engines has Kubernetes' environment for stored expressions, in cel-go and in the core.
type Engines struct {
	upstream *cel.Env
	// tracing is upstream, but keeps the macro calls of expressions.
	tracing *cel.Env
	ours    *expression.Environment
	// tracked is ours with cost counted as cel-go counts it, which must give the same results.
	tracked *expression.Environment
}

// NewEngines returns engines with only these variables.
func NewEngines(variables []Variable) (*Engines, error) {
	return newEngines(variables, environment.VersionedOptions{}, expression.Declarations{})
}

// NewVersionEngines returns engines with only these variables, in the environment for new expressions of a minor
// version.
func NewVersionEngines(variables []Variable, minor uint) (*Engines, error) {
	return newEngines(variables, environment.VersionedOptions{}, expression.Declarations{MinorVersion: &minor})
}

// NewPolicyEngines returns engines with the variables of a policy, declared as upstream's plugin declares them, and a
// few others.
func NewPolicyEngines() (*Engines, error) { return NewAuthorizerEngines(variables) }

// NewAuthorizerEngines returns engines with these variables and the authorizer, which [BindAuthorizer] and [Answer] provide.
func NewAuthorizerEngines(variables []Variable) (*Engines, error) {
	engines, err := newEngines(variables, environment.VersionedOptions{
		EnvOptions: []cel.EnvOption{
			cel.Variable(authorizerName, library.AuthorizerType),
			cel.Variable(requestResourceName, library.ResourceCheckType),
		},
		DeclTypes: []*apiservercel.DeclType{plugincel.BuildNamespaceType(), plugincel.BuildRequestType()},
	}, expression.Declarations{RequestResource: &expression.Resource{
		Group: theResource.Group, Resource: theResource.Resource, Subresource: theSubresource, Namespace: theNamespace, Name: theName,
	}})
	if err == nil && serverversion.Minor < 37 {
		engines.upstream, err = withGuardedRange(engines.upstream)
	}
	return engines, err
}

// Environments returns the environments of cel-go and of the core.
func (e *Engines) Environments() (*cel.Env, *expression.Environment) { return e.upstream, e.ours }

// newEngines declares the variables in both engines.
func newEngines(variables []Variable, upstream environment.VersionedOptions, declarations expression.Declarations) (*Engines, error) {
	declarations.Variables, declarations.Answers = []expression.Variable{}, []string{timezone.Kind}
	declarations.ServerMinorVersion = serverversion.Minor
	for _, v := range variables {
		declared, kind := expression.Variable{Name: v.Name, Type: typeOf(v.Type)}, v.Type
		if v.Schema != nil {
			declared.Schema, kind = v.Schema, cel.DynType
			if declType := openapi.SchemaDeclType(v.Schema, true); declType != nil {
				declType = declType.MaybeAssignTypeName(v.Type.TypeName())
				upstream.DeclTypes, kind = append(upstream.DeclTypes, declType), declType.CelType()
			}
		}
		upstream.EnvOptions = append(upstream.EnvOptions, cel.Variable(v.Name, kind))
		declarations.Variables = append(declarations.Variables, declared)
	}
	upstream.IntroducedVersion = version.MajorMinor(1, 0)
	env, err := upstreamEnv(upstream, declarations.MinorVersion)
	if err != nil {
		return nil, fmt.Errorf("upstream's environment: %w", err)
	}
	engines := &Engines{upstream: env}
	if engines.tracing, err = env.Extend(cel.EnableMacroCallTracking()); err != nil {
		return nil, err
	}
	if engines.ours, err = expression.NewEnvironment(declarations); err != nil {
		return nil, err
	}
	declarations.Tracked = true
	engines.tracked, err = expression.NewEnvironment(declarations)
	return engines, err
}

func upstreamEnv(options environment.VersionedOptions, minor *uint) (*cel.Env, error) {
	compatible := version.MajorMinor(math.MaxUint32, math.MaxUint32)
	if minor != nil {
		compatible = version.MajorMinor(1, *minor)
	}
	set, err := environment.MustBaseEnvSet(compatible).Extend(options)
	if err != nil {
		return nil, err
	}
	if minor != nil {
		return set.NewExpressionsEnv(), nil
	}
	return set.StoredExpressionsEnv(), nil
}

// typeOf returns a type as the core's declarations have it.
func typeOf(t *cel.Type) expression.Type {
	name := t.TypeName()
	if t.Kind() == types.DynKind {
		name = "dyn"
	}
	declared := expression.Type{Name: name}
	if t.DeclaredTypeName() == "wrapper("+name+")" {
		return expression.Type{Name: "wrapper", Parameters: []expression.Type{declared}}
	}
	for _, parameter := range t.Parameters() {
		declared.Parameters = append(declared.Parameters, typeOf(parameter))
	}
	return declared
}
