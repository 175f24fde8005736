package growth

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/decls"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"

	"github.com/celgate/celgate/go/testing/differential"
)

// Call is an expression over the arguments a, b and c.
type Call struct {
	Body string
	// Arguments are expressions. They name inputs as input.strings.
	Arguments []string
	// Fails means that the result is an error.
	Fails bool
	// HasSize means that the result is of a type whose values can be large.
	HasSize bool
	// Costly means that the call exceeds the cost limit at the second size already.
	Costly bool
}

func (c Call) String() string { return strings.Join(append([]string{c.Body}, c.Arguments...), " ; ") }

var (
	inputUse    = regexp.MustCompile(`\binput\.(\w+)`)
	argumentUse = regexp.MustCompile(`'[^']*'|\b[a-c]\b`)
)

func (c Call) grows() bool { return inputUse.MatchString(c.String()) }

// argument returns the source of an argument. The second one reads other copies of the inputs than the first.
func (c Call) argument(i int) string {
	return inputUse.ReplaceAllString(c.Arguments[i], "(${1}"+copies[i%len(copies)]+".value)")
}

// inlined returns the call as a policy would have it, which the prefilter can take.
func (c Call) inlined() string {
	return argumentUse.ReplaceAllStringFunc(c.Body, func(name string) string {
		if i := int(name[0] - 'a'); len(name) == 1 && i < len(c.Arguments) {
			return "(" + c.argument(i) + ")"
		}
		return name
	})
}

// repeated returns an expression that computes the arguments once, and the call in each round.
func (c Call) repeated() string {
	// The innermost loop keeps the core from taking the call for an invariant.
	round := fmt.Sprintf("[a].all(a, type(%s) == type || true)", c.Body)
	return c.withArguments(fmt.Sprintf("lists.range(outer).all(r1, r.all(r2, r.all(r3, %s)))", round))
}

// collected is like repeated, and keeps the results of all rounds.
func (c Call) collected() string {
	round := fmt.Sprintf("[a].map(a, %s)", c.Body)
	return c.withArguments(fmt.Sprintf("lists.range(outer).map(r1, r.map(r2, r.map(r3, %s))).size() > 0", round))
}

// withArguments binds the arguments, and the list r, around loops.
func (c Call) withArguments(loops string) string {
	source := fmt.Sprintf("[lists.range(side)].all(r, %s)", loops)
	if len(c.Arguments) == 0 {
		return fmt.Sprintf("[0].all(a, %s)", source)
	}
	for i := range slices.Backward(c.Arguments) {
		source = fmt.Sprintf("[%s].all(%c, %s)", c.argument(i), 'a'+i, source)
	}
	return source
}

// dynamic returns the call with arguments of type dyn, as the fields of objects are. Many overloads then cost only 1.
func (c Call) dynamic() Call {
	c.Arguments = slices.Clone(c.Arguments)
	for i, argument := range c.Arguments {
		c.Arguments[i] = "dyn(" + argument + ")"
	}
	return c
}

// Calls returns the calls of a directory, and one for each overload whose arguments have no size. It fails if another overload
// or a macro has no call with an input.
func (e *Engines) Calls(dir string) ([]Call, error) {
	cases, err := differential.ReadCases(dir)
	if err != nil {
		return nil, err
	}
	var calls []Call
	called := map[string]bool{}
	for _, line := range cases {
		variants, err := e.variants(parseCall(line.Expression), called)
		if err != nil {
			return nil, fmt.Errorf("%s: %s: %w", line.Place, line.Expression, err)
		}
		calls = append(calls, variants...)
	}
	var missing []string
	functions := e.upstream.Functions()
	for _, name := range slices.Sorted(maps.Keys(functions)) {
		for _, overload := range functions[name].OverloadDecls() {
			if called[overload.ID()] || functions[name].IsDeclarationDisabled() {
				continue
			}
			if call, ok := scalarCall(name, overload); ok {
				calls = append(calls, call)
			} else {
				missing = append(missing, overload.ID())
			}
		}
	}
	for _, macro := range e.upstream.Macros() {
		if name := macroName(macro.Function(), macro.ArgCount()); !called[name] {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		return nil, fmt.Errorf("add calls with inputs to %s for: %s", dir, strings.Join(missing, ", "))
	}
	return calls, nil
}

func macroName(function string, arguments int) string {
	return fmt.Sprintf("%s:%d", function, arguments)
}

func parseCall(line string) Call {
	line, fails := strings.CutSuffix(line, " ; fails")
	parts := strings.Split(line, " ; ")
	return Call{Body: parts[0], Arguments: parts[1:], Fails: fails}
}

// variants returns a call, and its dynamic form if that costs less. It adds the overloads and macros of the
// call's body to called. A function of a later version of Kubernetes has no variants.
func (e *Engines) variants(call Call, called map[string]bool) ([]Call, error) {
	for _, use := range inputUse.FindAllStringSubmatch(call.String(), -1) {
		if !isInput(use[1]) {
			return nil, fmt.Errorf("there is no input %q", use[1])
		}
	}
	if _, known := e.upstream.Functions()["includes"]; !known && strings.Contains(call.Body, ".includes(") {
		return nil, nil
	}
	static, err := e.checkBody(call)
	if err != nil {
		return nil, err
	}
	for _, reference := range static.NativeRep().ReferenceMap() {
		if len(reference.OverloadIDs) == 1 && call.grows() {
			called[reference.OverloadIDs[0]] = true
		}
	}
	for _, macro := range static.NativeRep().SourceInfo().MacroCalls() {
		called[macroName(macro.AsCall().FunctionName(), len(macro.AsCall().Args()))] = true
	}
	_, isScalar := scalars[static.OutputType().TypeName()]
	call.HasSize = !isScalar
	cost, err := e.costOf(call)
	if err != nil {
		return nil, err
	}
	call.Costly = cost > differential.CostLimit
	// Some calls do not compile with dyn.
	dynamic := call.dynamic()
	if less, err := e.costOf(dynamic); err == nil && less < cost {
		dynamic.Costly = less > differential.CostLimit
		return []Call{call, dynamic}, nil
	}
	return []Call{call}, nil
}

// costOf returns the cost at the second size.
func (e *Engines) costOf(call Call) (uint64, error) {
	ours, free, err := e.compileOurs(call.repeated())
	if err != nil {
		return 0, err
	}
	defer free()
	return ours(Sizes[1], 1)(context.Background()).cost, nil
}

// checkBody checks the body alone, so that the calls within arguments do not count.
func (e *Engines) checkBody(call Call) (*cel.Ast, error) {
	options := []cel.EnvOption{cel.EnableMacroCallTracking()}
	for i := range call.Arguments {
		argument, issues := e.upstream.Compile(call.argument(i))
		if issues != nil {
			return nil, issues.Err()
		}
		options = append(options, cel.Variable(string(rune('a'+i)), argument.OutputType()))
	}
	env, err := e.upstream.Extend(options...)
	if err != nil {
		return nil, err
	}
	body, issues := env.Compile(call.Body)
	return body, issues.Err()
}

// scalars has a value of each type without a size. The int is no literal, which duration() rejects in Kubernetes 1.36.
var scalars = map[string]string{
	"bool": "true", "int": "3 + 4", "uint": "7u", "double": "7.5",
	"net.IP": "ip('2001:db8::1')", "net.CIDR": "cidr('2001:db8::/32')",
	types.DurationType.TypeName(): "duration('1h')", types.TimestampType.TypeName(): "timestamp('2020-01-02T03:04:05Z')",
}

// scalarCall returns a call of an overload, unless one of its arguments can grow.
func scalarCall(function string, overload *decls.OverloadDecl) (Call, bool) {
	// Kubernetes 1.36 declares this conversion, but does not implement it.
	call := Call{Fails: overload.ID() == "int64_to_duration"}
	var names []string
	for i, kind := range overload.ArgTypes() {
		value, ok := scalars[kind.TypeName()]
		if !ok {
			return Call{}, false
		}
		call.Arguments = append(call.Arguments, value)
		names = append(names, string(rune('a'+i)))
	}
	switch symbol, isOperator := operators.FindReverse(function); {
	case isOperator && len(names) == 1:
		call.Body = symbol + "a"
	case isOperator:
		call.Body = "a " + symbol + " b"
	case overload.IsMemberFunction():
		call.Body = fmt.Sprintf("a.%s(%s)", function, strings.Join(names[1:], ", "))
	default:
		call.Body = fmt.Sprintf("%s(%s)", function, strings.Join(names, ", "))
	}
	return call, true
}
