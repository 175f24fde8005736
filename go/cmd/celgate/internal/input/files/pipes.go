package files

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"sync"
)

// maxPipe is the number of bytes that are read from a pipe.
const maxPipe = 1 << 30

// pipe is an input that can be read only once. Manifests are read more than once and may not fit in memory, so it is
// copied to an unlinked temporary file.
type pipe func() (*io.SectionReader, error)

// AllowArgument allows a path from the command line. It may be Stdin, or a pipe such as the shell's <(command).
func (f *FS) AllowArgument(name string, stdin io.Reader) {
	if name != Stdin && !isStream(name) {
		f.AllowNamed(name)
		return
	}
	f.lock.Lock()
	defer f.lock.Unlock()
	if f.pipes[name] != nil {
		return
	}
	f.pipes[name] = sync.OnceValues(func() (*io.SectionReader, error) {
		if name == Stdin {
			return spool(stdin)
		}
		stream, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer stream.Close()
		return spool(stream)
	})
}

func isStream(name string) bool {
	info, err := os.Stat(name)
	if err != nil || info.IsDir() {
		return false
	}
	return info.Mode()&fs.ModeNamedPipe != 0 || name == os.DevNull || name == "/dev/stdin" ||
		strings.HasPrefix(name, "/dev/fd/") || strings.HasPrefix(name, "/proc/self/fd/")
}

// IsPipe reports whether a name is that of a pipe that was allowed.
func (f *FS) IsPipe(name string) bool { return f.pipe(name) != nil }

func (f *FS) pipe(name string) pipe {
	f.lock.RLock()
	defer f.lock.RUnlock()
	return f.pipes[name]
}

func spool(stream io.Reader) (*io.SectionReader, error) {
	file, err := os.CreateTemp("", "celgate-")
	if err != nil {
		return nil, fmt.Errorf("creating a temporary file: %v", err)
	}
	if err := os.Remove(file.Name()); err != nil {
		return nil, fmt.Errorf("unlinking a temporary file: %v", err)
	}
	size, err := io.Copy(file, io.LimitReader(stream, maxPipe+1))
	if err != nil {
		return nil, err
	}
	if size > maxPipe {
		return nil, fmt.Errorf("the pipe has more than %d GiB, which is the limit. Save it to a file", maxPipe>>30)
	}
	return io.NewSectionReader(file, 0, size), nil
}
