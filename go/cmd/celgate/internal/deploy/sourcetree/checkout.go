package sourcetree

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// maxEntries limits the memory for the names in a source.
const maxEntries = 1_000_000

var errTooMany = fmt.Errorf("the source has more than %d files, which is the limit", maxEntries)

func openCheckout(root string, ignored []string) (*FS, error) {
	f := newFS(root)
	f.add(".", entry{local: root})
	for _, name := range ignored {
		f.omitted[name] = omittedByGit
	}
	return f, f.addDirectory(files.New(root), ".")
}

func (f *FS) addDirectory(disk *files.FS, dir string) error {
	children, err := disk.ReadDir(filepath.Join(f.Root, dir))
	// git cannot have written a directory that is unreadable, or a temporary one that has just been removed.
	if err != nil && !errors.Is(err, fs.ErrPermission) && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(f.entries)+len(children) > maxEntries {
		return errTooMany
	}
	for _, child := range children {
		name := path.Join(dir, child.Name())
		local := filepath.Join(f.Root, name)
		switch {
		case child.Name() == ".git" || f.omitted[name] != "":
		case child.Type().IsRegular():
			f.add(name, entry{Node: pulled.Node{Digest: local}, local: local, read: disk.ReadFile})
		case child.Type()&fs.ModeSymlink != 0:
			f.add(name, entry{Node: pulled.Node{Link: files.Relative(filepath.Dir(local), files.Canonical(local))}})
		case child.IsDir():
			f.add(name, entry{local: local})
			if err := f.addDirectory(disk, name); err != nil {
				return err
			}
		}
	}
	return nil
}
