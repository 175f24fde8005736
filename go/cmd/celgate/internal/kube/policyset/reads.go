package policyset

import (
	"maps"
	"slices"
	"strings"

	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	v1 "k8s.io/api/admissionregistration/v1"
)

// Path leads to a value: a variable such as "object", then fields and keys. It has no steps for the elements of lists.
type Path []string

// anyKey is a step for a key that is computed.
const anyKey = "*"

// Reads are the values on which a policy's decisions may depend. They are found in the syntax, so they may be too many.
type Reads struct {
	// whole are read with all that they contain. Of the others, only a string's text or a collection's size or keys matter.
	whole, shallow []Path
	// tested are the values of which only the presence or the type matters.
	tested []Path
}

// Tests reports whether it may matter that a value, or a part of it, exists.
func (r *Reads) Tests(value Path) bool {
	return slices.ContainsFunc(r.tested, func(tested Path) bool { return len(tested) >= len(value) && value.Overlaps(tested) })
}

// TestsKeys reports whether it may matter which keys a map has.
func (r *Reads) TestsKeys(value Path) bool {
	return slices.ContainsFunc(r.tested, func(tested Path) bool { return len(tested) > len(value) && value.Overlaps(tested) })
}

// Includes reports whether a value, or a part of it, may be read.
func (r *Reads) Includes(value Path) bool {
	return slices.ContainsFunc(r.whole, value.Overlaps) ||
		slices.ContainsFunc(r.shallow, func(read Path) bool { return len(read) >= len(value) && value.Overlaps(read) })
}

// Below returns the paths that are read below a variable, without the variable and up to their first computed key.
// values has those among them whose value matters.
func (r *Reads) Below(variable string) (all, values []Path) {
	for i, path := range slices.Concat(r.whole, r.shallow, r.tested) {
		computed := slices.Index(path, anyKey)
		if computed >= 0 {
			path = path[:computed]
		}
		if path[0] != variable {
			continue
		}
		all = append(all, path[1:])
		if computed < 0 && i < len(r.whole)+len(r.shallow) {
			values = append(values, path[1:])
		}
	}
	return all, values
}

// Overlaps reports whether one of two paths may be a prefix of the other. Only other may have computed keys.
func (p Path) Overlaps(other Path) bool {
	n := min(len(p), len(other))
	return slices.EqualFunc(p[:n], other[:n], func(a, b string) bool { return a == b || b == anyKey })
}

// Reads returns what the expressions with one of the roles read, also through variables.
func (p *Policy) Reads(roles ...Role) *Reads {
	var texts []string
	for _, e := range p.Expressions() {
		if e.Role != Variable && slices.Contains(roles, e.Role) {
			texts = append(texts, e.Text)
		}
	}
	return p.ReadsOf(texts...)
}

// ReadsOfValidation is like ReadsOf for one of the policy's validations.
func (p *Policy) ReadsOfValidation(index int) *Reads {
	reads, ok := p.validationReads.Load(index)
	if !ok {
		reads = p.ReadsOf(p.Spec.Validations[index].Expression)
		p.validationReads.Store(index, reads)
	}
	return reads.(*Reads)
}

// ReadsOf returns what expressions read, also through the policy's variables. One with a syntax error reads nothing.
func (p *Policy) ReadsOf(texts ...string) *Reads {
	a := &readAnalysis{declared: p.Spec.Variables, variables: map[string][]Path{}}
	for _, text := range texts {
		if tree := Parse(text); tree != nil {
			a.use(tree.Expr(), nil)
		}
	}
	if all := (Path{"variables"}); a.Includes(all) {
		origins := a.step([]Path{all}, anyKey)
		a.whole = append(a.whole, origins...)
	}
	return &a.Reads
}

type readAnalysis struct {
	Reads
	// declared are the policy's variables, and variables the results for those that were read.
	declared  []v1.Variable
	variables map[string][]Path
}

// scope has the origins of the variables of macros.
type scope map[string][]Path

// maxOrigins bounds the work for an expression. A value with more origins counts as read.
const maxOrigins = 64

// use records that an expression's whole value matters.
func (a *readAnalysis) use(e celast.Expr, s scope) {
	origins := a.origins(e, s)
	a.whole = append(a.whole, origins...)
}

// origins returns the values that an expression passes on, and records those that it consumes.
func (a *readAnalysis) origins(e celast.Expr, s scope) (paths []Path) {
	switch e.Kind() {
	case celast.IdentKind:
		if bound, ok := s[e.AsIdent()]; ok {
			return bound
		}
		return []Path{{strings.TrimPrefix(e.AsIdent(), ".")}}
	case celast.SelectKind:
		paths = a.step(a.origins(e.AsSelect().Operand(), s), e.AsSelect().FieldName())
	case celast.ListKind:
		paths = a.union(e.AsList().Elements(), s)
	case celast.MapKind:
		for _, entry := range e.AsMap().Entries() {
			a.use(entry.AsMapEntry().Key(), s)
			a.use(entry.AsMapEntry().Value(), s)
		}
	case celast.StructKind:
		for _, field := range e.AsStruct().Fields() {
			a.use(field.AsStructField().Value(), s)
		}
	case celast.CallKind:
		paths = a.call(e.AsCall(), s)
	}
	slices.SortFunc(paths, slices.Compare)
	paths = slices.CompactFunc(paths, slices.Equal)
	if len(paths) > maxOrigins {
		a.whole = append(a.whole, paths...)
		return nil
	}
	return paths
}

func (a *readAnalysis) union(all []celast.Expr, s scope) (paths []Path) {
	for _, e := range all {
		paths = append(paths, a.origins(e, s)...)
	}
	return paths
}

// step returns the values under a key. One of `variables` is the value of its expression.
func (a *readAnalysis) step(parents []Path, key string) (paths []Path) {
	for _, parent := range parents {
		if len(parent) > 1 || parent[0] != "variables" {
			paths = append(paths, append(slices.Clip(parent), key))
			continue
		}
		for _, v := range a.declared {
			if v.Name != key && key != anyKey {
				continue
			}
			if _, known := a.variables[v.Name]; !known {
				a.variables[v.Name] = nil // a variable may name itself
				if tree := Parse(v.Expression); tree != nil {
					a.variables[v.Name] = a.origins(tree.Expr(), nil)
				}
			}
			paths = append(paths, a.variables[v.Name]...)
		}
	}
	return paths
}

func (a *readAnalysis) call(call celast.CallExpr, s scope) []Path {
	args := call.Args()
	if call.IsMemberFunction() {
		args = append([]celast.Expr{call.Target()}, args...)
	}
	switch name := call.FunctionName(); {
	case len(args) == 0:
	case name == operators.Index, name == operators.OptIndex, name == operators.OptSelect:
		parents := a.origins(args[0], s)
		if key, ok := args[1].AsLiteral().(types.String); ok {
			return a.step(parents, string(key))
		}
		a.use(args[1], s)
		if args[1].Kind() == celast.LiteralKind {
			return slices.Clone(parents)
		}
		return append(a.step(parents, anyKey), parents...)
	case name == operators.Conditional:
		a.use(args[0], s)
		return a.union(args[1:], s)
	case slices.Contains([]string{operators.Add, "dyn", "or", "orValue", "value", "of", "flatten"}, name):
		return a.union(args, s)
	case name == operators.Has, name == "hasValue", name == "type",
		(name == operators.Equals || name == operators.NotEquals) && args[1].AsLiteral() == types.NullValue:
		origins := a.union(args, s)
		a.tested = append(a.tested, origins...)
	case name == "size", name == operators.In:
		for _, arg := range args[:len(args)-1] {
			a.use(arg, s)
		}
		origins := a.origins(args[len(args)-1], s)
		a.shallow = append(a.shallow, origins...)
	case len(args) >= 3 && args[1].Kind() == celast.IdentKind && slices.Contains(loops, name):
		return a.loop(name, args, s)
	default:
		for _, arg := range args {
			a.use(arg, s)
		}
	}
	return nil
}

// loops are the macros whose receiver is followed by one or two variables.
var loops = []string{"all", "exists", "exists_one", "existsOne", "filter", "map", "optMap", "optFlatMap", "transformList", "transformMap", "transformMapEntry"}

func (a *readAnalysis) loop(name string, args []celast.Expr, outer scope) []Path {
	elements := a.origins(args[0], outer)
	a.shallow = append(a.shallow, elements...)
	inner := scope{}
	body := args[2:]
	maps.Copy(inner, outer)
	inner[args[1].AsIdent()] = elements
	if len(body) > 1 && name != "map" {
		inner[args[1].AsIdent()] = nil
		inner[body[0].AsIdent()] = append(a.step(elements, anyKey), elements...)
		body = body[1:]
	}
	for _, condition := range body[:len(body)-1] {
		a.use(condition, inner)
	}
	last := body[len(body)-1]
	if slices.Contains([]string{"map", "optMap", "optFlatMap", "transformList"}, name) {
		return slices.Clone(a.origins(last, inner))
	}
	a.use(last, inner)
	if name == "filter" {
		return slices.Clone(elements)
	}
	return nil
}
