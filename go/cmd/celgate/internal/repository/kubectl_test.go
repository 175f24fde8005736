package repository

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == BuilderCommand {
		if Serve(os.Stdin, os.Stdout) != nil {
			os.Exit(1)
		}
		return
	}
	m.Run()
}

// TestSameBuildsAsKubectl compares each kustomization of testdata with `kubectl kustomize`, and those below the
// directories in CELGATE_REPOSITORIES.
func TestSameBuildsAsKubectl(t *testing.T) {
	kubectl := os.Getenv("CELGATE_KUBECTL")
	if kubectl == "" {
		t.Skip("skipped: CELGATE_KUBECTL names no kubectl to compare with")
	}
	own := t.TempDir()
	archive, err := txtar.ParseFile("testdata/kustomizations.txtar")
	if err == nil {
		err = txtar.Write(archive, own)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, root := range append(filepath.SplitList(os.Getenv("CELGATE_REPOSITORIES")), own) {
		r, err := Open(t.Context(), []string{root}, nil, nil, Options{Existing: true})
		if err != nil {
			t.Fatal(err)
		}
		r.Close()
		r.ctx = t.Context()
		built, objects := 0, 0
		for _, k := range r.kustomizations {
			ours := &Target{}
			r.kustomize(ours, k.path, nil)
			got, err := contentOf(ours.All)
			if failed, ok := err.(*BuildError); ok && failed.Needs != "" {
				t.Logf("skipped: %s needs %s", k.file, failed.Needs)
				continue
			}
			output, failure := exec.Command(kubectl, "kustomize", k.path).Output()
			want, unreadable := contentOf(manifests.Read(k.file, bytes.NewReader(output), nil))
			if (err == nil) != (failure == nil && unreadable == nil) {
				t.Errorf("%s: our error is %v, and kubectl's %v %v", k.file, err, failure, unreadable)
			} else if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s: -kubectl +ours\n%s", k.file, diff)
			} else if err == nil {
				built, objects = built+1, objects+len(got)
				compareOrigins(t, &build{Dir: k.path, Root: r.options.Root})
			}
		}
		r.builder.stop()
		if t.Logf("%s: %d of %d kustomizations build, with %d objects", root, built, len(r.kustomizations), objects); root == own && built < 18 {
			t.Error("too few kustomizations build")
		}
	}
}

// compareOrigins compares the origins that names give with those that kustomize tracks.
func compareOrigins(t *testing.T, b *build) {
	files, index := b.newFiles(false), objectIndex{}
	built, err := files.kustomize()
	if err != nil {
		t.Fatal(err)
	}
	origins := b.origins(built, files, index)
	for i, want := range b.trackedOrigins(built, index) {
		// Kustomize loses the origin if a patch replaces all annotations.
		if got := origins[i]; got != want && want.File != "" && !strings.HasSuffix(b.Dir, "deprecated") {
			t.Errorf("%s: %s is from %s, want %s", b.Dir, built[i].CurId(), got, want)
		}
	}
}

func contentOf(documents func(func(*manifests.Document, error) bool)) (objects []map[string]any, err error) {
	for document, err := range documents {
		if err != nil {
			return nil, err
		}
		objects = append(objects, document.Object.Object)
	}
	return objects, nil
}
