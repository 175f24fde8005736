package files

import (
	"os"
	"path/filepath"
)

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
