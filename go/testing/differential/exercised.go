package differential

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/google/cel-go/cel"
	celast "github.com/google/cel-go/common/ast"
)

// exercised records what the cases show of the overloads and macros of an environment.
type exercised struct {
	mutex sync.Mutex
	// internal has the overloads that only macros call. Expressions cannot call them.
	internal []string
	by       map[string]*results
}

// results records what the cases show of one overload or macro.
type results struct {
	// values counts the expressions with it that gave a value.
	values int
	// errors counts the expressions whose outermost call is this one, or may be, and that failed. If the argument
	// types are dynamic, several overloads are possible.
	errors int
	// costs has the different costs of expressions whose outermost call is certainly this one.
	costs map[string]bool
}

func newExercised(env *cel.Env, r *Report) *exercised {
	e := &exercised{by: map[string]*results{}}
	for name, function := range env.Functions() {
		for _, overload := range function.OverloadDecls() {
			if slices.Contains(macroOnly, name) {
				e.internal = append(e.internal, overload.ID())
			}
		}
	}
	for id := range r.coverage {
		e.by[id] = &results{costs: map[string]bool{}}
	}
	return e
}

// called returns the overloads that the outermost call of an expression may be, or the macro that it is. macros has
// all macro calls of the expression.
func called(c *Compiled, macros map[int64]celast.Expr) []string {
	ast := c.AST.NativeRep()
	root := ast.Expr()
	for root.Kind() == celast.CallKind && root.AsCall().FunctionName() == "dyn" {
		root = root.AsCall().Args()[0]
	}
	if call, found := macros[root.ID()]; found {
		return []string{macroOf(call)}
	}
	return ast.GetOverloadIDs(root.ID())
}

// add records a result of upstream's.
func (e *exercised) add(called, all []string, line string) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if strings.HasPrefix(line, "value") {
		for _, id := range all {
			if s := e.by[id]; s != nil {
				s.values++
			}
		}
	}
	for _, id := range called {
		s := e.by[id]
		switch {
		case s == nil:
			continue
		case len(called) == 1:
			s.costs[cost(line)] = true
		}
		if !strings.HasPrefix(line, "value") {
			s.errors++
		}
	}
}

// infallible matches the overloads that have no arguments or accept any.
var infallible = regexp.MustCompile(`^(format\.\w+|optional_none|to_dyn|list_includes_dyn_dyn)$`)

// constantCost matches the overloads whose cost does not depend on their arguments (cel-go's
// interpreter/runtimecost.go, apiserver's pkg/cel/library/cost.go). One size is enough for them.
var constantCost = regexp.MustCompile(`^(` + strings.Join([]string{
	`(add|subtract)_(duration|timestamp)_\w+`, `(bool|double|duration|int64|timestamp|uint64)_to_\w+`,
	`string_to_(bool|double|duration|int64|timestamp|uint64)`,
	`(greater|less)(_equals)?_(duration|timestamp)`, `negate_\w+`, `format\.\w+`, `optional_none`, `optional_(list|map)_\w+`, `size_string`, `to_dyn`,
}, "|") + `)$`)

// sizes is the number of different costs that the cases must show.
const sizes = 3

// Lacking returns what the case files do not show. Each overload and macro of the environment needs a value, an error
// if it can fail, and three costs if its cost depends on a size.
func (r *Report) Lacking() []string {
	if r.exercised == nil {
		return nil
	}
	var all []string
	for _, id := range sortedKeys(r.exercised.by) {
		s := r.exercised.by[id]
		if s.values == 0 {
			all = append(all, id+": no value")
		}
		if slices.Contains(r.exercised.internal, id) {
			continue
		}
		if s.errors == 0 && !infallible.MatchString(id) {
			all = append(all, id+": no error")
		}
		if len(s.costs) < sizes && !constantCost.MatchString(id) {
			all = append(all, fmt.Sprintf("%s: %d costs", id, len(s.costs)))
		}
	}
	return all
}

// print prints what the cases show of each overload and macro.
func (e *exercised) print(out io.Writer) {
	for _, id := range sortedKeys(e.by) {
		s := e.by[id]
		fmt.Fprintf(out, "%-60s %6d values, %6d errors, %4d costs\n", id, s.values, s.errors, len(s.costs))
	}
}
