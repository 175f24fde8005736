package pull

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/git"
)

// These accept only addresses in which git, curl and ssh all find the same host. The first group is that host.
var gitAddresses = []*regexp.Regexp{
	regexp.MustCompile(`^https?://(?:[\w.~%:+=-]+@)?(\w[\w.-]*(?::\d+)?)/[\w.~%+/-]+$`),
	regexp.MustCompile(`^ssh://(?:\w[\w.-]*@)?(\w[\w.-]*(?::\d+)?)/(?:[\w.~+/-]|%20)+$`),
	regexp.MustCompile(`^\w[\w.-]*@(\w[\w.-]*):[\w.~+/-]+$`),
}

// gitRef matches no option and no refspec.
var gitRef = regexp.MustCompile(`^[^-+\s:*^][^\s:*]*$`)

// gitTransient matches the errors that are worth another attempt. git has the same exit status for all.
var gitTransient = regexp.MustCompile(`error: (429|5\d\d)|RPC failed|early EOF|Empty reply|Connection reset|timed out`)

// clone is a temporary bare repository. Nothing is checked out, so no filter runs.
type clone struct {
	options *Options
	dir     string
}

func (c clone) checkAddress(address string) error {
	for _, pattern := range gitAddresses {
		if match := pattern.FindStringSubmatch(address); match != nil {
			return c.options.checkHost(match[1])
		}
	}
	return errors.New("the address of a git repository must be a plain https://, http://, ssh:// or user@host:path address")
}

// fetch downloads one commit, and returns its hash.
func (c clone) fetch(ctx context.Context, address, ref string) (string, error) {
	if !gitRef.MatchString(ref) {
		return "", fmt.Errorf("%q is not a branch, tag or commit", ref)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go c.limitSize(ctx, cancel)
	args := []string{"-c", "fetch.unpackLimit=1", "fetch", "--quiet", "--depth=1", "--no-tags", "--no-auto-gc", "--no-recurse-submodules", "--", address, ref}
	if _, err := c.contact(ctx, address, args...); err != nil {
		return "", err
	}
	commit, err := c.run(ctx, "rev-parse", "--verify", "FETCH_HEAD^{commit}")
	return strings.TrimSpace(commit), err
}

// contact creates the repository, and runs a command that talks to the server at an address.
func (c clone) contact(ctx context.Context, address string, args ...string) (string, error) {
	if err := c.checkAddress(address); err != nil {
		return "", err
	}
	if _, err := c.run(ctx, "init", "--bare", "--template="); err != nil {
		return "", err
	}
	isRestricted := len(c.options.AllowedHosts) > 0
	if isRestricted { // git cannot check where a redirect leads
		args = append([]string{"-c", "http.followRedirects=false"}, args...)
	}
	output, err := withRetries(ctx, func() (string, error) { return c.run(ctx, args...) })
	if err != nil && isRestricted && strings.Contains(err.Error(), "error: 30") {
		return "", fmt.Errorf("%w. With --allow-host, git follows no redirects, so write the final address, which may end in .git", err)
	}
	return output, err
}

// limitSize cancels a fetch whose packs grow too large. git has no such limit.
func (c clone) limitSize(ctx context.Context, cancel context.CancelCauseFunc) {
	for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
		packs, _ := files.New(c.dir).ReadDir(filepath.Join(c.dir, "objects", "pack")) // they come and go
		for _, pack := range packs {
			if info, err := pack.Info(); err == nil && info.Size() > maxTreeBytes {
				cancel(errTreeTooLarge)
			}
		}
	}
}

func (c clone) command(ctx context.Context, args ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, "git", args...)
	command.Dir = c.dir
	command.Env = append(git.Environment(),
		"GIT_DIR="+c.dir, "GIT_ALLOW_PROTOCOL=https:http:ssh", "GIT_TERMINAL_PROMPT=0", "LC_ALL=C")
	endWithHelpers(command)
	command.WaitDelay = time.Second // an ssh master process may keep the pipes open
	return command
}

func (c clone) run(ctx context.Context, args ...string) (string, error) {
	var output limitedBuffer
	var messages limitedBuffer
	command := c.command(ctx, args...)
	command.Stdout = &output
	command.Stderr = &messages
	err := command.Run()
	message := strings.Join(strings.Fields(messages.content.String()), " ")
	switch {
	case output.isFull:
		return "", errTreeTooLarge
	case err == nil || errors.Is(err, exec.ErrWaitDelay):
		return output.content.String(), nil
	case ctx.Err() != nil:
		return "", context.Cause(ctx)
	case errors.Is(err, exec.ErrNotFound):
		return "", errors.New("git is not in PATH. Install it to pull remote bases")
	case gitTransient.MatchString(message):
		return "", fmt.Errorf("%w: %s", errInterrupted, message)
	}
	return "", fmt.Errorf("git: %s", cmp.Or(message, err.Error()))
}

// limitedBuffer bounds the output of git. A tiny repository can list billions of files.
type limitedBuffer struct {
	content bytes.Buffer
	isFull  bool
}

func (b *limitedBuffer) Write(data []byte) (int, error) {
	if b.content.Len() > files.MaxSize/2 {
		b.isFull = true
		return 0, errTreeTooLarge
	}
	return b.content.Write(data)
}
