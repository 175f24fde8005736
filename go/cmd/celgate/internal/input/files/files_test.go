//go:build unix

package files

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// newRepository returns the file system of the directory repo, which has a file and links to it and to one outside.
func newRepository(t *testing.T) *FS {
	t.Chdir(t.TempDir())
	must(t, os.MkdirAll("repo/.git", 0o700), os.WriteFile("repo/file", []byte("old"), 0o640), os.WriteFile("repository", []byte("outside"), 0o600),
		os.Symlink(Canonical("repo/file"), "repo/absolute"), os.Symlink("..", "repo/up"), os.Symlink("../repository", "repo/out"),
		os.Symlink("../new", "repo/dangling"), os.Symlink(".git", "repo/git"), syscall.Mkfifo("repo/fifo", 0o600))
	f := New()
	f.AllowWriting("repo")
	return f
}

func TestReadsStayInside(t *testing.T) {
	f := newRepository(t)
	f.AllowReference("repo/up/repository")
	for name, want := range map[string]error{
		"repo/file": nil, "repo/absolute": nil, "repo/up/repo/file": nil, "repo/fifo": ErrNotRegular, "repo/dangling": fs.ErrNotExist,
		"repository": ErrOutside, "repo/out": ErrOutside, "repo/up/repository": ErrOutside,
	} {
		if _, err := f.ReadFile(name); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", name, err, want)
		}
	}
}

func TestFailedWritesChangeNothing(t *testing.T) {
	f := newRepository(t)
	before, _ := filepath.Glob("repo/*")
	for _, name := range []string{"repo/out", "repo/up/new", "repo/dangling", "repo/dangling/file", "repo/git/config", "repo/fifo"} {
		if f.WriteFiles([]Content{{"repo/file", []byte("new")}, {name, nil}}) == nil {
			t.Errorf("%s is written", name)
		}
	}
	after, _ := filepath.Glob("repo/*")
	if content, _ := os.ReadFile("repo/file"); string(content) != "old" || !slices.Equal(before, after) || Exists("new") {
		t.Errorf("the file has %q, and the directory %v", content, after)
	}
}

func TestWritesKeepLinksAndPermissions(t *testing.T) {
	f := newRepository(t)
	must(t, os.Chmod("repo/file", 0o640), f.WriteFile("repo/absolute", []byte("newer")))
	if info, err := os.Stat("repo/file"); err != nil || info.Size() != 5 || info.Mode() != 0o640 {
		t.Errorf("got %v, %v", info, err)
	}
}

// TestSameMatchesAsGit tries each pattern, alone and with each other one negated, on all paths of up to three steps.
func TestSameMatchesAsGit(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("skipped: there is no git to compare with")
	}
	t.Chdir(t.TempDir())
	var paths []string
	for _, dir := range []string{".", "a", "b", "a/a", "a/b", "b/a", "b/b"} {
		for _, name := range []string{"x.y", "ab", "{c}"} {
			paths = append(paths, filepath.Join(dir, name))
			must(t, os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, name), nil, 0o600))
		}
	}
	must(t, exec.Command("git", "init", "-q").Run())
	patterns := strings.Fields(`none a /a a/ ab/ a/* a/** a/**/ **/a **/a/b a/**/x.y */ * ** /* /*/ *.y a/x.y a** **.y [!a]* a? {c} \{c} a/*/ab`)
	for _, first := range patterns {
		for _, second := range patterns {
			must(t, os.WriteFile(".gitignore", []byte(first+"\n!"+second), 0o600))
			output, _ := exec.Command("git", append([]string{"-c", "core.excludesFile=", "check-ignore"}, paths...)...).Output() // it fails without a match
			parsed, err := ParsePatterns([]string{first, "!" + second}, ".")
			must(t, err)
			got := slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return !parsed.Match(path) })
			if want := strings.Fields(string(output)); !slices.Equal(got, want) {
				t.Errorf("%s !%s: got %v, want %v", first, second, got, want)
			}
		}
	}
}
