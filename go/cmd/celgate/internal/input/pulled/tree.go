package pulled

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// Tree has the files and directories of a commit by their paths. The root is ".". A tree is never unpacked, so its names
// and symlinks cannot reach the disk. Lock files have the digest of its JSON, which therefore must not change.
type Tree map[string]Node

// Node is a file with a digest, a symlink with a target, or a directory with neither.
type Node struct {
	Digest string `json:"digest,omitempty"`
	Link   string `json:"link,omitempty"`
}

// IsDir reports whether the node is a directory.
func (n Node) IsDir() bool { return n == Node{} }

func parseTree(content []byte) (tree Tree, err error) {
	err = json.Unmarshal(content, &tree)
	return tree, err
}

func (t Tree) isIn(cache Cache) bool {
	for _, node := range t {
		if node.Digest == "" {
			continue
		}
		if _, err := cache.Blob(node.Digest); err != nil {
			return false
		}
	}
	return true
}

// ErrLeavesTree is the error for a path or symlink that leads out of a tree.
var ErrLeavesTree = errors.New("it is outside the remote repository")

// maxLinks is Linux's limit for the symlinks in a path.
const maxLinks = 40

// Resolve returns the path without symlinks of an existing file or directory.
func (t Tree) Resolve(name string) (string, error) {
	resolved := "."
	links := 0
	for rest := strings.Split(name, "/"); len(rest) > 0; {
		next := path.Join(resolved, rest[0])
		rest = rest[1:]
		node, exists := t[next]
		switch {
		case next == ".." || path.IsAbs(node.Link):
			return "", ErrLeavesTree
		case !exists:
			return "", fs.ErrNotExist
		case node.Link == "":
			resolved = next
		case links == maxLinks:
			return "", errors.New("it has too many levels of symlinks")
		default:
			links++
			rest = append(strings.Split(node.Link, "/"), rest...)
		}
	}
	return resolved, nil
}

// List returns the sorted names in a resolved directory.
func (t Tree) List(dir string) (names []string) {
	for name := range t {
		if name != "." && path.Dir(name) == dir {
			names = append(names, path.Base(name))
		}
	}
	slices.Sort(names)
	return names
}
