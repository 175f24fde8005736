package harness

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
)

const (
	childVariable = "CELGATE_UPSTREAM_ALONE"
	childStarted  = "started"
	// hangTime is how long a request may take before it counts as hanging, if upstream is known to hang.
	hangTime = 3 * time.Second
	// childTime is the same if upstream is known to end. Busy machines need long under the race detector.
	childTime = 2 * time.Minute
	// childMemory is how many bytes upstream may map for one request.
	childMemory = 4 << 30
	// childStack is the maximum size of a goroutine's stack in bytes. It ends an infinite recursion sooner than Go's
	// own limit.
	childStack = 64 << 20
)

// runInChild sends a case's request to upstream's plugin in a child process, as it may hang or crash. It returns
// "answers", "hangs" or "dies". The expected result decides how long it waits.
func runInChild(t *testing.T, path string, index int, expected string) string {
	t.Helper()
	limit := childTime
	if expected == "hangs" {
		limit = hangTime
	}
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	command := exec.Command(executable)
	command.Env = append(os.Environ(), fmt.Sprintf("%s=%d %s", childVariable, index, path))
	stdout, err := command.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	output := bufio.NewReader(stdout)
	if line, err := output.ReadString('\n'); err != nil || strings.TrimSpace(line) != childStarted {
		_ = command.Process.Kill()
		t.Fatalf("the process did not start: %q, %v, %v", line, err, command.Wait())
	}
	ended := make(chan error, 1)
	go func() {
		_, _ = io.Copy(io.Discard, output)
		ended <- command.Wait()
	}()
	select {
	case err := <-ended:
		if err != nil {
			return "dies"
		}
		return "answers"
	case <-time.After(limit):
		_ = command.Process.Kill()
		<-ended
		return "hangs"
	}
}

// runChild is the child process.
func runChild(what string) error {
	number, path, _ := strings.Cut(what, " ")
	index, err := strconv.Atoi(number)
	if err != nil {
		return err
	}
	c, err := Load(path)
	if err != nil {
		return err
	}
	spec, err := c.Cluster()
	if err != nil {
		return err
	}
	plugin, err := upstream.NewPlugin(nil)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	cluster, err := Start(ctx, plugin, spec)
	if err != nil {
		return err
	}
	// The plugin must be ready before its memory is limited, and only a ready one answers.
	cluster.Do(ctx, &Request{Operation: admission.Create, Kind: schema.GroupVersionKind{Version: "v1", Kind: "Nothing"}})
	if err := limitMemory(); err != nil {
		return err
	}
	debug.SetMaxStack(childStack)
	request, err := c.Requests[index].Request()
	if err != nil {
		return err
	}
	fmt.Println(childStarted)
	fmt.Println(cluster.Do(ctx, request))
	return nil
}

// limitMemory limits how much more memory the process may map.
func limitMemory() error {
	statm, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return err
	}
	pages, _, _ := strings.Cut(string(statm), " ")
	mapped, err := strconv.ParseUint(pages, 10, 64)
	if err != nil {
		return err
	}
	limit := mapped*uint64(os.Getpagesize()) + childMemory
	return syscall.Setrlimit(syscall.RLIMIT_AS, &syscall.Rlimit{Cur: limit, Max: limit})
}
