package differential

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/cel-go/cel"

	"github.com/celgate/celgate/go/internal/cabi/expression"
)

// CostLimit is Kubernetes' cost limit for one expression.
const CostLimit = 1_000_000

// Compiled is an expression in both engines.
type Compiled struct {
	Source string
	// AST and Program are cel-go's. They are nil if the expression does not compile.
	AST     *cel.Ast
	Program cel.Program
	// Ours is nil if the core does not compile the expression. tracked is the same expression with cel-go's way of
	// counting cost, which must give the same results.
	Ours, tracked *expression.Expression
	projections   projections
	engines       *Engines
	// The verdicts are the static type, or the compile error.
	UpstreamVerdict, OurVerdict string
}

// Compile compiles an expression with both engines. The caller must free it.
func (e *Engines) Compile(source string) (*Compiled, error) {
	c := &Compiled{Source: source, engines: e}
	var err error
	if c.AST, c.Program, err = compileUpstream(e.upstream, source); err != nil {
		c.UpstreamVerdict = err.Error()
	} else {
		c.UpstreamVerdict = "type " + c.AST.OutputType().String()
	}
	return c, c.compileOurs(e)
}

// compileOurs compiles with the core alone. It returns an error only for a fault of the core. Compile errors are a
// verdict.
func (c *Compiled) compileOurs(e *Engines) error {
	ours, output, err := e.ours.Compile(c.Source)
	var failed *expression.CompileError
	switch {
	case errors.As(err, &failed):
		c.Ours, c.OurVerdict = nil, failed.Text
		return nil
	case err != nil:
		return fmt.Errorf("%s: %w", c.Source, err)
	}
	c.Ours, c.OurVerdict = ours, "type "+output
	if c.tracked, _, err = e.tracked.Compile(c.Source); err != nil {
		return fmt.Errorf("%s: with tracking: %w", c.Source, err)
	}
	if c.projections, err = projectionsOf(ours, c.Source); err != nil {
		return fmt.Errorf("%s: %w", c.Source, err)
	}
	return nil
}

// Free frees the core's expressions.
func (c *Compiled) Free() {
	if c.Ours != nil {
		c.Ours.Free()
	}
	if c.tracked != nil {
		c.tracked.Free()
	}
}

// evaluateOurs returns the core's result line. It also evaluates the expression in the other way: with tracked cost,
// over a record that has only the fields that the expression reads. If that result differs, or a call fails, the line
// says so, and matches no result of upstream's.
func (c *Compiled) evaluateOurs(scratch *expression.Scratch, in *input) string {
	line := evaluate(c.Ours, scratch, in.record)
	record, release := in.projected(&c.projections)
	defer release()
	if other := evaluate(c.tracked, scratch, record); other != line {
		return line + "\tbut with tracked cost and only the fields that are read\t" + other
	}
	return line
}

func evaluate(x *expression.Expression, scratch *expression.Scratch, record []byte) string {
	line, err := x.Evaluate(scratch, record, CostLimit, Answer)
	if err != nil {
		return err.Error()
	}
	return string(line)
}

// agreement is the result of a comparison.
type agreement int

const (
	same agreement = iota
	// known is a difference that docs/reference/differences.md lists.
	known
	// varying means that upstream's result depends on the order of Go maps or on addresses, and ours is one of the possible results.
	varying
	different
)

// retries is how often upstream evaluates an expression again, as its result may depend on the random order of Go maps.
const retries = 200

// maxRetryTime is the time limit for all retries of one expression.
const maxRetryTime = 20 * time.Second

// compareVerdicts compares the results of compiling.
func (e *Engines) compareVerdicts(c *Compiled) agreement {
	upstream, ours := c.UpstreamVerdict, c.OurVerdict
	switch {
	case upstream == ours:
		return same
	case strings.HasPrefix(upstream, panicked):
		return known
	case syntaxError(upstream) && syntaxError(ours):
		// The core has its own texts of syntax errors.
		return known
	}
	// cel-go numbers the type variables of an overload in random order, and shows the numbers in errors.
	for range retries {
		if _, _, err := compileUpstream(e.upstream, c.Source); err != nil && err.Error() == ours {
			return varying
		}
	}
	return different
}

func syntaxError(verdict string) bool { return strings.Contains(verdict, "Syntax error") }

// compareResults compares two result lines.
func (c *Compiled) compareResults(in *input, upstream, ours string) agreement {
	if upstream == ours {
		return same
	}
	if c.isKnown(upstream, ours) {
		return known
	}
	// This fixes only the order and the addresses of the input's parts. Maps that the expression makes still have a random order.
	began := time.Now()
	results := []string{upstream}
	ordered := inKeyOrder(in.activation)
	for range retries {
		again := EvaluateUpstream(c.Program, in.activation)
		if again == ours || EvaluateUpstream(c.Program, ordered) == ours {
			return varying
		}
		if !slices.Contains(results, again) {
			results = append(results, again)
		}
		if time.Since(began) > maxRetryTime {
			break
		}
	}
	// Texts may show several values, each in its own random order.
	if len(results) > 1 && slices.ContainsFunc(results, func(result string) bool { return sameParts(result, ours) || sameClass(result, ours) }) {
		return varying
	}
	if c.hidesKnown(in) {
		return known
	}
	return different
}

func cost(line string) string {
	parts := strings.SplitN(line, "\t", 3)
	if len(parts) < 2 {
		return ""
	}
	return parts[1]
}

// sameClass reports whether two results are errors of the same kind and cost about different values.
func sameClass(a, b string) bool {
	if !strings.HasPrefix(a, "error") || !strings.HasPrefix(b, "error") || cost(a) != cost(b) {
		return false
	}
	theirs, ours := strings.Fields(a), strings.Fields(b)
	return len(theirs) > 3 && len(ours) > 3 && slices.Equal(theirs[:3], ours[:3])
}

// sameParts reports whether two values have the same cost, and the same parts in another order.
func sameParts(a, b string) bool {
	parts := func(line string) []string {
		parts := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune("[]{}, ", r) })
		slices.Sort(parts)
		return parts
	}
	return strings.HasPrefix(a, "value") && slices.Equal(parts(a), parts(b))
}
