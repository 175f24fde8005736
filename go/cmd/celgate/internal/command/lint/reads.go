package lint

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/parser"
	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
)

// read is an access to a field, or to a key of a map.
type read struct {
	node celast.NavigableExpr
	// text is the source of the access, and parent the source of its operand.
	text, parent string
	// keyText is the source of an index, such as 'team' or variables.key. It is "" for a field.
	keyText string
}

// isCall reports whether a node is a call of one of the functions.
func isCall(node celast.Expr, functions ...string) bool {
	return slices.Contains(functions, node.AsCall().FunctionName())
}

// operandOf returns the operand of a select or index node, and the field, key or index, which is "" if it is computed.
// It returns nil for other nodes.
func operandOf(node celast.NavigableExpr) (operand celast.NavigableExpr, key string, indexed bool) {
	switch {
	case node.Kind() == celast.SelectKind:
		return node.Children()[0], node.AsSelect().FieldName(), false
	case isCall(node, operators.Index):
		if literal := node.AsCall().Args()[1]; literal.Kind() == celast.LiteralKind {
			key = fmt.Sprint(literal.AsLiteral().Value())
		}
		return node.Children()[0], key, true
	default:
		return nil, "", false
	}
}

// readOf returns the access to a missing key in the chain of accesses, such as a.b['c'], that a node is part of. It is the
// innermost, as that is read first.
func (x *expression) readOf(id int64, key string) *read {
	at := slices.IndexFunc(x.nodes, func(node celast.NavigableExpr) bool { return node.ID() == id })
	if at < 0 {
		return nil
	}
	var named, computed *read
	for node := outermost(x.nodes[at]); node != nil; {
		if isCall(node, operators.OptSelect, operators.OptIndex) { // its operand is read as usual
			node = node.Children()[0]
			continue
		}
		operand, name, indexed := operandOf(node)
		if operand != nil && (name == key || name == "" && indexed) {
			found := &read{node: node, parent: x.textOf(operand)}
			found.text = found.parent + "." + key
			if indexed {
				found.keyText = x.textOf(node.AsCall().Args()[1])
				found.text = found.parent + "[" + found.keyText + "]"
			}
			if name == key {
				named = found
			} else {
				computed = found
			}
		}
		node = operand
	}
	return cmp.Or(named, computed)
}

// outermost returns the last access in the chain that a node is part of.
func outermost(node celast.NavigableExpr) celast.NavigableExpr {
	for {
		parent, ok := node.Parent()
		if !ok {
			return node
		}
		if operand, _, _ := operandOf(parent); operand == nil || operand.ID() != node.ID() {
			return node
		}
		node = parent
	}
}

// textOf returns the source of a node with single quotes, because most expressions are inside YAML double quotes.
func (x *expression) textOf(node celast.Expr) string {
	text, err := cel.ExprToString(node, x.AST.SourceInfo())
	if err != nil {
		return "…"
	}
	if !strings.ContainsAny(text, `'\`) {
		text = strings.ReplaceAll(text, `"`, "'")
	}
	return strings.Join(strings.Fields(text), " ")
}

// rootOf returns the name of the policy variable, such as object, that a value comes from. It follows the variables of
// macros to their lists, and variables of the policy to their expressions.
func (x *expression) rootOf(node celast.NavigableExpr, p *policy) string {
	for operand, name, _ := operandOf(node); operand != nil; operand, name, _ = operandOf(node) {
		if operand.AsIdent() == plugincel.VariableVarName {
			for _, v := range p.expressions {
				if v.Role == variable && p.Spec.Variables[v.Index].Name == name {
					return v.rootOf(celast.NavigateAST(v.AST), p)
				}
			}
			return ""
		}
		node = operand
	}
	if name := node.AsIdent(); name != "" {
		for outer, ok := node.Parent(); ok; outer, ok = outer.Parent() {
			loop := outer.AsComprehension()
			if outer.Kind() == celast.ComprehensionKind && (loop.IterVar() == name || loop.IterVar2() == name) {
				return x.rootOf(outer.Children()[0], p)
			}
		}
		if isAccumulator(node) {
			return ""
		}
		return name
	}
	// A computed value takes the first root found: all parts of a list of containers come from one object.
	for _, inner := range node.Children() {
		if root := x.rootOf(inner, p); root != "" {
			return root
		}
	}
	return ""
}

// untyped are the variables whose keys the server does not unescape.
var untyped = []string{plugincel.ObjectVarName, plugincel.OldObjectVarName, plugincel.ParamsVarName}

// checkReads finds mistakes that are visible in expressions without evaluating them.
func checkReads(l *linter, p *policy) {
	for _, x := range p.expressions {
		for _, node := range x.nodes {
			name := selected(node)
			if real, escaped := unescaped(name); escaped && slices.Contains(untyped, x.rootOf(node, p)) {
				operand := x.textOf(node.Children()[0])
				effect := fmt.Sprintf("no object has the key %s: policies read keys as they are written in objects, unlike the rules of CRDs", name)
				l.report(p.document, EscapedKey, x.Field, x.line(node.ID()), effect,
					fmt.Sprintf("write '%s' in %s, and %s['%s']", real, operand, operand, real))
			}
			if name == "ephemeralContainers" && x.Role != message && l.missesSubresource(p, pods, "ephemeralcontainers", name) {
				l.report(p.document, EphemeralContainers, x.Field, x.line(node.ID()),
					"ephemeralContainers are only added through pods/ephemeralcontainers, which no rule matches: `kubectl debug` is not checked",
					"add pods/ephemeralcontainers to the resources of the rule for pods, with operation UPDATE")
			}
		}
		if found := unescapedSlash.FindStringSubmatch(x.Text); found != nil && p.Mutating {
			l.report(p.document, PatchError, x.Field, 1, "the patch fails, as the slash in "+found[1]+" separates two keys. Then "+p.onFailure(),
				"use jsonpatch.escapeKey, or write "+strings.ReplaceAll(found[1], "/", "~1"))
		}
		if x.Role == validation && p.reads("replicas") { // missesSubresource does not see a key such as spec['replicas']
			l.checkScale(p, x)
		}
	}
}

var (
	// containerField matches the paths that matter for init containers, too. Only sidecars may have probes and hooks.
	containerField = regexp.MustCompile(`^((?:.*template\.)?spec)\.containers\.((?:image|securityContext|resources|command|args|env|ports|volume).*)`)
	// oneContainer matches a loop that selects a container by its name.
	oneContainer = regexp.MustCompile(`ontainers\.(all\(\w+, \w+\.name != |(filter|exists)\(\w+, \w+\.name == )"`)
)

// checkInitContainers reports the first restriction on containers that an init container evades.
func checkInitContainers(l *linter, p *policy) {
	for _, x := range p.expressions {
		tree := x.Parse()
		paths, _ := p.ReadsOf(p.restrictions(tree, tree.Expr(), false, sets.New[string]())...).Below(plugincel.ObjectVarName)
		for _, path := range paths {
			found := containerField.FindStringSubmatch(strings.Join(path, "."))
			if x.Role == validation && found != nil && l.missesInitContainers(p, found[1], found[2]) {
				l.report(p.document, InitContainers, x.Field, 1, found[2]+" is checked for containers, but not for initContainers, which include sidecars",
					fmt.Sprintf("check (object.%s.containers + object.%[1]s.?initContainers.orValue([]))", found[1]))
				return
			}
		}
	}
}

// restrictions returns the texts of the conditions that an expression combines. It leaves out those that require some
// element or are about one named container, because an init container cannot evade them.
func (p *policy) restrictions(tree *celast.AST, e celast.Expr, negated bool, seen sets.Set[string]) []string {
	text, _ := parser.Unparse(e, tree.SourceInfo()) // an empty text reads nothing
	at := slices.IndexFunc(p.Spec.Variables, func(v v1.Variable) bool { return text == "variables."+v.Name })
	switch args := e.AsCall().Args(); {
	case at >= 0 && seen.Has(fmt.Sprint(at, negated)): // variables that use each other twice would take exponential time
		return nil
	case at >= 0:
		seen.Insert(fmt.Sprint(at, negated))
		tree = p.expressions[at].Parse()
		return p.restrictions(tree, tree.Expr(), negated, seen)
	case isCall(e, operators.LogicalNot):
		return p.restrictions(tree, args[0], !negated, seen)
	case isCall(e, branching...):
		return append(p.restrictions(tree, args[len(args)-2], negated, seen), p.restrictions(tree, args[len(args)-1], negated, seen)...)
	case !negated && isCall(e, operators.Exists, operators.ExistsOne), negated && isCall(e, operators.All), oneContainer.MatchString(text):
		return nil
	}
	return []string{text}
}

// missesInitContainers reports whether neither a policy nor a counterpart forbids the init containers of a PodSpec or
// reads their field. Another policy is no counterpart if it reads the field of containers, too.
func (l *linter) missesInitContainers(p *policy, spec, field string) bool {
	isPodSpec := spec != "spec" || p.matches(pods, "", v1.Create) || p.matches(pods, "", v1.Update)
	return isPodSpec && !slices.ContainsFunc(l.policies, func(other *policy) bool {
		reads := other.Reads(validation)
		isRead := func(path string) bool {
			steps := strings.Split("object."+spec+"."+path, ".")
			return reads.Includes(steps) || reads.Tests(steps)
		}
		paths, _ := reads.Below(plugincel.ObjectVarName)
		forbids := isRead("initContainers") && !strings.Contains(fmt.Sprint(paths), "initContainers ") // it reads none of their fields
		return (forbids || isRead("initContainers."+field)) && (other == p || !isRead("containers."+field))
	})
}

// checkNamespaceReads reports matchConditions that read namespaceObject.
func checkNamespaceReads(l *linter, p *policy) {
	for _, x := range p.expressions {
		if x.Role == matchCondition && x.has(func(node celast.Expr) bool { return node.AsIdent() == plugincel.NamespaceVarName }) {
			l.report(p.document, NamespaceInCondition, x.Field, 1,
				"namespaceObject is null in matchConditions, for every namespace. If the expression fails, "+p.onFailure(),
				"select by the namespace's labels with a namespaceSelector, or move the test into the validations or mutations")
		}
	}
}

// has reports whether any node of an expression satisfies test.
func (x *expression) has(test func(celast.Expr) bool) bool {
	return slices.ContainsFunc(x.nodes, func(node celast.NavigableExpr) bool { return test(node) })
}

// selected returns the field that a node such as a.b or a.?b reads, or "".
func selected(node celast.Expr) string {
	if isCall(node, operators.OptSelect) {
		return fmt.Sprint(node.AsCall().Args()[1].AsLiteral().Value())
	}
	return node.AsSelect().FieldName()
}

// missesSubresource reports whether a policy checks writes to a resource but not updates of its subresource, and no other policy that
// reads the same field does.
func (l *linter) missesSubresource(p *policy, resource schema.GroupResource, subresource, field string) bool {
	if !p.matches(resource, "", v1.Create) && !p.matches(resource, "", v1.Update) {
		return false
	}
	return !slices.ContainsFunc(l.policies, func(other *policy) bool { return other.matches(resource, subresource, v1.Update) && other.reads(field) })
}

func (p *policy) reads(field string) bool {
	return slices.ContainsFunc(p.expressions, func(x *expression) bool {
		return x.has(func(node celast.Expr) bool { return selected(node) == field })
	})
}

// unescaped returns the key that an escaped name means in CRD validation rules.
func unescaped(name string) (string, bool) {
	real := strings.NewReplacer("__dot__", ".", "__dash__", "-", "__slash__", "/", "__underscores__", "__").Replace(name)
	if inner, ok := strings.CutPrefix(name, "__"); ok && strings.HasSuffix(inner, "__") && real == name {
		real = strings.TrimSuffix(inner, "__") // a keyword, such as __namespace__
	}
	return real, real != name
}
