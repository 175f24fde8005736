package kustomize

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

func TestMain(m *testing.M) {
	worker.ServeIfRequested()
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
		set := find(t, root)
		built, objects := 0, 0
		for _, k := range set.All {
			got, err := objectsOf(set.Build(t.Context(), k.Path, false).Entries(nil))
			if failed, ok := err.(*deployment.Failure); ok && failed.Needs != "" {
				t.Logf("skipped: %s needs %s", k.File.Name, failed.Needs)
				continue
			}
			output, failure := exec.Command(kubectl, "kustomize", k.Path).Output()
			want, unreadable := contentOf(manifests.Read(k.File.Name, bytes.NewReader(output), nil))
			if (err == nil) != (failure == nil && unreadable == nil) {
				t.Errorf("%s: our error is %v, and kubectl's %v %v", k.File.Name, err, failure, unreadable)
			} else if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s: -kubectl +ours\n%s", k.File.Name, diff)
			} else if err == nil {
				built, objects = built+1, objects+len(got)
				compareOrigins(t, &build{Dir: k.Path, Allowed: set.settings.Files.Allowed()})
			}
		}
		if t.Logf("%s: %d of %d kustomizations build, with %d objects", root, built, len(set.All), objects); root == own && built < 18 {
			t.Error("too few kustomizations build")
		}
	}
}

// compareOrigins compares the origins that names give with those that kustomize tracks.
func compareOrigins(t *testing.T, b *build) {
	f := b.newFiles(false)
	built, err := f.kustomize()
	if err != nil {
		t.Fatal(err)
	}
	origins := f.origins(built)
	for i, want := range f.trackedOrigins(built) {
		// Kustomize loses the origin if a patch replaces all annotations.
		if got := origins[i]; got != want && want.File != "" && !strings.HasSuffix(b.Dir, "deprecated") {
			t.Errorf("%s: %s is from %s, want %s", b.Dir, built[i].CurId(), got, want)
		}
	}
}

func find(t *testing.T, root string) *Set {
	s := settings.New()
	s.Root, s.Files = files.Canonical(root), files.New(root)
	r, err := repository.Scan(s.Files, []string{root}, repository.Options{Markers: FileNames})
	if err != nil {
		t.Fatal(err)
	}
	workers := worker.NewPool(1, s.Workers)
	t.Cleanup(workers.Close)
	return Find(s, r, workers)
}

func objectsOf(entries []deployment.Entry) (objects []map[string]any, err error) {
	for _, entry := range entries {
		if entry.Failure != nil {
			return nil, entry.Failure
		}
		objects = append(objects, entry.Document.Object.Object)
	}
	return objects, nil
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
