package repository

import (
	"errors"
	"os"
	"reflect"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

func TestEachFileIsInTheAccountOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	const archive = `-- .gitignore --
build
-- README --
-- build/a.yaml --
-- drafts/a.yaml --
-- drafts/keep.yaml --
{apiVersion: v1, kind: Pod}
-- forgotten.yaml --
-- used.yaml --
-- values.yaml --
a: b
`
	exclude, err := files.ParsePatterns([]string{"drafts/**", "!keep.yaml"}, ".")
	if err := errors.Join(err, txtar.Write(txtar.Parse([]byte(archive)), "."), os.Symlink("build", "link"), os.Symlink("gone", "broken")); err != nil {
		t.Fatal(err)
	}
	r, err := Scan(files.New("."), []string{"drafts", "."}, Options{Exclude: exclude})
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range r.Unclaimed() {
		if file.Name == "forgotten.yaml" || file.Name == "used.yaml" {
			r.Claim(file, NotBuilt)
		}
	}
	r.MarkUsed(files.Canonical("used.yaml"))
	if _, err := manifests.Collect(r.Sources(nil)); err != nil {
		t.Fatal(err)
	}
	want := Account{Checked: 1, Used: 1, Others: 2, Skipped: []SkippedFile{
		{"drafts/a.yaml", Excluded}, {"broken", BrokenLink}, {"build/", Ignored}, {"forgotten.yaml", NotBuilt}, {"link", LinkedDirectory}, {"values.yaml", NoObjects},
	}}
	if got := r.Account(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
