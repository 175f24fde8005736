package helm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/worker"
)

// helmTask runs helm from a worker, whose limits it inherits.
var helmTask = worker.Register("helm", runHelm)

// outOfMemory matches the reports of Go's runtime at the memory limit.
var outOfMemory = regexp.MustCompile(`(?m)^(fatal error|runtime).*(out of memory|cannot allocate memory)`)

func runHelm(ctx context.Context, args *[]string) (*[]byte, error) {
	var stdout, stderr limitedBuffer
	command := exec.CommandContext(ctx, "helm", *args...)
	command.Stdout = &stdout
	command.Stderr = &stderr
	err := command.Run()
	switch {
	case stdout.full:
		return nil, fmt.Errorf("helm prints more than %d MiB, which is the limit", files.MaxSize>>20)
	case err == nil:
		return &stdout.text, nil
	case outOfMemory.Match(stderr.text):
		return nil, errors.New("helm needs more memory than the limit. --worker-memory raises it")
	}
	text, _, _ := strings.Cut(string(stderr.text), "\nUse --debug")
	_, message, _ := strings.Cut(text, "Error: ")
	firstLine, _, _ := strings.Cut(text, "\n")
	return nil, errors.New("helm: " + manifests.WithoutValues(strings.TrimSpace(cmp.Or(message, firstLine, err.Error()))))
}

type limitedBuffer struct {
	text []byte
	full bool
}

func (b *limitedBuffer) Write(data []byte) (int, error) {
	if len(b.text)+len(data) > files.MaxSize {
		b.full = true
		return 0, files.ErrTooLarge
	}
	b.text = append(b.text, data...)
	return len(data), nil
}
