package pulled

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

const sample = "testdata/format-1.lock"

func readText(t *testing.T, name string) string {
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestFormat1(t *testing.T) {
	fsys := files.New(".")
	lock, err := ReadLock(fsys, sample)
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range []Reference{
		ChartReference("oci://registry.example.com/charts/", "shop", "1.10"),
		{Kind: File, URL: "https://user:password@example.com/crds.yaml?token=secret"},
		{Kind: Git, URL: "git@example.com:shop/bases", Version: "main", SkipSubmodules: true},
	} {
		if pin, _ := lock.Find(r); pin != lock[i].Pin {
			t.Errorf("%s has the pin %q, want %q", r, pin, lock[i].Pin)
		}
	}
	name := filepath.Join(t.TempDir(), LockName)
	fsys.AllowWriting(filepath.Dir(name))
	slices.Reverse(lock)
	if err := lock.Write(fsys, name); err != nil || readText(t, name) != readText(t, sample) {
		t.Errorf("%v: writing changes the file to\n%s", err, readText(t, name))
	}
}

func TestInvalidLocksAreRejected(t *testing.T) {
	for _, test := range []struct{ old, new, want string }{
		{"format: 1", "format: 2\nmore: true", "needs a newer celgate"},
		{"format: 1", "", "format must be 1"},
		{"sha256:", "sha256:../", "digest must be"},
		{"kind: file", "kind: image", "must be chart, file, git or oci"},
		{"true\n    resolved: ", "true\n    resolved: --", "hash of a commit"},
		{"  - kind: file", "<<<<<<< HEAD\n  - kind: file", "line 1"},
	} {
		_, err := parseLock([]byte(strings.Replace(readText(t, sample), test.old, test.new, 1)))
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("with %q: got %v, want %q", test.new, err, test.want)
		}
	}
}
