package snapshot

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
)

func write(fsys *files.FS, kinds ...string) error {
	w := &Writer{Snapshot: Snapshot{Kubernetes: kubeversion.Built}}
	for _, kind := range kinds {
		w.Add(&unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": kind, "metadata": map[string]any{"name": "a"}}})
	}
	return w.Write(fsys, "saved")
}

func TestASnapshotIsReplacedWholeOrNotAtAll(t *testing.T) {
	t.Chdir(t.TempDir())
	fsys := files.New()
	fsys.AllowWriting(".")
	if err := errors.Join(write(fsys, "ConfigMap"), write(fsys, "Namespace", "Secret"), os.Mkdir("saved/serviceaccount.yaml", 0o700)); err != nil {
		t.Fatal(err)
	}
	if write(fsys, "LimitRange", "ServiceAccount") == nil {
		t.Error("a directory is replaced")
	}
	saved, err := Read(fsys, "saved")
	names, _ := filepath.Glob("saved/*")
	if err != nil || !slices.Equal(saved.Files, []string{"namespace.yaml"}) || len(names) != 3 {
		t.Errorf("got %v, %v and the files %v", saved, err, names)
	}
}
