package appset

import (
	"encoding/json"
	"os"
	"testing"
	"testing/fstest"

	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// recording has ApplicationSets with what Argo CD's controller has made of them.
type recording struct {
	Files    map[string]string
	Clusters []settings.ManagedCluster
	Cases    []struct {
		Name         string
		Installation installation
		Spec         json.RawMessage
		// Applications lack their type, namespace and owner, which are the same for all.
		Applications []map[string]any
		IsRefused    bool
	}
}

func readRecording(t *testing.T) (r recording, root string) {
	text, err := os.ReadFile("testdata/recorded.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(text, &r); err != nil {
		t.Fatal(err)
	}
	tree := fstest.MapFS{}
	for name, content := range r.Files {
		tree[name] = &fstest.MapFile{Data: []byte(content)}
	}
	root = files.Canonical(t.TempDir())
	if err := os.CopyFS(root, tree); err != nil {
		t.Fatal(err)
	}
	return r, root
}

func TestApplicationsAreThoseOfArgoCD(t *testing.T) {
	recorded, root := readRecording(t)
	for _, c := range recorded.Cases {
		t.Run(c.Name, func(t *testing.T) {
			g := &generation{
				request:  &request{Spec: c.Spec, Installation: c.Installation},
				open:     func(location) (*sourcetree.FS, error) { return sourcetree.Source{Root: root}.Open(pulled.Store{}) },
				clusters: func() registry { return registry{Clusters: recorded.Clusters, IsDeclared: true} },
			}
			result := g.run()
			if len(result.Unchecked) > 0 || c.IsRefused != (len(result.Failures) > 0) {
				t.Errorf("refused by Argo CD: %t, failures: %v, unchecked: %v", c.IsRefused, result.Failures, result.Unchecked)
			}
			var apps []map[string]any
			for _, app := range result.Applications {
				app.SetOwnerReferences(nil)
				apps = append(apps, map[string]any{"metadata": app.ObjectMeta, "spec": app.Spec})
			}
			got, _ := toYAML(apps)
			want, _ := toYAML(c.Applications)
			if got != want {
				t.Errorf("got:\n%s\nwant:\n%s", got, want)
			}
		})
	}
}
