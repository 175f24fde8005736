package settings

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/git"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// Base is the version of the repository that the checked one is deployed over. Its methods are safe for concurrent use.
type Base struct {
	// Settings are the base's own. Their paths lead to its files, and are absolute. Paths is empty if it has none of the checked ones.
	*Settings
	// Name is for the user, as in "main (1a2b3c4)".
	Name string
	// IsDirectory is true for --old, and false for --base.
	IsDirectory bool
	// Warnings say where it differs from what the user may expect.
	Warnings []string
	// OwnLock has the entries of its own lock file. Downloads also has those of the current one.
	OwnLock pulled.Lock

	current *Settings
	// branch is the one that --base names, or "".
	branch string
	// commit is nil for --old.
	commit *git.Copy
	// dirs has canonical directories, and names what Rename replaces.
	dirs, names     []counterparts
	hasSameSettings bool
}

// OpenBase sets Base if the flags name one. The caller must call close unless there is an error.
func (s *Settings) OpenBase() (close func(), err error) {
	if advice := os.Getenv("CELGATE_MISSING_BASE"); advice != "" && s.Strict { // set by packaging/action
		return nil, errors.New("--strict needs the base, which could not be fetched. " + advice)
	}
	if s.BaseRef == "" {
		s.Base = s.openOld()
		return func() {}, nil
	}
	dir, remove, err := files.ScratchDir(s.Root)
	if err != nil {
		return nil, fmt.Errorf("creating a directory for --base: %w", err)
	}
	if s.Base, err = s.openCommit(dir); err != nil {
		remove()
		return nil, fmt.Errorf("--base=%s: %w", s.BaseRef, err)
	}
	return remove, nil
}

func (s *Settings) validateBase(flags *pflag.FlagSet) error {
	switch {
	case !flags.Changed("base"):
		return nil
	case s.BaseRef == "":
		return errors.New("--base needs a branch, tag or commit")
	case len(s.Old) > 0:
		return errors.New("--base and --old are mutually exclusive, as both name the old version")
	case slices.ContainsFunc(s.Paths, s.Files.IsPipe):
		return errors.New("--base cannot find the old version of standard input or a pipe. Use --old")
	case flags.Changed("operation") || s.Request.Subresource != "" || s.Request.DryRun:
		return errors.New("--base sends objects as their tools do, so it does not work with --operation, --subresource or --dry-run")
	}
	return nil
}

func (s *Settings) openCommit(dir string) (*Base, error) {
	root := files.GitRoot(s.startDir())
	if root == "" {
		return nil, fmt.Errorf("%s is not in a git checkout. Use --old with a directory that has the old version", s.startDir())
	}
	commit, err := git.MergeBase(root, s.BaseRef)
	if err != nil {
		return nil, err
	}
	b := &Base{Name: commit[:7], current: s, branch: git.BranchOf(root, s.BaseRef), dirs: []counterparts{{dir, "/"}}}
	if !strings.HasPrefix(commit, s.BaseRef) {
		b.Name = fmt.Sprintf("%s (%s)", s.BaseRef, b.Name)
	}
	reach := ""
	if s.arguments.root != "" {
		reach = files.Canonical(s.arguments.root)
	}
	if b.commit, err = git.NewCopy(root, commit, dir, reach); err != nil {
		return nil, fmt.Errorf("reading commit %s: %w", commit[:7], err)
	}
	b.Warnings = b.commit.Warnings
	b.resolve(filepath.Join(dir, root), b.committedPaths())
	if s.NoIgnore { // the copies of ignored files are no old versions, and must not make findings count as existing
		b.NoIgnore = false
		b.commit.MarkMoved(root)
	}
	return b, nil
}

// committedPaths returns the commit's copies of the checked paths.
func (b *Base) committedPaths() (paths []string) {
	for _, name := range b.current.Paths {
		switch old := b.counterpart(name); {
		case old == "":
			b.commit.MarkMoved(files.Canonical(name))
			b.warnf("the objects in %s are checked as new, as git ignores it or it is not in this checkout", name)
		case hasContent(old):
			paths = append(paths, old)
		case files.IsDir(name) && !files.Exists(old):
			b.warnf("the base has no %s. If you have renamed it, check a directory that has both names", name)
		}
	}
	return paths
}

func (b *Base) warnf(format string, args ...any) {
	b.Warnings = append(b.Warnings, fmt.Sprintf(format, args...))
}

// Differs reports whether anything at or below a canonical path of the working tree may be edited, added or removed. It
// follows symlinks. For --old, everything may.
func (b *Base) Differs(path string) bool { return b.IsDirectory || b.commit.Differs(path) }

// TargetBranches returns the branches into which the checked version is merged, in the settings of either version. The
// action passes a commit as the base, but GitHub names the branch.
func (s *Settings) TargetBranches() []string {
	names := []string{strings.TrimPrefix(os.Getenv("GITHUB_BASE_REF"), "refs/heads/")}
	if base := cmp.Or(s.Base, s.owner); base != nil {
		names = append(names, base.branch)
	}
	return names
}

// Lacks reports whether the old version of a canonical path is unknown, as this clone lacks the commit of its submodule.
func (b *Base) Lacks(path string) bool { return b.commit != nil && b.commit.Lacks(path) }

// HasSameLayout reports whether it is known that no file is added, removed or retargeted, and no dotfile is edited.
func (b *Base) HasSameLayout() bool { return !b.IsDirectory && b.commit.HasSameLayout() }

// HasSameSettings reports whether the versions agree on all keys of celgate.yaml except charts, and on the pins that both have.
func (b *Base) HasSameSettings() bool { return b.hasSameSettings }
