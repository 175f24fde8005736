package upgrade

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
)

// SideCommand is the hidden subcommand that runs Serve.
const SideCommand = "upgrade-side"

// Serve answers the calls of the process that has started this one.
func Serve(ctx context.Context, in io.Reader, out io.Writer) error {
	s, calls, replies := &side{}, json.NewDecoder(in), json.NewEncoder(out)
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

// sides are this process, which answers as the old version, and a child for the new one. A process has only one version.
type sides struct {
	from    side
	to      kubeversion.Minor
	child   *exec.Cmd
	calls   io.WriteCloser
	replies *json.Decoder
}

func startSides(ctx context.Context, to kubeversion.Minor) (*sides, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	s := &sides{to: to, child: exec.CommandContext(ctx, self, SideCommand, "--kubernetes", to.String())}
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

// callError is a problem with the input. The sides can answer further calls.
type callError struct{ text string }

func (e *callError) Error() string { return e.text }

// do runs a call on both sides at once.
func (s *sides) do(ctx context.Context, c *call) (before, after *reply, err error) {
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
		return nil, nil, &callError{before.Error}
	case after.Error != "":
		return nil, nil, &callError{fmt.Sprintf("with Kubernetes %s: %s", s.to, after.Error)}
	}
	return before, after, nil
}

// repeat runs a call again on the old side.
func (s *sides) repeat(ctx context.Context, c *call) (*reply, error) {
	message, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	r := s.from.answer(ctx, message)
	if r.Error != "" {
		return nil, &callError{r.Error}
	}
	return r, nil
}

// close ends the child. All its replies have been read, so its exit status tells nothing new.
func (s *sides) close() {
	s.from.close()
	_ = s.calls.Close()
	_ = s.child.Wait()
}
