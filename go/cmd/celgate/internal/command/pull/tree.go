package pull

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"path"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// Limits of an artifact, or of a commit together with its submodules.
const (
	maxTreeFiles = 200_000
	maxTreeBytes = 1 << 30
	maxLinkBytes = 4096
)

var errTreeTooLarge = fmt.Errorf("the source has more than %d files or %d GiB, which is the limit", maxTreeFiles, maxTreeBytes>>30)

// fetchTree puts the files of a commit into the cache, and returns their pulled.Tree. locked is the commit in the lock file, or "".
func (p *Puller) fetchTree(ctx context.Context, r pulled.Reference, locked string) (_ *fetched, err error) {
	if pulled.IsCommit(r.Version) {
		locked = "" // the lock file must not replace it
	}
	ref := locked
	if ref == "" {
		if ref, err = p.chooseGitRef(ctx, r); err != nil {
			return nil, err
		}
	}
	b := &treeBuilder{Puller: p, skipSubmodules: r.SkipSubmodules, tree: pulled.Tree{".": {}}}
	commit, err := b.addCommit(ctx, ".", r.URL, ref)
	// Servers with git's original protocol serve no commit by its hash. The caller checks that the ref has not moved.
	if err != nil && locked != "" && strings.Contains(err.Error(), "unadvertised object") {
		return p.fetchTree(ctx, r, "")
	}
	if err != nil {
		return nil, err
	}
	content, err := json.Marshal(b.tree)
	return &fetched{content, commit}, err
}

type treeBuilder struct {
	*Puller
	skipSubmodules bool

	tree  pulled.Tree
	bytes int
}

// gitObject is a line of `git ls-tree`.
type gitObject struct{ mode, kind, hash, name string }

const symlinkMode = "120000"

// addCommit adds the files of a commit below a directory, and returns the commit's hash.
func (b *treeBuilder) addCommit(ctx context.Context, dir, address, ref string) (string, error) {
	temporary, remove, err := files.TempDir()
	if err != nil {
		return "", err
	}
	defer remove()
	c := clone{b.options, temporary}
	commit, err := c.fetch(ctx, b.options.mirrored(address), ref)
	if err != nil {
		return "", err
	}
	byKind, err := b.addNames(ctx, c, dir)
	if err != nil {
		return "", err
	}
	if err := b.addContents(ctx, c, dir, byKind["blob"]); err != nil || b.skipSubmodules {
		return commit, err
	}
	// git would fetch submodules from any host.
	for _, submodule := range byKind["commit"] {
		source, err := submoduleAddress(ctx, c, address, submodule.name)
		if err == nil && source != "" {
			_, err = b.addCommit(ctx, path.Join(dir, submodule.name), source, submodule.hash)
		}
		if err != nil {
			return "", fmt.Errorf("submodule %s, which `submodules=false` in the URL skips: %w", submodule.name, err)
		}
	}
	return commit, nil
}

// addNames adds an empty node for each object, and returns the objects by their kinds.
func (b *treeBuilder) addNames(ctx context.Context, c clone, dir string) (map[string][]gitObject, error) {
	listing, err := c.run(ctx, "ls-tree", "-r", "-t", "-z", "FETCH_HEAD")
	if err != nil {
		return nil, err
	}
	byKind := map[string][]gitObject{}
	for line := range strings.FieldsFuncSeq(listing, func(r rune) bool { return r == 0 }) {
		fields, name, _ := strings.Cut(line, "\t")
		o := gitObject{name: strings.ToValidUTF8(name, "\ufffd")}
		if _, err := fmt.Sscan(fields, &o.mode, &o.kind, &o.hash); err != nil || !fs.ValidPath(o.name) || o.name == "." {
			return nil, fmt.Errorf("the commit has the invalid path %q", name)
		}
		byKind[o.kind] = append(byKind[o.kind], o)
		b.tree[path.Join(dir, o.name)] = pulled.Node{}
		if len(b.tree) > maxTreeFiles {
			return nil, errTreeTooLarge
		}
	}
	return byKind, nil
}

func (b *treeBuilder) addContents(ctx context.Context, c clone, dir string, blobs []gitObject) error {
	var hashes strings.Builder
	for _, blob := range blobs {
		fmt.Fprintln(&hashes, blob.hash)
	}
	command := c.command(ctx, "cat-file", "--batch=%(objectsize)")
	command.Stdin = strings.NewReader(hashes.String())
	pipe, err := command.StdoutPipe()
	if err != nil {
		return err
	}
	if err := command.Start(); err != nil {
		return err
	}
	defer command.Wait() // a failure shows in the output
	defer pipe.Close()
	output := bufio.NewReader(pipe)
	for _, blob := range blobs {
		if b.tree[path.Join(dir, blob.name)], err = b.readNode(output, blob.mode == symlinkMode); err != nil {
			return fmt.Errorf("%s: %w", blob.name, err)
		}
	}
	return nil
}

// readNode reads the next object from `git cat-file`.
func (b *treeBuilder) readNode(output *bufio.Reader, isLink bool) (node pulled.Node, err error) {
	var size int
	_, err = fmt.Fscanln(output, &size)
	b.bytes += size
	switch {
	case err != nil:
		return node, err
	case size > files.MaxSize:
		return node, files.ErrTooLarge
	case b.bytes > maxTreeBytes:
		return node, errTreeTooLarge
	}
	content := make([]byte, size+len("\n"))
	if _, err := io.ReadFull(output, content); err != nil {
		return node, err
	}
	if isLink && size <= maxLinkBytes {
		return pulled.Node{Link: string(content[:size])}, nil
	}
	node.Digest, err = b.cache.Add(content[:size])
	return node, err
}

// submoduleAddress reads .gitmodules, where an address may be relative to that of the parent. It returns "" if git skips the
// submodule.
func submoduleAddress(ctx context.Context, c clone, parent, dir string) (string, error) {
	listing, err := c.run(ctx, "config", "--no-includes", "--blob=FETCH_HEAD:.gitmodules", "--list", "-z")
	if err != nil {
		return "", err
	}
	values := map[string]string{}
	section := ""
	for line := range strings.SplitSeq(listing, "\x00") {
		key, value, _ := strings.Cut(line, "\n")
		values[key] = value
		if name, ok := strings.CutSuffix(key, ".path"); ok && value == dir {
			section = name
		}
	}
	address := values[section+".url"]
	switch {
	case values[section+".update"] == "none":
		return "", nil
	case address == "":
		return "", errors.New(".gitmodules has no URL for it")
	case !strings.HasPrefix(address, "."):
		return address, nil
	case strings.Contains(parent, "://"):
		return url.JoinPath(parent, address)
	}
	host, repository, _ := strings.Cut(parent, ":")
	return host + ":" + path.Join(repository, address), nil
}
