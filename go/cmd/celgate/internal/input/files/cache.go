package files

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
)

// WriteCached creates or replaces a file of the cache atomically. No part of its name may come from a repository. It does
// not wait for the disk, as readers verify digests. Only the user can enter new directories, as downloads may be private.
func WriteCached(name string, data []byte) error {
	temporary := name + "." + rand.Text() + ".tmp"
	defer os.Remove(temporary)
	err := os.MkdirAll(filepath.Dir(name), 0o700)
	if err == nil {
		err = os.WriteFile(temporary, data, 0o666)
	}
	if err == nil {
		err = os.Rename(temporary, name)
	}
	if err != nil {
		return fmt.Errorf("writing to the cache: %w", named(filepath.Dir(name), err))
	}
	return nil
}

// TempDir creates a temporary directory, and returns the function that removes it.
func TempDir() (dir string, remove func(), err error) {
	dir, err = os.MkdirTemp("", "celgate-")
	return dir, func() { _ = os.RemoveAll(dir) }, err // the system cleans up what is left
}
