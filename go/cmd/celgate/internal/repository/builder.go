package repository

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"
)

// BuilderCommand is the hidden subcommand that runs Serve.
const BuilderCommand = "kustomize-builder"

// buildTimeout limits a build or a run of helm. The time of kustomize grows with the square of the number of objects.
const buildTimeout = 2 * time.Minute

// builder builds kustomizations in a child process. Kustomize's library has global state, prints to stderr, exits on some
// errors, and cannot be cancelled or kept from the network in another way.
type builder struct {
	child   *exec.Cmd
	builds  io.WriteCloser
	results *json.Decoder
}

func (b *builder) start(ctx context.Context) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	child := exec.CommandContext(ctx, self, BuilderCommand)
	if b.builds, err = child.StdinPipe(); err != nil {
		return err
	}
	results, err := child.StdoutPipe()
	if err == nil {
		err = child.Start()
	}
	if err == nil {
		b.child, b.results = child, json.NewDecoder(results)
	}
	return err
}

func (b *builder) stop() {
	if b.child != nil {
		_ = b.child.Process.Kill()
		_ = b.child.Wait() // it has no result left to give
		b.child = nil
	}
}

// run returns the result of a build. If the child ends, the next build starts another.
func (b *builder) run(ctx context.Context, request *build) *buildResult {
	if b.child == nil {
		if err := b.start(ctx); err != nil {
			return &buildResult{Error: err.Error()}
		}
	}
	process := b.child.Process
	timer := time.AfterFunc(buildTimeout, func() { _ = process.Kill() })
	result := &buildResult{}
	err := json.NewEncoder(b.builds).Encode(request)
	if err == nil {
		err = b.results.Decode(result)
	}
	switch inTime := timer.Stop(); {
	case !inTime:
		result = &buildResult{Error: fmt.Sprintf("kustomize takes more than %s, which is the limit", buildTimeout)}
	case err != nil:
		result = &buildResult{Error: "kustomize has crashed. `kubectl kustomize` may tell why"}
	default:
		return result
	}
	b.stop()
	return result
}

// Serve builds kustomizations for the process that has started this one, and ends with it.
func Serve(in io.Reader, out io.Writer) error {
	builds, results := json.NewDecoder(in), json.NewEncoder(out)
	requests, failed := make(chan *build), make(chan error, 1)
	go func() {
		index := objectIndex{}
		for request := range requests {
			if err := results.Encode(request.run(index)); err != nil {
				failed <- err
				return
			}
		}
	}()
	for {
		request := &build{}
		if err := builds.Decode(request); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		select {
		case requests <- request:
		case err := <-failed:
			return err
		}
	}
}
