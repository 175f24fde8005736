package differential

import (
	"fmt"
	"time"

	"github.com/celgate/celgate/go/internal/cabi/expression"
	"github.com/celgate/celgate/go/testing/mutants"
)

// recorded is an expression with the results on which both engines agreed.
type recorded struct {
	source  string
	verdict string
	inputs  []*input
	results []string
}

// RunMutants plants bugs one after the other. It returns the names of those that generated cases do not find.
func RunMutants(engines *Engines, options Options, planted []mutants.Mutant) (missed []string, err error) {
	start := time.Now()
	cases, err := record(engines, options)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(options.Progress, "recorded %d cases of %d expressions in %s\n", options.Cases, len(cases), time.Since(start).Round(time.Second))
	defer mutants.Remove()
	scratch := expression.NewScratch()
	for i, mutant := range planted {
		mutant.Plant()
		at, source, err := find(engines, scratch, cases, mutant)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", mutant.Name, err)
		}
		found := fmt.Sprintf("found after %d cases: %.200s", at, source)
		if source == "" {
			missed = append(missed, mutant.Name)
			found = "not found"
		}
		fmt.Fprintf(options.Progress, "%d of %d, %s: %s\n", i+1, len(planted), mutant.Name, found)
	}
	return missed, nil
}

// record generates cases, and keeps those on which both engines agree.
func record(engines *Engines, options Options) ([]*recorded, error) {
	pool, err := newInputs(options.Seed, poolSize)
	if err != nil {
		return nil, err
	}
	g, err := newGenerator(engines.upstream, options.Seed, 0)
	if err != nil {
		return nil, err
	}
	w := &worker{engines: engines, options: options, pool: pool, scratch: expression.NewScratch(), report: newReport(engines.upstream)}
	var all []*recorded
	for n := 0; n < options.Cases; {
		expr, _ := g.expression()
		r, err := w.record(expr.String(), w.choose(g, expr, options.Inputs))
		if err != nil {
			return nil, err
		}
		n += max(1, len(r.results))
		all = append(all, r)
	}
	return all, nil
}

func (w *worker) record(source string, inputs []*input) (*recorded, error) {
	c, err := w.engines.Compile(source)
	if err != nil {
		return nil, err
	}
	defer c.Free()
	r := &recorded{source: source}
	if w.engines.compareVerdicts(c) == same {
		r.verdict = c.OurVerdict
	}
	if c.Program == nil || c.Ours == nil {
		return r, nil
	}
	for _, in := range inputs {
		upstream := EvaluateUpstream(c.Program, in.activation)
		if upstream == c.evaluateOurs(w.scratch, in) {
			r.inputs, r.results = append(r.inputs, in), append(r.results, upstream)
		}
	}
	return r, nil
}

// find runs recorded cases with the core until a result differs. It returns the number of cases until then and the
// expression, "" if no result differs.
func find(engines *Engines, scratch *expression.Scratch, cases []*recorded, mutant mutants.Mutant) (at int, source string, err error) {
	for _, r := range cases {
		c := &Compiled{Source: r.source}
		if err := c.compileOurs(engines); err != nil {
			return 0, "", err
		}
		at++
		if r.verdict != "" && c.OurVerdict != r.verdict {
			c.Free()
			return at, r.source, nil
		}
		if c.Ours == nil {
			continue
		}
		for i, in := range r.inputs {
			if i > 0 {
				at++
			}
			got := c.evaluateOurs(scratch, in)
			if got == r.results[i] {
				continue
			}
			varies, err := occursWithout(mutant, engines, scratch, r.source, in, got)
			if varies && err == nil {
				continue
			}
			c.Free()
			return at, r.source, err
		}
		c.Free()
	}
	return at, "", nil
}

// occursWithout reports whether the core has the same result without the bug, too. Some texts depend on the random order
// of Go maps.
func occursWithout(mutant mutants.Mutant, engines *Engines, scratch *expression.Scratch, source string, in *input, got string) (bool, error) {
	mutants.Remove()
	defer mutant.Plant()
	c := &Compiled{Source: source}
	if err := c.compileOurs(engines); err != nil || c.Ours == nil {
		return false, err
	}
	defer c.Free()
	for range retries {
		if c.evaluateOurs(scratch, in) == got {
			return true, nil
		}
	}
	return false, nil
}
