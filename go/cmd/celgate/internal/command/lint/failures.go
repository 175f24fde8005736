package lint

import (
	"fmt"
	"slices"

	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	v1 "k8s.io/api/admissionregistration/v1"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/evaluator"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// reportFailure reports why an expression failed in a trial, if that is a mistake in the policy.
func (l *linter) reportFailure(p *policy, b *binding, t *Request, x *expression, value ref.Val) {
	failed := evaluator.FailureOf(value)
	if failed == nil || l.recordTypeError(p, t, failed) {
		return
	}
	origin := p.originOf(failed)
	if x.Role == message {
		line := 1
		if origin == x {
			line = x.line(failed.Node)
		}
		if p.Spec.Validations[x.Index].Message == "" {
			l.report(p.document, MessageExpression, x.Field, line,
				fmt.Sprintf("on %s of %s, the messageExpression fails: %s. Users then see the text of the expression",
					t.Operation, t.aKind(), p.redact(message, failed.Error())),
				"add a message, which is shown instead, or read only fields that are always present")
		}
		return
	}
	key, missing := failed.MissingKey()
	if !missing {
		return // such as a quantity that cannot be parsed
	}
	read := origin.readOf(failed.Node, key)
	if read == nil {
		return
	}
	line := origin.line(read.node.ID())
	field := origin.Field
	consequence := "the expression fails, and " + p.onFailure()
	root := origin.rootOf(read.node, p)
	isObject := root == plugincel.ObjectVarName || root == plugincel.OldObjectVarName
	switch {
	case root == plugincel.ObjectVarName && t.Object == nil:
		l.report(p.document, NullObject, field, line, "object is null on DELETE: "+consequence,
			"read oldObject on DELETE, or remove DELETE from operations")
	case root == plugincel.OldObjectVarName && t.OldObject == nil:
		l.report(p.document, NullObject, field, line, "oldObject is null on CREATE: "+consequence,
			"write oldObject == null || … before it, or remove CREATE from operations")
	case root == plugincel.ParamsVarName:
		if b != nil && b.Spec.ParamRef == nil {
			l.report(b.document, MissingParam, "spec", 0,
				fmt.Sprintf("the binding has no paramRef, and params is null in policy %s: %s", p.Name, consequence), "add a paramRef")
		}
	case isObject && l.fields.isUnknown(p, origin, t.Subject().GroupVersionKind(), key):
		l.report(p.document, UnknownField, field, line,
			fmt.Sprintf("%s has no field %s: %s", t.aKind(), read.text, consequence),
			"correct the name, or exclude the kind first, with object.kind or with a separate rule")
	case isObject:
		l.report(p.document, OptionalField, field, line,
			fmt.Sprintf("%s may have no %s: %s", t.aKind(), read.text, consequence), origin.presenceAdvice(read))
	case root == plugincel.NamespaceVarName && x.Role == matchCondition: // reported by its own rule
	case root != "":
		l.report(p.document, OptionalField, field, line,
			fmt.Sprintf("a request may have no %s: %s", read.text, consequence), origin.presenceAdvice(read))
	}
}

// onFailure describes the effect of the policy's failurePolicy.
func (p *policy) onFailure() string {
	if p.Spec.FailurePolicy != nil && *p.Spec.FailurePolicy == v1.Ignore {
		if len(p.Mutations) > 0 {
			return "failurePolicy Ignore admits the object unchanged"
		}
		return "failurePolicy Ignore admits the request unchecked"
	}
	return "failurePolicy Fail denies the request"
}

// mayBeNull reports whether an expression contains a conditional or null, and so may have no value.
func (x *expression) mayBeNull() bool {
	return x.has(func(node celast.Expr) bool { return isCall(node, "_?_:_") || node.AsLiteral() == types.NullValue })
}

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
