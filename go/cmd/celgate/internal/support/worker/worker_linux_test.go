package worker

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestMain(m *testing.M) {
	ServeIfRequested()
	m.Run()
}

var hoard [][]byte

var testCallback = NewCallback[string, string]("twice")

var testTask = Register("test", func(_ context.Context, request *[]string) (*string, error) {
	switch args := *request; args[0] {
	case "grow":
		for {
			hoard = append(hoard, bytes.Repeat([]byte{1}, 1<<20))
		}
	case "ask":
		return new(testCallback.Call(testCallback.Call(args[1]))), nil
	case "panic":
		panic("on request")
	case "dial":
		_, err := net.Dial("tcp", args[1])
		return new("connected"), err
	default:
		fmt.Println("noise")
		output, err := exec.Command(args[0], args[1:]...).Output()
		return new(string(output)), err
	}
})

var limits = Limits{Memory: 256 << 20, Time: time.Minute}

func expect(t *testing.T, pool *Pool, want string, args ...string) {
	t.Helper()
	reply, err := testTask.Run(t.Context(), pool, &args)
	if err != nil {
		reply = new(err.Error())
	}
	if !strings.Contains(*reply, want) {
		t.Errorf("%v: got %q, want %q", args, *reply, want)
	}
}

func TestPoolOutlivesItsWorkers(t *testing.T) {
	pool := NewPool(1, limits)
	defer pool.Close()
	expect(t, pool, "256 MiB of memory", "grow")
	expect(t, pool, "test has crashed", "panic")
	expect(t, pool, fmt.Sprint((limits.Memory+unusedMappings)>>10), "sh", "-c", "ulimit -d")
	expect(t, NewPool(1, Limits{Memory: limits.Memory, Time: time.Millisecond}), "takes more than 1ms", "sleep", "600")
}

func TestTasksCallTheParent(t *testing.T) {
	pool := NewPool(1, limits)
	defer pool.Close()
	_, err := testTask.Run(t.Context(), pool, &[]string{"ask", "a"}, testCallback.Handle(func(string) (string, error) { return "", io.EOF }))
	if own, ok := errors.AsType[*HandlerError](err); !ok || !errors.Is(own, io.EOF) {
		t.Errorf("got %v, want the handler's error", err)
	}
	reply, err := testTask.Run(t.Context(), pool, &[]string{"ask", "a"}, testCallback.Handle(func(text string) (string, error) { return text + text, nil }))
	if err != nil || *reply != "aaaa" {
		t.Errorf("got %v, %v", reply, err)
	}
}

func TestAHandlerCanRunATaskInTheReserve(t *testing.T) {
	pool := NewPool(1, limits)
	defer pool.Close()
	_, err := testTask.Run(t.Context(), pool, &[]string{"ask", "a"}, testCallback.Handle(func(text string) (string, error) {
		larger, release := pool.WithReserve()
		defer release()
		expect(t, larger, "inner", "echo", "inner")
		return text, nil
	}))
	if err != nil || len(pool.idle) != 1 {
		t.Errorf("got %v and %d workers, want one", err, len(pool.idle))
	}
}

func TestNetworkMustBeAllowed(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	for allowed, want := range map[bool]string{true: "connected", false: "operation not permitted"} {
		pool := NewPool(1, Limits{Memory: limits.Memory, Time: limits.Time, Network: allowed})
		expect(t, pool, want, "dial", listener.Addr().String())
		pool.Close()
	}
}

// TestProgramsEndWithTheParent closes the worker's input, as the kernel does for a parent that is killed.
func TestProgramsEndWithTheParent(t *testing.T) {
	fifo := filepath.Join(t.TempDir(), "fifo")
	worker := exec.Command(os.Args[0], argument)
	worker.SysProcAttr = ownProcessGroup()
	stdin, err := worker.StdinPipe()
	calls := gob.NewEncoder(stdin)
	sleep := message{Name: "test", Value: fmt.Appendf(nil, `["sh", "-c", "sleep 600 >$0", %q]`, fifo)}
	if err := errors.Join(err, syscall.Mkfifo(fifo, 0o600), worker.Start(), calls.Encode(limits), calls.Encode(sleep)); err != nil {
		t.Fatal(err)
	}
	running, err := os.Open(fifo) // it waits for the program
	if err := errors.Join(err, stdin.Close(), running.SetDeadline(time.Now().Add(time.Minute))); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(running); err != nil {
		t.Errorf("the program still runs: %v", err)
	}
	_ = worker.Wait() // it has killed itself
}
