package files

import (
	"errors"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"
)

// TempDir creates a temporary directory, and returns the function that removes it.
func TempDir() (dir string, remove func(), err error) {
	dir, err = os.MkdirTemp("", "celgate-")
	return dir, func() { _ = os.RemoveAll(dir) }, err // the system cleans up what is left
}

// TempTree creates a temporary directory with some directories and files, whose names cannot lead out of it. It returns
// the canonical path, and the function that removes it.
func TempTree(dirs []string, contents []Content) (dir string, remove func(), err error) {
	if dir, remove, err = TempDir(); err != nil {
		return "", nil, named(os.TempDir(), err)
	}
	if err := fill(dir, dirs, contents); err != nil {
		remove()
		return "", nil, err
	}
	return Canonical(dir), remove, nil
}

func fill(dir string, dirs []string, contents []Content) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, name := range dirs {
		if err := root.MkdirAll(name, 0o700); err != nil {
			return err
		}
	}
	for _, content := range contents {
		if err := root.MkdirAll(filepath.Dir(content.Name), 0o700); err != nil {
			return err
		}
		if err := root.WriteFile(content.Name, content.Data, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// scratchDirs has the function that removes each directory of ScratchDir.
var scratchDirs sync.Map

// OpenRoot opens a directory for copying many files, for which FS is too slow. No name leads out of it.
func OpenRoot(dir string) (*os.Root, error) { return os.OpenRoot(dir) }

// ScratchDir is like TempDir, but the path is canonical, and a signal removes the directory before it takes effect.
// It is not below the canonical directory outside, even if $TMPDIR is.
func ScratchDir(outside string) (dir string, remove func(), err error) {
	parents := slices.DeleteFunc([]string{os.TempDir(), "/tmp", "/var/tmp"}, func(parent string) bool { return Within(outside, Canonical(parent)) })
	if len(parents) == 0 {
		return "", nil, errors.New("TMPDIR must be outside the repository")
	}
	if dir, err = os.MkdirTemp(parents[0], "celgate-"); err != nil {
		return "", nil, named(parents[0], err)
	}
	dir = Canonical(dir)
	removeOnce := sync.OnceFunc(func() {
		for attempt := 0; os.RemoveAll(dir) != nil && attempt < 100; attempt++ {
			time.Sleep(time.Millisecond) // it is still being filled
		}
	})
	scratchDirs.Store(dir, removeOnce)
	stop := beforeSignals(removeOnce)
	return dir, sync.OnceFunc(func() {
		removeOnce()
		stop()
		scratchDirs.Delete(dir)
	}), nil
}

// RemoveScratchDirs is for a caller that is about to end the process.
func RemoveScratchDirs() {
	for _, remove := range scratchDirs.Range {
		remove.(func())()
	}
}

// beforeSignals delays the signals that end the process until cleanUp has run.
func beforeSignals(cleanUp func()) (stop func()) {
	brokenPipe := make(chan os.Signal, 1)
	signal.Notify(brokenPipe, syscall.SIGPIPE) // in `celgate | head`, writes fail instead
	received := make(chan os.Signal, 1)
	for _, number := range []os.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP} {
		if !signal.Ignored(number) {
			signal.Notify(received, number)
		}
	}
	var handler sync.WaitGroup
	handler.Go(func() {
		number, ok := <-received
		if !ok {
			return
		}
		cleanUp()
		signal.Stop(received)
		if self, err := os.FindProcess(os.Getpid()); err == nil && self.Signal(number) == nil {
			time.Sleep(100 * time.Millisecond) // delivery is asynchronous, and the exit status must be the signal's
		}
	})
	return func() {
		signal.Stop(brokenPipe)
		signal.Stop(received)
		close(received)
		handler.Wait()
	}
}
