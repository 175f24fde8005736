package files

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// AllowWriting makes everything below a directory readable and writable. The directory need not exist.
func (f *FS) AllowWriting(dir string) {
	f.Allow(dir)
	f.lock.Lock()
	defer f.lock.Unlock()
	f.writable = append(f.writable, Canonical(dir))
}

// Content is what a file is to contain.
type Content struct {
	Name string
	Data []byte
}

// WriteFile creates or replaces a file atomically.
func (f *FS) WriteFile(name string, data []byte) error { return f.WriteFiles([]Content{{name, data}}) }

// WriteFiles creates or replaces files, with their directories. It writes all of them under temporary names before it
// renames the first, so a full disk changes none.
func (f *FS) WriteFiles(contents []Content) error {
	temporary := make([]string, len(contents))
	defer func() {
		for _, path := range temporary {
			if path != "" {
				_ = f.Remove(path) // the caller gets the error that has left it behind
			}
		}
	}()
	for i, content := range contents {
		path := Canonical(content.Name)
		temporary[i] = filepath.Join(filepath.Dir(path), ".celgate-"+rand.Text()+".tmp")
		err := f.change(path, func(root *os.Root, target string) error {
			return stage(root, Relative(root.Name(), temporary[i]), target, content.Data)
		})
		if err != nil {
			return fmt.Errorf("writing %w", named(content.Name, err))
		}
	}
	for i, content := range contents {
		err := f.change(Canonical(content.Name), func(root *os.Root, target string) error {
			return root.Rename(Relative(root.Name(), temporary[i]), target)
		})
		if err != nil {
			return fmt.Errorf("replacing %w", named(content.Name, err))
		}
		temporary[i] = ""
	}
	return nil
}

// stage writes the file that will replace target, with target's permissions.
func stage(root *os.Root, temporary, target string, data []byte) error {
	before, err := root.Lstat(target)
	if err == nil && !before.Mode().IsRegular() {
		return ErrNotRegular
	}
	if err := root.MkdirAll(filepath.Dir(target), 0o777); err != nil {
		return err
	}
	file, err := root.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	defer file.Close()
	if before != nil {
		if err := file.Chmod(before.Mode().Perm()); err != nil {
			return err
		}
	}
	if _, err := file.Write(data); err != nil {
		return err
	}
	return file.Sync()
}

// Remove removes a file if it exists. For a symlink, it removes the link.
func (f *FS) Remove(name string) error {
	err := f.change(filepath.Join(Canonical(filepath.Dir(name)), filepath.Base(name)), (*os.Root).Remove)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return named(name, err)
}

// change calls do with the writable root of a canonical path, and the path relative to it.
func (f *FS) change(path string, do func(root *os.Root, relative string) error) error {
	f.lock.RLock()
	dir := rootOf(f.writable, path)
	f.lock.RUnlock()
	if dir == "" {
		return ErrOutside
	}
	relative := Relative(dir, path)
	if slices.Contains(strings.Split(strings.ToLower(relative), separator), ".git") {
		return errors.New("it is one of git's own files")
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	return do(root, relative)
}

// Append adds to a file that the user has named in a flag, and creates it if necessary. In a repository it follows no
// symlink, which a pull request could have put there.
func (f *FS) Append(name string, data []byte) error {
	if f.PassesSymlink(name) {
		return named(name, errors.New("it is behind a symlink of the repository"))
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return named(name, err)
	}
	_, err = file.Write(data)
	return named(name, errors.Join(err, file.Close()))
}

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
