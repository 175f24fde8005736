package argocd

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// renderDirectory mirrors Argo CD's findManifests.
func (r *renderer) renderDirectory(options *api.Directory) error {
	dir, err := r.tree.Resolve(r.dir)
	if err != nil {
		return err
	}
	for name, isDir := range r.tree.Walk(dir) {
		if isDir || !selects(options, files.Relative(dir, name)) {
			continue
		}
		if err := r.addFile(name, options); err != nil {
			r.fail(r.failureAt(name, max(asFailure(err).Line, 1), err))
		}
	}
	return nil
}

func selects(options *api.Directory, name string) bool {
	return (options.Recurse || !strings.Contains(name, "/")) &&
		(options.DisableExtensionFilter || slices.Contains([]string{".yaml", ".yml", ".json", ".jsonnet"}, path.Ext(name))) &&
		(options.Exclude == "" || !matches(options.Exclude, name)) &&
		(options.Include == "" || matches(options.Include, name))
}

func (r *renderer) addFile(name string, options *api.Directory) error {
	text, err := r.tree.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, files.ErrNotRegular) {
		return nil // a symlink that leads to no file
	}
	if err == nil {
		text, err = manifests.Normalize(text)
	}
	if err != nil {
		return err
	}
	switch {
	case bytes.Contains(text, []byte("+argocd:skip-file-rendering")):
	case path.Ext(name) == ".jsonnet":
		err = r.addJsonnet(name, options.Jsonnet)
	case path.Ext(name) == ".json" && (!json.Valid(text) || string(bytes.TrimSpace(text)) == "null"):
		err = errors.New("a .json file must have exactly one valid JSON object")
	case path.Ext(name) == ".json":
		err = r.addObjects(text, r.originAt(name, 1))
	default:
		before := len(r.Tasks)
		err = r.addYAML(name, text)
		if err != nil && len(r.Tasks) == before && !resemblesManifest(text) {
			return nil // Argo CD skips it in silence. It stays a plain file, so that a misspelt kind: is still reported
		}
	}
	r.Used = append(r.Used, r.tree.Locals(name)...)
	return err
}

func (r *renderer) addYAML(name string, text []byte) error {
	for chunk, err := range manifests.Split(text) {
		if err == nil {
			err = r.addObjects(chunk.Text, r.originAt(name, chunk.ContentLine))
		}
		if err != nil {
			failure := asFailure(err)
			failure.Line = chunk.Line + max(failure.Line-1, 0)
			return failure
		}
	}
	return nil
}

func resemblesManifest(text []byte) bool {
	return bytes.Contains(text, []byte("apiVersion:")) && bytes.Contains(text, []byte("kind:")) && bytes.Contains(text, []byte("metadata:"))
}
