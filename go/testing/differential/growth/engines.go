package growth

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/google/cel-go/cel"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/celgate/celgate/go/internal/cabi/expression"
	"github.com/celgate/celgate/go/testing/differential"
)

// budget is the cost limit of evaluations. The core's own limits apply to a whole policy, and so does this cost.
const budget = celconfig.RuntimeCELCostBudget

// Engines evaluates calls in cel-go and in the core.
type Engines struct {
	upstream *cel.Env
	ours     *expression.Environment
	scratch  *expression.Scratch
	values   *values
}

// NewEngines returns engines with all inputs as variables.
func NewEngines() (*Engines, error) {
	values := newValues()
	engines, err := differential.NewAuthorizerEngines(values.variables)
	if err != nil {
		return nil, err
	}
	upstream, ours := engines.Environments()
	return &Engines{upstream: upstream, ours: ours, scratch: expression.NewScratch(), values: values}, nil
}

// result is the outcome of an evaluation. failure is empty if it has a value.
type result struct {
	cost    uint64
	failure string
}

// isOwnLimit reports whether a limit that upstream does not have has ended the evaluation.
func (r result) isOwnLimit() bool {
	return r.cost <= budget && strings.HasSuffix(r.failure, "cost limit exceeded") || strings.Contains(r.failure, ": result exceeds ")
}

// evaluation has its inputs, and can run.
type evaluation func(context.Context) result

// program is an expression in one engine. It prepares an evaluation for a size and a number of rounds.
type program func(n, rounds int) evaluation

// compileOurs returns a program, which must not be used after free.
func (e *Engines) compileOurs(source string) (_ program, free func(), _ error) {
	compiled, _, err := e.ours.Compile(source)
	if err != nil {
		return nil, nil, err
	}
	roots := e.values.roots(source)
	return func(n, rounds int) evaluation {
		record := e.values.record(roots, n, rounds)
		return func(context.Context) result {
			line, err := compiled.Evaluate(e.scratch, record, budget, differential.Answer)
			if err != nil {
				return result{failure: err.Error()}
			}
			return parseResult(string(line))
		}
	}, compiled.Free, nil
}

// parseResult reads a line in the format of docs/reference/abi.md, "Expressions".
func parseResult(line string) result {
	kind, rest, _ := strings.Cut(line, "\t")
	digits, text, _ := strings.Cut(rest, "\t")
	cost, err := strconv.ParseUint(digits, 10, 64)
	if err != nil {
		return result{failure: line}
	}
	if kind == "value" {
		text = ""
	}
	return result{cost, text}
}

func (e *Engines) compileUpstream(source string, costLimit uint64) (program, error) {
	checked, issues := e.upstream.Compile(source)
	if issues != nil {
		return nil, issues.Err()
	}
	compiled, err := e.upstream.Program(checked, cel.CostLimit(costLimit), cel.InterruptCheckFrequency(celconfig.CheckFrequency))
	if err != nil {
		return nil, err
	}
	roots := e.values.roots(source)
	return func(n, rounds int) evaluation {
		activation := e.values.activation(roots, n, rounds)
		return func(ctx context.Context) (r result) {
			_, details, err := compiled.ContextEval(ctx, activation)
			if cost := details.ActualCost(); cost != nil {
				r.cost = *cost
			}
			if err != nil {
				r.failure = err.Error()
			}
			return r
		}
	}, nil
}

// Validate checks that a call measures what it says: at the smallest size, it has a value unless it is marked as failing, and
// both engines repeat it to the end.
func (e *Engines) Validate(call Call) error {
	return errors.Join(e.expect(call.inlined(), call.Fails), e.expect(call.repeated(), false))
}

func (e *Engines) expect(source string, fails bool) error {
	ours, upstream, err := e.evaluateOnce(source, Sizes[0], 2)
	if err != nil {
		return err
	}
	for name, r := range map[string]result{"celgate": ours, "upstream": upstream} {
		if (r.failure != "") != fails {
			return fmt.Errorf("%s has the error %.200q, and the call is marked as failing: %t", name, r.failure, fails)
		}
	}
	return nil
}

func (e *Engines) evaluateOnce(source string, n, rounds int) (ours, upstream result, _ error) {
	our, free, err := e.compileOurs(source)
	if err != nil {
		return ours, upstream, err
	}
	defer free()
	their, err := e.compileUpstream(source, budget)
	if err != nil {
		return ours, upstream, err
	}
	return our(n, rounds)(context.Background()), their(n, rounds)(context.Background()), nil
}
