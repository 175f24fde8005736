package settings

import (
	"cmp"
	"iter"
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// counterparts are a path of the base, and the one that takes its place in the working tree.
type counterparts struct{ old, current string }

// Current returns the canonical path in the working tree for a file of the base. Other names only become canonical.
func (b *Base) Current(name string) string { return b.toCurrent(files.Canonical(name)) }

func (b *Base) toCurrent(path string) string {
	var closest counterparts
	for _, dir := range b.dirs {
		isCurrent := files.Within(dir.old, dir.current) && files.Within(dir.current, path)
		if files.Within(dir.old, path) && !isCurrent && len(dir.old) > len(closest.old) {
			closest = dir
		}
	}
	return filepath.Join(closest.current, path[len(closest.old):])
}

// CurrentDir returns the directory of the working tree that a canonical one stands for. They differ in the settings of a base.
func (s *Settings) CurrentDir(dir string) string {
	if s.owner == nil {
		return dir
	}
	return s.owner.toCurrent(dir)
}

// counterpart returns the base's path for a name in the working tree, whether it exists or not, or "" if both versions share it.
func (b *Base) counterpart(name string) string {
	path := files.Canonical(name)
	if b.commit != nil {
		if !b.commit.IsVersioned(path) {
			return ""
		}
		// A symlink in the name may have had another target.
		if written := absolute(name); b.commit.IsVersioned(written) && files.Canonical(written) == path {
			path = written
		}
		return b.commit.Dir + path
	}
	if b.toCurrent(path) != path {
		return ""
	}
	found := ""
	for _, dir := range slices.Backward(b.dirs) {
		if files.Within(dir.current, path) && !files.Exists(found) {
			found = filepath.Join(dir.old, files.Relative(dir.current, path))
		}
	}
	return found
}

// ReadOld returns the text that a canonical path has in the base, or nil if that is known to be the same.
func (b *Base) ReadOld(path string) ([]byte, error) {
	if !b.Differs(path) || b.counterpart(path) == "" {
		return nil, nil
	}
	return manifests.ReadText(b.Files, b.counterpart(path))
}

func absolute(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(files.Canonical("."), name)
}

// hasContent reports whether a path of the base is a file, or a directory that can be scanned for objects.
func hasContent(path string) bool {
	for name := range filesBelow(path) {
		if manifests.HasExtension(name) || filepath.Base(name) == "Kustomization" {
			return true
		}
	}
	return files.Exists(path) && !files.IsDir(path)
}

// filesBelow returns the relative names of the files in a directory, without following symlinks.
func filesBelow(root string) iter.Seq[string] {
	return func(yield func(string) bool) {
		fsys := files.New(root)
		for pending := []string{"."}; len(pending) > 0 && files.IsDir(root); pending = pending[1:] {
			entries, _ := fsys.ReadDir(filepath.Join(root, pending[0])) // the scan reports the error
			for _, entry := range entries {
				switch name := filepath.Join(pending[0], entry.Name()); {
				case entry.Name() == ".git":
				case entry.IsDir():
					pending = append(pending, name)
				case !yield(name):
					return
				}
			}
		}
	}
}

// findNames lists the directories at which the result of NameOf can change its form.
func (b *Base) findNames() {
	here := files.Canonical(".")
	paths := slices.AppendSeq([]string{here}, files.Ancestors(here))
	for _, name := range b.current.Paths {
		paths = append(paths, files.Canonical(name))
		if old := b.counterpart(name); old != "" && old != files.Canonical(old) {
			b.names = append(b.names, counterparts{old, filepath.Clean(name)})
		}
	}
	for _, dir := range b.dirs {
		for _, path := range append(paths, dir.current) {
			if !files.Within(dir.current, path) {
				continue
			}
			old := filepath.Join(dir.old, files.Relative(dir.current, path))
			b.names = append(b.names, counterparts{old, b.current.NameOf(path)})
			if relative := files.Relative(here, old); !b.IsDirectory || strings.HasPrefix(relative, "../") { // "old" is also a word
				b.names = append(b.names, counterparts{relative, b.current.NameOf(path)})
			}
		}
	}
	slices.SortStableFunc(b.names, func(x, y counterparts) int { return cmp.Compare(len(y.old), len(x.old)) })
}

// Rename replaces the paths of the base in a name or a message with the user's names for the current files.
func (b *Base) Rename(text string) string {
	if !slices.ContainsFunc(b.dirs, func(dir counterparts) bool { return strings.Contains(text, filepath.Base(dir.old)) }) {
		return text
	}
	var renamed strings.Builder
	for text != "" {
		var head string
		head, text = b.renameHead(text)
		renamed.WriteString(head)
	}
	return renamed.String()
}

// renameHead consumes a directory of the base, or else one byte.
func (b *Base) renameHead(text string) (head, rest string) {
	for _, name := range b.names {
		switch rest, ok := strings.CutPrefix(text, name.old); {
		case !ok || !endsName(rest):
		case name.current == "." && len(rest) > 1 && rest[0] == '/':
			return "", rest[1:]
		default:
			return name.current, rest
		}
	}
	return text[:1], text[1:]
}

// endsName reports whether a text cannot be the rest of a file's name. A full stop may end a sentence.
func endsName(rest string) bool {
	rest = strings.TrimPrefix(rest, ".")
	return rest == "" || strings.ContainsAny(rest[:1], "/ \t\n:;,'\"`)]\\")
}
