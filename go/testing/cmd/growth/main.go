// Command growth checks that no CEL function grows faster in the core than in cel-go, and that the core's own limits end no
// evaluation that cel-go finishes in a second. tests/cases/growth/README.md explains both.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/celgate/celgate/go/testing/differential/growth"
)

var (
	from    = flag.String("calls-from", "tests/cases/growth", "the directory with the calls")
	check   = flag.String("check", "both", "what to check: limits, instructions or both")
	largest = flag.Int("largest", slices.Max(growth.Sizes), "the largest n for which instructions are counted")
	sample  = flag.Int("sample", 1, "check only every nth call")
	only    = flag.String("only", "", "check only the calls that match this regular expression")
	verbose = flag.Bool("v", false, "print each call with its time")
	counted = flag.String("under-callgrind", "", "the directory for counts; the command sets this for its child")
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "growth:", err)
		os.Exit(1)
	}
}

func run() error {
	if !slices.Contains([]string{"limits", "instructions", "both"}, *check) || *sample < 1 || *largest < growth.Sizes[1] {
		return fmt.Errorf("--check must be limits, instructions or both, --sample at least 1, and --largest at least %d", growth.Sizes[1])
	}
	engines, err := growth.NewEngines()
	if err != nil {
		return err
	}
	if *counted != "" {
		return countInstructions(engines)
	}
	calls, err := selectCalls(engines)
	if err != nil {
		return err
	}
	// Counting comes first, as it stops at the first size with a fault. A quadratic call takes minutes at the largest one.
	if *check != "limits" {
		err = startCallgrind(calls)
	}
	if *check != "instructions" {
		err = errors.Join(err, each("limits", calls, engines.CheckLimits))
	}
	return err
}

func selectCalls(engines *growth.Engines) ([]growth.Call, error) {
	pattern, err := regexp.Compile(*only)
	if err != nil {
		return nil, err
	}
	all, err := engines.Calls(*from)
	if err != nil {
		return nil, err
	}
	var calls []growth.Call
	for i, call := range all {
		if i%*sample == 0 && pattern.MatchString(call.String()) {
			calls = append(calls, call)
		}
	}
	if len(calls) == 0 {
		return nil, errors.New("no call is selected")
	}
	fmt.Printf("%d of %d calls\n", len(calls), len(all))
	return calls, nil
}

// each checks all calls, and prints those that fail.
func each(name string, calls []growth.Call, check func(growth.Call) error) error {
	faults := 0
	for _, call := range calls {
		began := time.Now()
		if err := check(call); err != nil {
			faults++
			fmt.Printf("FAIL %s\n     %v\n", call, err)
		}
		if *verbose {
			fmt.Printf("%8.2fs %s\n", time.Since(began).Seconds(), call)
		}
	}
	fmt.Printf("%s: %d calls, %d faults\n", name, len(calls), faults)
	if faults > 0 {
		return fmt.Errorf("%s: %d faults", name, faults)
	}
	return nil
}

// startCallgrind runs countInstructions in a child. It passes the calls in a file, as checking their types there would be slow.
func startCallgrind(calls []growth.Call) error {
	dir, err := os.MkdirTemp("", "growth")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	command, err := growth.Callgrind(dir, append([]string{"--under-callgrind=" + dir}, os.Args[1:]...)...)
	if errors.Is(err, exec.ErrNotFound) && *check == "both" {
		fmt.Printf("instructions: all %d calls are skipped, because valgrind is not installed\n", len(calls))
		return nil
	}
	if err != nil {
		return err
	}
	content, err := json.Marshal(calls)
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "calls.json"), content, 0o600); err != nil {
		return err
	}
	command.Stdout = os.Stdout
	command.Stderr = os.Stderr
	return command.Run()
}

func countInstructions(engines *growth.Engines) error {
	content, err := os.ReadFile(filepath.Join(*counted, "calls.json"))
	if err != nil {
		return err
	}
	var calls []growth.Call
	if err := json.Unmarshal(content, &calls); err != nil {
		return err
	}
	sizes := slices.DeleteFunc(slices.Clone(growth.Sizes), func(n int) bool { return n > *largest })
	counter := growth.NewCounter(*counted)
	err = each("instructions", calls, func(call growth.Call) error { return engines.CheckGrowth(counter, call, sizes) })
	return errors.Join(err, engines.CheckEncoding(counter, sizes))
}
