package argocd

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// recording has sources with what Argo CD's repo server has made of them.
type recording struct {
	Files map[string]string
	Cases []struct {
		Source api.Source
		// Objects are sorted by kind and name.
		Objects   []json.RawMessage
		IsRefused bool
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

func TestObjectsAreThoseOfArgoCD(t *testing.T) {
	recorded, root := readRecording(t)
	for _, c := range recorded.Cases {
		request := renderRequest{
			Source: c.Source, Files: sourcetree.Source{Root: root}, Name: "a", Options: kustomize.OptionsOf(settings.New()),
			Tracking: tracking{Instance: "a", Namespace: "mill", Annotates: true},
		}
		request.Options.KubeVersion = "1.37.0"
		output := request.run()
		slices.SortFunc(output.Tasks, func(a, b task) int { return strings.Compare(a.Key.Kind+" "+a.Key.Name, b.Key.Kind+" "+b.Key.Name) })
		var objects []json.RawMessage
		for _, rendered := range output.Tasks {
			objects = append(objects, json.RawMessage(rendered.JSON))
		}
		if c.IsRefused != (len(output.Problems) > 0) || !bytes.Equal(manifests.Encode(objects), manifests.Encode(c.Objects)) {
			t.Errorf("%s\ngot  %s, problems: %v\nwant %s, refused: %t", manifests.Encode(c.Source), manifests.Encode(objects), output.Problems, manifests.Encode(c.Objects), c.IsRefused)
		}
	}
}
