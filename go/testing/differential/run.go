package differential

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/cel-go/cel"

	"github.com/celgate/celgate/go/internal/cabi/expression"
)

// Options configures a run.
type Options struct {
	// Cases is the number of (expression, input) pairs to generate.
	Cases int
	Seed  uint64
	// Inputs is the maximum number of inputs for one expression.
	Inputs int
	// Workers is the number of goroutines. Each generates its own expressions.
	Workers int
	// Found is a file to append differences to, as cases. If it is empty, none are saved.
	Found string
	// Progress gets every difference at once, and regular progress.
	Progress io.Writer
}

// maxDifferences ends a run early.
const maxDifferences = 40

// poolSize is the number of inputs to choose from.
const poolSize = 400

// Difference is a reduced case with different results.
type Difference struct {
	Expression     string
	Upstream, Ours string
}

func (d Difference) String() string {
	return fmt.Sprintf("%s\n  upstream %s\n  ours     %s\n", d.Expression, d.Upstream, d.Ours)
}

// Run generates cases and compares them.
func Run(engines *Engines, options Options) (*Report, error) {
	report := newReport(engines.upstream)
	start := time.Now()
	var done atomic.Int64
	stop := make(chan struct{})
	go progress(options, &done, report, stop)
	err := parallel(options.Workers, func(number int) error {
		w := &worker{engines: engines, options: options, scratch: expression.NewScratch(), report: report, done: &done}
		share := options.Cases / options.Workers
		if number < options.Cases%options.Workers {
			share++
		}
		return w.run(share, uint64(number))
	})
	close(stop)
	report.Elapsed = time.Since(start)
	return report, err
}

// parallel calls do once for each worker, waits for all, and returns the first worker's error.
func parallel(workers int, do func(number int) error) error {
	errs := make([]error, workers)
	var waiting sync.WaitGroup
	for number := range workers {
		waiting.Go(func() { errs[number] = do(number) })
	}
	waiting.Wait()
	return cmp.Or(errs...)
}

func progress(options Options, done *atomic.Int64, report *Report, stop <-chan struct{}) {
	ticker := time.NewTicker(20 * time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-stop:
			return
		case <-ticker.C:
			fmt.Fprintf(options.Progress, "%d of %d cases, %d differences\n", done.Load(), options.Cases, report.differences())
		}
	}
}

type worker struct {
	engines *Engines
	options Options
	pool    []*input
	scratch *expression.Scratch
	report  *Report
	done    *atomic.Int64
}

func (w *worker) run(cases int, stream uint64) error {
	var err error
	// Each worker has its own inputs, as upstream's values cache what was read of them without a lock.
	if w.pool, err = newInputs(w.options.Seed, poolSize); err != nil {
		return err
	}
	g, err := newGenerator(w.engines.upstream, w.options.Seed, stream)
	if err != nil {
		return err
	}
	for cases > 0 && w.report.differences() < maxDifferences {
		expr, macros := g.expression()
		ran, err := w.compare(expr, macros, w.choose(g, expr, cases))
		if err != nil {
			return err
		}
		cases -= ran
		w.done.Add(int64(ran))
	}
	return nil
}

// choose returns several inputs for an expression that reads variables, otherwise one.
func (w *worker) choose(g *generator, expr *tree, atMost int) []*input {
	n := 1
	if readsInput.MatchString(expr.String()) {
		n = min(atMost, 4+g.random.IntN(w.options.Inputs-3))
	}
	inputs := make([]*input, n)
	for i := range inputs {
		inputs[i] = pick(g.random, w.pool...)
	}
	return inputs
}

// readsInput matches expressions that read a variable.
var readsInput = regexp.MustCompile(`\b(object|oldObject|params|request|namespaceObject|a(Bool|Int|Uint|Double|String)|ints|strings|counts|any)\b`)

// compare compares one expression, and returns the number of cases that it was.
func (w *worker) compare(expr *tree, macros map[string]bool, inputs []*input) (int, error) {
	c, err := w.engines.Compile(expr.String())
	if err != nil {
		return 0, err
	}
	defer c.Free()
	if verdict := w.engines.compareVerdicts(c); verdict != same || c.Program == nil {
		w.report.notCompiled(verdict)
		if verdict == different {
			err = w.reportDifference(expr, nil, &Difference{c.Source, c.UpstreamVerdict, c.OurVerdict})
		}
		return 1, err
	}
	valued := false
	for i, in := range inputs {
		upstream := EvaluateUpstream(c.Program, in.activation)
		if strings.Contains(upstream, timedOut) {
			w.report.tooSlow()
			return i + 1, nil
		}
		ours := c.evaluateOurs(w.scratch, in)
		verdict := c.compareResults(in, upstream, ours)
		isValue := w.report.evaluated(upstream, verdict)
		valued = valued || isValue
		if verdict == different {
			return i + 1, w.reportDifference(expr, in, &Difference{c.Source, upstream, ours})
		}
	}
	if valued {
		w.report.covered(c.AST, macros)
	}
	return len(inputs), nil
}

// reportDifference reduces, reports and saves a difference. If it does not occur again, it is reported as it was.
func (w *worker) reportDifference(expr *tree, in *input, first *Difference) error {
	small := smallest(expr, func(candidate *tree) bool { return w.differs(candidate.String(), in) != nil })
	found := w.differs(small.String(), in)
	if found == nil {
		found = first
	}
	if !w.report.addDifference(*found) {
		return nil
	}
	fmt.Fprint(w.options.Progress, found)
	if w.options.Found == "" {
		return nil
	}
	var from *content
	if in != nil {
		from = in.content
	}
	c, shows := w.smallestCase(found.Expression, from)
	if !shows {
		fmt.Fprintf(w.options.Progress, "  not saved, as the difference does not occur again with the saved input\n")
		return nil
	}
	fmt.Fprintf(w.options.Progress, "  saved in %s\n", w.options.Found)
	return w.report.save(w.options.Found, c, *found)
}

// differs compares an expression over one input. It returns nil if there is no difference.
func (w *worker) differs(source string, in *input) *Difference {
	c, err := w.engines.Compile(source)
	if err != nil {
		return nil
	}
	defer c.Free()
	if w.engines.compareVerdicts(c) == different {
		return &Difference{source, c.UpstreamVerdict, c.OurVerdict}
	}
	if c.Program == nil || c.Ours == nil || in == nil {
		return nil
	}
	upstream, ours := EvaluateUpstream(c.Program, in.activation), c.evaluateOurs(w.scratch, in)
	if c.compareResults(in, upstream, ours) == different {
		return &Difference{source, upstream, ours}
	}
	return nil
}

// overloads returns the ids of all overloads that a checked expression calls.
func overloads(ast *cel.Ast) []string {
	var ids []string
	for _, reference := range ast.NativeRep().ReferenceMap() {
		ids = append(ids, reference.OverloadIDs...)
	}
	return ids
}
