// Command differential compares the core's CEL with cel-go, both in this process, with generated expressions and
// values.
package main

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/celgate/celgate/go/testing/differential"
	"github.com/celgate/celgate/go/testing/mutants"
)

func main() {
	options := differential.Options{Progress: os.Stderr, Inputs: 20}
	flag.IntVar(&options.Cases, "cases", 100_000, "the number of (expression, input) pairs to compare")
	flag.Uint64Var(&options.Seed, "seed", 1, "the random seed; the same seed and workers give the same cases")
	flag.IntVar(&options.Workers, "workers", runtime.NumCPU(), "the number of parallel workers")
	coverage := flag.Bool("coverage", false, "print how often each overload and macro was used")
	flag.StringVar(&options.Found, "found", "", "append differences to this case file, reduced as far as possible")
	from := flag.String("cases-from", "", "compare the case files of this directory instead of generated cases")
	policies := flag.String("policies-from", "", "with --cases-from, also compare the expressions of all policies below this directory")
	sample := flag.Uint("sample", 1, "with --cases-from, compare only every nth of the cases that lines with lists expand to")
	planted := flag.String("mutants", "",
		"plant these bugs of tests/mutants one by one (names separated by commas, or all), and fail if the cases miss one (needs the build tag mutants)")
	flag.Parse()
	if err := run(options, *from, *policies, int(max(*sample, 1)), *coverage, *planted); err != nil {
		fmt.Fprintln(os.Stderr, "differential:", err)
		os.Exit(1)
	}
}

func run(options differential.Options, from, policies string, sample int, coverage bool, planted string) error {
	engines, err := differential.NewPolicyEngines()
	if err != nil {
		return err
	}
	if planted != "" {
		selected, err := mutants.Select(planted, mutants.Expressions)
		if err != nil {
			return err
		}
		missed, err := differential.RunMutants(engines, options, selected)
		if err == nil && len(missed) > 0 {
			err = fmt.Errorf("%d of %d mutants were not found: %s", len(missed), len(selected), strings.Join(missed, ", "))
		}
		return err
	}
	report, err := compare(engines, from, policies, sample, options)
	if report != nil {
		report.Print(os.Stdout, coverage)
	}
	if err != nil {
		return err
	}
	var lacking []string
	if sample == 1 {
		lacking = report.Lacking()
	}
	for _, what := range lacking {
		fmt.Fprintln(os.Stderr, "add a case for", what)
	}
	if n := len(report.Differences()); n+len(lacking) > 0 {
		return fmt.Errorf("%d differences, %d missing cases", n, len(lacking))
	}
	return nil
}

// compare compares the cases of files, or generated ones.
func compare(engines *differential.Engines, from, policies string, sample int, options differential.Options) (*differential.Report, error) {
	if from == "" {
		return differential.Run(engines, options)
	}
	cases, err := differential.ReadCases(from)
	if err != nil {
		return nil, err
	}
	if policies != "" {
		more, err := differential.PolicyCases(policies)
		if err != nil {
			return nil, err
		}
		cases = append(cases, more...)
	}
	return differential.CheckCases(engines, differential.Sample(cases, sample), options)
}
