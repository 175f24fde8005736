package manifests

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
)

// Texts are the contents of files by their names.
type Texts map[string][]byte

// maxPipe is the size up to which ReadPipes keeps a pipe in memory.
const maxPipe = 256 << 20

// isDescriptor reports whether a path, such as /dev/stdin or a symlink to it, names another file in another process.
func isDescriptor(path string, info fs.FileInfo) bool {
	stdin, err := os.Stdin.Stat()
	return err == nil && os.SameFile(info, stdin) || strings.HasPrefix(path, "/dev/fd/") || strings.HasPrefix(path, "/proc/self/")
}

// ReadPipes reads stdin and the pipes among paths, which can be read only once and only by this process.
func ReadPipes(paths []string, stdin io.Reader) (Texts, error) {
	texts := Texts{}
	for _, path := range paths {
		pipe := stdin
		if _, known := texts[path]; known {
			continue
		}
		if path != "-" {
			if info, err := os.Stat(path); err != nil || info.IsDir() || info.Mode().IsRegular() && !isDescriptor(path, info) {
				continue // Find reports the error
			}
			file, err := os.Open(path)
			if err != nil {
				return nil, pathError(err)
			}
			defer file.Close()
			pipe = file
		}
		text, err := io.ReadAll(io.LimitReader(pipe, maxPipe+1))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, pathError(err))
		}
		if len(text) > maxPipe {
			return nil, fmt.Errorf("%s has more than %d MiB: save it to a file", path, maxPipe>>20)
		}
		texts[path] = text
	}
	return texts, nil
}
