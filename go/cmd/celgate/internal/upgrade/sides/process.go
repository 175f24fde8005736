package sides

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// SideCommand is the hidden subcommand that runs Serve.
const Command = "upgrade-side"

// Serve answers the calls of the process that has started this one.
func Serve(ctx context.Context, in io.Reader, out io.Writer) error {
	s := &side{}
	calls := json.NewDecoder(in)
	replies := json.NewEncoder(out)
	defer s.close()
	for {
		var message json.RawMessage
		if err := calls.Decode(&message); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := replies.Encode(s.answer(ctx, message)); err != nil {
			return err
		}
	}
}

// Pair is this process, which answers as the old version, and a child for the new one. A process has only one version.
type Pair struct {
	from    side
	to      kubeversion.Minor
	child   *exec.Cmd
	calls   io.WriteCloser
	replies *json.Decoder
}

// Start starts the child. loaded gets each existing object that the old side loads.
func Start(ctx context.Context, to kubeversion.Minor, loaded func(*manifests.Document)) (*Pair, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	s := &Pair{to: to, child: exec.CommandContext(ctx, self, Command, "--kubernetes", to.String())}
	s.from.loaded = loaded
	s.child.Stderr = os.Stderr
	if s.calls, err = s.child.StdinPipe(); err != nil {
		return nil, err
	}
	replies, err := s.child.StdoutPipe()
	if err != nil {
		return nil, err
	}
	s.replies = json.NewDecoder(replies)
	return s, s.child.Start()
}

// InputError is a problem with the input. The sides can answer further calls.
type InputError struct{ text string }

func (e *InputError) Error() string { return e.text }

// Do runs a call on both sides at once.
func (s *Pair) Do(ctx context.Context, c *Call) (before, after *Reply, err error) {
	message, err := json.Marshal(c)
	if err != nil {
		return nil, nil, err
	}
	if _, err = s.calls.Write(message); err == nil {
		before = s.from.answer(ctx, message)
		err = s.replies.Decode(&after)
	}
	switch {
	case err != nil:
		return nil, nil, fmt.Errorf("the process for Kubernetes %s has ended: %w", s.to, err)
	case before.Error != "":
		return nil, nil, &InputError{before.Error}
	case after.Error != "":
		return nil, nil, &InputError{fmt.Sprintf("with Kubernetes %s: %s", s.to, after.Error)}
	}
	return before, after, nil
}

// Checker returns the checker of the old side.
func (s *Pair) Checker() *verdict.Checker { return s.from.checker }

// repeat runs a call again on the old side.
func (s *Pair) repeat(ctx context.Context, c *Call) (*Reply, error) {
	message, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	r := s.from.answer(ctx, message)
	if r.Error != "" {
		return nil, &InputError{r.Error}
	}
	return r, nil
}

// Close ends the child. All its replies have been read, so its exit status tells nothing new.
func (s *Pair) Close() {
	s.from.close()
	_ = s.calls.Close()
	_ = s.child.Wait()
}
