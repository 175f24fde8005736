// Command conformance runs cel-spec's tests with cel-go and with the core in Kubernetes' environment. It fails if a
// result differs, or if the list of excluded tests is out of date. Then it compares the tests' expressions in a
// policy's environment.
package main

import (
	"flag"
	"fmt"
	"os"
	"runtime"

	"github.com/celgate/celgate/go/testing/conformance"
	"github.com/celgate/celgate/go/testing/differential"
)

func main() {
	propose := flag.Bool("propose", false, "print a new excluded.txt from cel-go's results, and exit")
	flag.Parse()
	if err := run(*propose); err != nil {
		fmt.Fprintln(os.Stderr, "conformance:", err)
		os.Exit(1)
	}
}

func run(propose bool) error {
	suites, err := conformance.Load()
	if err != nil {
		return err
	}
	if propose {
		return conformance.Propose(os.Stdout, suites)
	}
	exclusions, err := conformance.Excluded()
	if err != nil {
		return err
	}
	failed, err := conformance.Check(os.Stdout, suites, exclusions)
	if err != nil {
		return err
	}
	differing, err := compareBare(suites)
	if err == nil && failed+differing > 0 {
		err = fmt.Errorf("%d tests failed, %d expressions differ", failed, differing)
	}
	return err
}

// compareBare compares the expressions in a policy's environment.
func compareBare(suites []conformance.Suite) (int, error) {
	engines, err := differential.NewPolicyEngines()
	if err != nil {
		return 0, err
	}
	cases := conformance.Bare(suites)
	report, err := differential.CheckCases(engines, cases, differential.Options{Workers: runtime.NumCPU(), Progress: os.Stderr})
	if err != nil {
		return 0, err
	}
	differing := len(report.Differences())
	fmt.Printf("%d expressions in a policy's environment, %d differ\n", len(cases), differing)
	return differing, nil
}
