//go:build unix

package git

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

func shell(t *testing.T, script string) string {
	t.Helper()
	const functions = `put() { mkdir -p "$(dirname "$1")"; echo "${2:-old}" >"$1"; }; commit() { git add -A; git commit -qm test; }
		has() { test "$(cat "$1")" = "$2"; }; `
	output, err := exec.Command("sh", "-ec", functions+script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %s\n%s", script, err, output)
	}
	return strings.TrimSpace(string(output))
}

// enter runs a script in a new repository, and returns the directory in which it ends.
func enter(t *testing.T, script string) string {
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", files.Canonical("config"))
	output := shell(t, `printf '[user]\nname=test\nemail=test@example.com\n[protocol "file"]\nallow=always\n[uploadpack]\nallowFilter\n' >config
		git init -qb main repo; cd repo; put keep kept; `+script+"; pwd -P")
	root := output[strings.LastIndex(output, "\n")+1:]
	t.Chdir(root)
	return root
}

func copyOf(t *testing.T, root, revision string) (*Copy, error) {
	commit, err := MergeBase(root, revision)
	if err != nil {
		return nil, err
	}
	return NewCopy(root, commit, files.Canonical(t.TempDir()), "")
}

func TestCopy(t *testing.T) {
	const submodule = "git init -q ../sub; (cd ../sub; put a; put b; commit); git submodule -q add ../sub sub"
	const filter = "git config filter.x.clean 'touch .git/ran; tr a-z A-Z'; git config filter.x.smudge 'touch .git/ran'; put .gitattributes '? filter=x'"
	for _, test := range []struct {
		// holds is a script that runs in the copy.
		name, base, change, holds, differ, same, warning string
		hasNewLayout                                     bool
	}{
		{name: "edit", base: "put d/a; put d/b", change: "put d/a new", holds: "has d/a old; has d/b old", differ: ". d d/a", same: "d/b"},
		{name: "hidden edit", base: "put a", change: "git update-index --assume-unchanged a; put a new", differ: "a"},
		{name: "reverted edit", base: "put a", change: "put a new; commit; put a", same: "."},
		{name: "dotfile", base: "put .sourceignore", change: "put .sourceignore new", hasNewLayout: true},
		{name: "untracked", change: "put d/a", holds: "test ! -e d", differ: "d d/a", hasNewLayout: true},
		{name: "added", change: "put d/a; commit", differ: "d d/a", hasNewLayout: true},
		{name: "removed", base: "put d/a", change: "rm -r d", holds: "has d/a old", differ: "d d/a", hasNewLayout: true},
		{name: "replaced by a pipe", base: "put a", change: "rm a; mkfifo a", holds: "has a old", differ: "a", hasNewLayout: true},
		{name: "export-ignore", base: "put a; put .gitattributes 'a export-ignore'", change: "put a new", holds: "has a old"},
		{name: "symlinks", base: `put d/a; mkdir e f; ln -s ../d e/l; ln -s "$PWD/e" f/l`, change: "put d/a new", holds: "has f/l/l/a old", differ: "e f"},
		{name: "retargeted", base: "put d/a; put b; ln -s a d/l", change: "ln -sf ../b d/l", differ: "d", hasNewLayout: true},
		{name: "symlinks to nowhere and outside", base: "ln -s loop loop; put ../a; ln -s ../a a", holds: "has a old", same: "."},
		{name: "autocrlf", base: "put a", change: "git config core.autocrlf true; rm a; git checkout -q a", holds: "test $(wc -c <a) = 5", same: "."},
		{name: "committed line ends", base: "put a", change: `printf 'old\r\n' >a; commit`, differ: "a"},
		{name: "filters", base: filter + "; put a; put b", change: "put b newer; rm .git/ran", holds: "has a old; has b OLD", differ: "b", same: "a", warning: "has b as git stores it"},
		{name: "sparse", base: "put d/a; put e/a; put e/b", change: "rm e/b; commit; git sparse-checkout set --sparse-index d", holds: "has d/a old; test ! -e e", same: "."},
		{name: "linked worktree", base: "put a", change: "git worktree add -q ../linked; cd ../linked; put a new", holds: "has a old", differ: "a"},
		{name: "SHA-256", base: "rm -rf .git; git init -q --object-format=sha256; put a", change: "put a new", holds: "has a old", differ: "a"},
		{name: "submodule", base: submodule, change: "(cd sub; put a new; commit); commit", holds: "has sub/a old", differ: "sub/a", same: "sub/b"},
		{name: "absent submodule", base: submodule, change: "git submodule -q deinit sub", holds: "rmdir sub", same: "."},
		{name: "removed submodule", base: submodule, change: "git rm -q sub", warning: "submodule sub", hasNewLayout: true},
		{name: "ignored", base: "put .gitignore '?'; put a; git add -f a", change: "put b; mkdir d; (cd d; touch $(seq 300))",
			holds: `has b old; test ! -e d; test "$(git check-ignore a b)" = b`, same: "."},
		{name: "vendored charts", base: `put .gitignore '*.tgz'; put lib/a
			put c/Chart.yaml 'dependencies: [{name: a, version: 1.0.0}, {name: b}, {name: lib, repository: "file://../lib"}]'`,
			change: `put c/Chart.yaml "$(sed s/1.0/2.0/ c/Chart.yaml)"; put lib/a new; for name in a b lib; do put c/charts/$name-2.0.0.tgz; done`,
			holds:  `test "$(ls c/charts)" = b-2.0.0.tgz`, differ: "c/charts/a-2.0.0.tgz"},
	} {
		t.Run(test.name, func(t *testing.T) {
			root := enter(t, test.base+"\ncommit; git tag base\n"+test.change+"\n:")
			const listing = "find .. -type f -exec cksum {} + | sort"
			before := shell(t, listing)
			c, err := copyOf(t, root, "base")
			if err != nil {
				t.Fatal(err)
			}
			if shell(t, listing) != before {
				t.Error("the repository has changed")
			}
			shell(t, "cd "+quote(c.Dir+root)+"\n"+test.holds)
			for want, names := range map[bool]string{true: test.differ, false: test.same + " keep"} {
				for name := range strings.FieldsSeq(names) {
					if c.Differs(filepath.Join(root, name)) != want {
						t.Errorf("Differs(%s) is not %t", name, want)
					}
				}
			}
			warnings := strings.Join(c.Warnings, "\n")
			if c.HasSameLayout() == test.hasNewLayout || !strings.Contains(warnings, test.warning) || test.warning == "" && warnings != "" {
				t.Errorf("HasSameLayout is %t, and the warnings are %q", c.HasSameLayout(), warnings)
			}
		})
	}
}

func TestTheAdvisedCommandFetchesTheBase(t *testing.T) {
	for _, test := range []struct{ clone, revision string }{
		{"--depth=1", "main"}, {"--depth=1", "origin/main"}, {"--depth=1", "HEAD~2"}, {"--depth=1", "v1"},
		{"--depth=1", "$(git -C ../repo rev-parse main)"}, {"--depth=1", "$(git -C ../repo rev-parse --short main)"},
		{"--depth=1 --no-single-branch", "main"}, {"--single-branch", "main"}, {"--filter=blob:none", "main"}, {"--filter=tree:0", "main"},
	} {
		t.Run("", func(t *testing.T) {
			root := enter(t, `put a; commit; git branch change; put a later; commit; git tag v1; git checkout -q change
				put a 1; commit; put a 2; commit; git clone -q `+test.clone+` "file://$PWD" ../clone; cd ../clone`)
			revision := shell(t, "echo "+test.revision)
			_, err := copyOf(t, root, revision)
			if err == nil {
				t.Fatalf("%v: the base was fetched", test)
			}
			_, command, _ := strings.Cut(err.Error(), " with: ")
			shell(t, command)
			c, err := copyOf(t, root, revision)
			if err != nil {
				t.Fatalf("%v: after %q: %s", test, command, err)
			}
			shell(t, "has "+quote(c.Dir+root)+"/a old")
		})
	}
}

func TestInvalidTreesAreRefused(t *testing.T) {
	for name, entries := range map[string]string{
		"parent":                `040000 tree $tree\t..`,
		"git directory":         `040000 tree $tree\t.GiT`,
		"symlink and directory": `120000 blob $link\td\n040000 tree $tree\td`,
		"tree of trees": `040000 tree $(for level in 1 2 3 4 5 6 7 8 9; do
			tree=$(printf "040000 tree $tree\t%0200d\n" $(seq 10) | git mktree); done; echo $tree)\td`,
	} {
		t.Run(name, func(t *testing.T) {
			root := enter(t, `commit; mkdir ../outside; tree=$(git write-tree); link=$(printf %s "$PWD/../outside" | git hash-object -w --stdin)
				git update-ref HEAD $(git commit-tree -m test $(printf "`+entries+`\n" | git mktree))`)
			if _, err := copyOf(t, root, "HEAD"); err == nil {
				t.Error("no error")
			}
			if err := os.Remove("../outside"); err != nil {
				t.Error(err)
			}
		})
	}
}
