package helm

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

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
		return new(withoutTests(stdout.text)), nil
	case outOfMemory.Match(stderr.text):
		return nil, errors.New("helm needs more memory than the limit. --worker-memory raises it")
	}
	text, _, _ := strings.Cut(string(stderr.text), "\nUse --debug")
	_, message, _ := strings.Cut(text, "Error: ")
	firstLine, _, _ := strings.Cut(text, "\n")
	return nil, errors.New("helm: " + manifests.WithoutValues(strings.TrimSpace(cmp.Or(message, firstLine, err.Error()))))
}

// withoutTests removes the documents that only `helm test` creates. --skip-tests would also remove hooks that have further events.
func withoutTests(output []byte) []byte {
	const separator = "\n---\n"
	documents := bytes.Split(output, []byte(separator))
	for i, document := range documents {
		if isOnlyTest(document) {
			documents[i] = nil
		}
	}
	return bytes.Join(documents, []byte(separator))
}

func isOnlyTest(document []byte) bool {
	var head struct {
		Metadata struct{ Annotations map[string]string }
	}
	if !bytes.Contains(document, []byte("helm.sh/hook")) || bytes.Contains(document, []byte("\n---")) || yaml.Unmarshal(document, &head) != nil {
		return false
	}
	isOther := func(event string) bool {
		return !slices.Contains([]string{"test", "test-success"}, strings.ToLower(strings.TrimSpace(event)))
	}
	return !slices.ContainsFunc(strings.Split(head.Metadata.Annotations["helm.sh/hook"], ","), isOther)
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
