package git

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/parallel"
)

const (
	// sha256Length is that of an ID in a repository that uses SHA-256.
	sha256Length = 64
	// maxTarget is PATH_MAX.
	maxTarget = 4096
)

// addBlobs takes the unchanged files from the working tree, which has to be read anyway, and the others from git.
func (c *Copy) addBlobs(w *workingTree, blobs []entry) error {
	byDir := lists.Index(blobs, func(e entry) string { return path.Dir(e.name) })
	copyDir := func(_ context.Context, dir string) []entry { return c.addUnchanged(w, dir, byDir[dir]) }
	var others []entry
	for rest := range parallel.Map(context.Background(), slices.Values(slices.Sorted(maps.Keys(byDir))), parallel.Width(), copyDir) {
		others = append(others, rest...)
	}
	if len(others) == 0 {
		return nil
	}
	others, err := c.addConverted(w, others)
	if err != nil {
		return err
	}
	var ids strings.Builder
	for _, e := range others {
		ids.WriteString(e.id + "\n")
	}
	return stream(w.root, ids.String(), []string{"cat-file", "--batch", "--buffer"}, func(output io.Reader) error {
		objects := bufio.NewReader(output)
		for _, e := range others {
			if err := c.addObject(w.path(e.name), e.mode, objects); err != nil {
				return err
			}
		}
		return nil
	})
}

// addUnchanged returns the entries of a directory that it has not copied. If writing fails, it does so again for these.
func (c *Copy) addUnchanged(w *workingTree, dir string, entries []entry) []entry {
	if files.Canonical(w.path(dir)) != w.path(dir) || !files.IsDir(w.path(dir)) {
		return entries
	}
	from, err := files.OpenRoot(w.path(dir))
	if err != nil {
		return entries
	}
	defer from.Close()
	to, err := c.out.OpenRoot("." + w.path(dir))
	if err != nil {
		return entries
	}
	defer to.Close()
	return slices.DeleteFunc(entries, func(e entry) bool {
		name := path.Base(e.name)
		info, err := from.Lstat(name)
		if err != nil || e.mode == modeSymlink || !info.Mode().IsRegular() || info.Size() > files.MaxSize {
			return false
		}
		content, err := from.ReadFile(name)
		// With core.autocrlf or the attribute eol, git writes other line ends than it stores.
		isSame := e.has(content) || w.index[e.name] == e && e.has(bytes.ReplaceAll(content, []byte("\r\n"), []byte("\n")))
		return err == nil && isSame && c.spend(info.Size()) && to.WriteFile(name, content, permissions(e.mode)) == nil
	})
}

// has mirrors git's hash_object_file.
func (e entry) has(content []byte) bool {
	hash := sha1.New()
	if len(e.id) == sha256Length {
		hash = sha256.New()
	}
	fmt.Fprintf(hash, "blob %d\x00", len(content))
	hash.Write(content)
	return hex.EncodeToString(hash.Sum(nil)) == e.id
}

// spend reports whether the copy has room for a file.
func (c *Copy) spend(size int64) bool { return size <= maxBytes && c.bytes.Add(size) <= maxBytes }

// permissions keeps kustomize's plugins executable.
func permissions(mode string) fs.FileMode {
	if mode == modeExecutable {
		return 0o700
	}
	return 0o600
}

// addObject reads the next object of `git cat-file --batch`.
func (c *Copy) addObject(path, mode string, objects *bufio.Reader) error {
	header, _ := objects.ReadString('\n') // git may end at a missing object
	var size int64
	if _, err := fmt.Sscanf(header, "%s blob %d", new(string), &size); err != nil {
		return errMissing
	}
	if !c.spend(size) {
		return errTooLarge
	}
	isLink := mode == modeSymlink && size > 0 && size < maxTarget
	if info, err := os.Lstat(path); err != nil || info.IsDir() || info.Mode().IsRegular() == isLink {
		c.MarkMoved(path)
	}
	if isLink {
		target := make([]byte, size+1)
		_, err := io.ReadFull(objects, target)
		c.links[path] = string(target[:size])
		return err
	}
	c.markEdited(path)
	file, err := c.out.OpenFile("."+path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, permissions(mode))
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := io.CopyN(file, objects, size); err != nil {
		return err
	}
	_, err = objects.Discard(len("\n"))
	return err
}

// addConverted is for the files that git converts on checkout, as for git-crypt and LFS. No filter is run, so only the working
// tree has their content. It returns the entries that it has not copied.
func (c *Copy) addConverted(w *workingTree, entries []entry) ([]entry, error) {
	conversions, err := conversionsOf(w.root, entries)
	if err != nil || len(conversions) == 0 {
		return entries, err
	}
	stats := indexStats(w.root)
	var rest []entry
	var unknown []string
	for _, e := range entries {
		path := w.path(e.name)
		conversion := conversions[e.name]
		if conversion != "" && w.index[e.name] == e && isUntouched(path, stats[e.name]) && c.addWorkingFile(path) {
			continue
		}
		rest = append(rest, e)
		mayMatter := conversion != "lfs" || manifests.HasExtension(path) || strings.HasSuffix(path, ".tgz")
		if conversion != "" && e.mode != modeSymlink && mayMatter {
			unknown = append(unknown, files.Relative(files.Canonical("."), path))
		}
	}
	if len(unknown) > 0 {
		c.warnf("the base has %s as git stores it, since no filter is run. To compare the content, check the base out and use --old", display.Names(unknown))
	}
	return rest, nil
}

// conversionsOf returns the values of the attributes that convert files, by the files' names.
func conversionsOf(root string, entries []entry) (map[string]string, error) {
	var names strings.Builder
	for _, e := range entries {
		names.WriteString(e.name + "\x00")
	}
	listed, err := runWithInput(root, names.String(), "check-attr", "-z", "--stdin", "ident", "working-tree-encoding", "filter")
	conversions := map[string]string{}
	for fields := range slices.Chunk(strings.Split(listed, "\x00"), 3) {
		if len(fields) == 3 && fields[2] != "unspecified" && fields[2] != "unset" {
			conversions[fields[0]] = fields[2]
		}
	}
	return conversions, err
}

// indexStats returns the lines with each file's times and size in the index. Should their format change, all files count as touched.
func indexStats(root string) map[string]string {
	rest, _ := Run(root, "ls-files", "-z", "--debug")
	stats := map[string]string{}
	for rest != "" {
		var name string
		name, rest, _ = strings.Cut(rest, "\x00")
		stats[name], rest, _ = strings.Cut(rest, "flags: ")
		_, rest, _ = strings.Cut(rest, "\n")
	}
	return stats
}

// isUntouched decides as `git status` does before it reads a file.
func isUntouched(path, stats string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode().IsRegular() && strings.Contains(stats, fmt.Sprintf("size: %d\t", info.Size())) &&
		strings.Contains(stats, fmt.Sprintf("mtime: %d:%d\n", info.ModTime().Unix(), info.ModTime().Nanosecond()))
}

// addWorkingFile reports whether it has copied a file of the working tree.
func (c *Copy) addWorkingFile(path string) bool {
	content, err := files.New(c.root).ReadFile(path)
	return err == nil && c.spend(int64(len(content))) && c.out.WriteFile("."+path, content, permissions(modeExecutable)) == nil
}
