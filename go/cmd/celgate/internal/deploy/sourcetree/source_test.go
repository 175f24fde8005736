package sourcetree

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

const checkoutFiles = `-- .sops.yaml --
-- apps/a.yaml --
a: {b: 1, c: 1}
-- apps/deep/b.yaml --
a: {c: 2}
-- docs/logo.png --
`

func newCheckout(t *testing.T, archive string) string {
	root := files.Canonical(t.TempDir())
	if err := errors.Join(txtar.Write(txtar.Parse([]byte(archive)), root), os.Symlink("apps", filepath.Join(root, "link"))); err != nil {
		t.Fatal(err)
	}
	return root
}

func describe(s Source) string {
	tree, err := s.Open(pulled.Store{})
	if err != nil {
		return err.Error()
	}
	var names []string
	for name, isDir := range tree.Walk(".") {
		if !isDir {
			names = append(names, name)
		}
	}
	return strings.Join(names, " ")
}

func TestFilesOfSources(t *testing.T) {
	root := newCheckout(t, checkoutFiles)
	packed := func(a Artifact) Source { return Source{Root: root, Artifact: &a} }
	copied := func(from, to string, exclude ...string) Source {
		return Source{Artifact: &Artifact{Copies: []Copy{{Source: packed(Artifact{}), From: from, To: to, Exclude: exclude}}}}
	}
	for name, c := range map[string]struct {
		source Source
		want   string
	}{
		"ignored by git": {Source{Root: root, Ignored: []string{"apps"}}, ".sops.yaml docs/logo.png link"},
		"defaults":       {packed(Artifact{}), "apps/a.yaml apps/deep/b.yaml"},
		"no defaults":    {packed(Artifact{Ignore: "apps"}), ".sops.yaml docs/logo.png"},
		"negation":       {packed(Artifact{Ignore: "/*\n!/apps/deep"}), "apps/deep/b.yaml"},
		"nested rules":   {Source{Root: newCheckout(t, "-- a --\n-- d/a --\n-- d/.sourceignore --\n/*"), Artifact: &Artifact{}}, "a"},
		"sparse":         {packed(Artifact{SparseCheckout: []string{"./apps/deep"}}), "apps/deep/b.yaml"},
		"include":        {packed(Artifact{Ignore: "/*\n!/in", Includes: []Include{{packed(Artifact{}), "apps/deep", "../in"}}}), "in/b.yaml"},
		"contents":       {copied("apps/**", ""), "a.yaml deep/b.yaml"},
		"directory":      {copied("apps/deep/", "to"), "to/deep/b.yaml"},
		"pattern":        {copied("apps/*.yaml", "to/"), "to/apps/a.yaml"},
		"rename":         {copied("apps/a.yaml", "to"), "to"},
		"exclude":        {copied("apps/**", "", "deep/**"), "a.yaml"},
		"no match":       {copied("none/**", ""), `the ArtifactGenerator cannot copy "none/**": no files match the pattern`},
	} {
		if got := describe(c.source); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestMergedFilesLeadToTheLast(t *testing.T) {
	checkout := Source{Root: newCheckout(t, checkoutFiles)}
	copies := []Copy{{Source: checkout, From: "link/a.yaml", To: "values"}, {Source: checkout, From: "apps/deep/b.yaml", To: "values", Merge: true}}
	tree, err := Source{Artifact: &Artifact{Copies: copies}}.Open(pulled.Store{})
	if err != nil {
		t.Fatal(err)
	}
	if text, err := tree.ReadFile("values"); string(text) != "a:\n  b: 1\n  c: 2\n" || tree.Local("values") != filepath.Join(checkout.Root, "apps/deep/b.yaml") {
		t.Errorf("got %q from %s, %v", text, tree.Local("values"), err)
	}
}

func TestNothingOutsideIsRead(t *testing.T) {
	outer := newCheckout(t, checkoutFiles)
	if err := os.Symlink("../apps", filepath.Join(outer, "docs/out")); err != nil {
		t.Fatal(err)
	}
	docs, err := Source{Root: filepath.Join(outer, "docs")}.Open(pulled.Store{})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"out/a.yaml", "../apps/a.yaml", filepath.Join(outer, "apps/a.yaml")} {
		if _, err := docs.ReadFile(name); !errors.Is(err, ErrOutside) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
