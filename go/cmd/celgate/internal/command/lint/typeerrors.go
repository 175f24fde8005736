package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/google/cel-go/common/operators"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/evaluator"
)

// typeError is an error that the server's type checking finds in an expression.
type typeError struct {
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

// provenError is a type error that made an expression fail in a trial.
type provenError struct {
	expression *expression
	kind       schema.GroupVersionKind
	error      typeError
}

// recordTypeError records and reports whether an expression failed in a trial because of an error that type checking finds, too.
func (l *linter) recordTypeError(p *policy, t *trial, failed *evaluator.Failure) bool {
	if !failed.IsNoSuchOverload() {
		return false
	}
	x := p.originOf(failed)
	kind := t.any().GroupVersionKind()
	if kinds, _ := l.kindsOf(p); !slices.Contains(kinds, kind) {
		return false // with wildcards in its rule, the server does not check the kind
	}
	at := x.ast.SourceInfo().GetStartLocation(failed.Node)
	for _, e := range l.fields.of(p, kind)[x] {
		if e.unknownField == "" && e.line == at.Line() && e.column == at.Column()+1 {
			p.provenErrors[provenError{x, kind, e}] = true
			return true
		}
	}
	return false
}

// checkTypes reports type errors as the server does in the policy's status, with the messages for all kinds. It needs
// the trials, because an error that affects only some kinds may be guarded by a test of the kind.
func checkTypes(l *linter, p *policy) error {
	kinds, complete := l.kindsOf(p)
	for _, x := range p.expressions {
		line := 0
		var texts []string
		for _, kind := range kinds {
			text := ""
			for _, e := range l.fields.of(p, kind)[x] {
				if e.unknownField == "" && (p.provenErrors[provenError{x, kind, e}] || complete && e.isCertain() && l.isEverywhere(p, x, kinds, &e)) {
					text += "\n" + e.text
					if line == 0 {
						line = e.line
					}
				}
			}
			if text != "" {
				texts = append(texts, fmt.Sprintf("%s: %s", kind, text[1:]))
			}
		}
		if len(texts) > 0 {
			l.report(p.document, TypeError, x.field, line, strings.Join(texts, "\n"), "use a value of the field's type. `kubectl explain` shows it")
		}
	}
	return nil
}

// isEverywhere reports whether an expression has an error for all kinds.
func (l *linter) isEverywhere(p *policy, x *expression, kinds []schema.GroupVersionKind, e *typeError) bool {
	return !slices.ContainsFunc(kinds, func(kind schema.GroupVersionKind) bool {
		return !slices.ContainsFunc(l.fields.of(p, kind)[x], e.isAt)
	})
}
