package suite

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/internal/trace"
)

// Coverage records which policies and expression results the tests have exercised. A nil Coverage records nothing.
type Coverage map[string]*policyCoverage

// policyCoverage has the matchConditions and validations of a policy, in their order.
type policyCoverage struct {
	matched     bool
	expressions []*expressionCoverage
}

// expressionCoverage says whether an expression has been true, and whether it has been false or failed.
type expressionCoverage struct {
	text            string
	passed, stopped bool
}

// addPolicies registers the policies of a suite, so that those that no test reaches are reported too.
func (c Coverage) addPolicies(policies *policyset.Set) {
	if c == nil {
		return
	}
	for _, policy := range policies.Policies {
		if c[policy.Name] == nil {
			c[policy.Name] = &policyCoverage{}
		}
		for _, condition := range policy.Spec.MatchConditions {
			c[policy.Name].of(condition.Expression)
		}
		for _, validation := range policy.Spec.Validations {
			c[policy.Name].of(validation.Expression)
		}
	}
}

// add counts the results of a request.
func (c Coverage) add(policies *policyset.Set, t *trace.Trace) {
	for _, e := range t.Evaluations {
		policy := policies.Of(e)
		covered := c[e.Policy]
		if policy == nil || covered == nil || e.State == trace.NoParams || e.State == trace.Misconfigured {
			continue
		}
		covered.matched = true
		if e.State == trace.Excluded {
			covered.of(policy.Spec.MatchConditions[e.FalseCondition].Expression).stopped = true
		}
		if e.State != trace.Applied {
			continue
		}
		for _, condition := range policy.Spec.MatchConditions {
			covered.of(condition.Expression).passed = true
		}
		fails := func(index int) bool {
			return slices.ContainsFunc(e.Failures, func(f trace.Failure) bool { return f.Index == index })
		}
		for i, validation := range policy.Spec.Validations {
			expression := covered.of(validation.Expression)
			expression.stopped = expression.stopped || fails(i)
			expression.passed = expression.passed || !fails(i) && !fails(trace.Whole)
		}
	}
}

func (p *policyCoverage) of(expression string) *expressionCoverage {
	text := strings.Join(strings.Fields(expression), " ")
	at := slices.IndexFunc(p.expressions, func(e *expressionCoverage) bool { return e.text == text })
	if at < 0 {
		at = len(p.expressions)
		p.expressions = append(p.expressions, &expressionCoverage{text: text})
	}
	return p.expressions[at]
}

// Write lists what no test has reached.
func (c Coverage) Write(out io.Writer) error {
	found := 0
	var missing []string
	note := func(reached bool, format string, args ...any) {
		if reached {
			found++
		} else {
			missing = append(missing, display.Printable(fmt.Sprintf(format, args...)))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c)) {
		policy := c[name]
		if !policy.matched {
			note(false, "%s: no test matches it", name)
			continue
		}
		for _, expression := range policy.expressions {
			note(expression.passed, "%s: never true: %s", name, expression.text)
			note(expression.stopped, "%s: never false: %s", name, expression.text)
		}
	}
	_, err := fmt.Fprintf(out, "Coverage: %d of %d outcomes\n%s", found, found+len(missing), strings.Join(append(missing, ""), "\n"))
	return err
}
