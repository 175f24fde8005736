package argocd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/google/go-jsonnet"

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

// addJsonnet adds the object or the array of objects that a file evaluates to.
func (r *renderer) addJsonnet(name string, options api.Jsonnet) error {
	output, err := r.newVM(options).EvaluateFile(name)
	if err != nil {
		message, _, _ := strings.Cut(err.Error(), "\n") // the other lines quote the file
		return errors.New(message)
	}
	var objects []json.RawMessage
	if json.Unmarshal([]byte(output), &objects) != nil {
		objects = []json.RawMessage{[]byte(output)}
	}
	from := r.originAt(name, 1)
	from.Rendered = true
	for _, object := range objects {
		if err := r.addObjects(object, from); err != nil {
			return err
		}
	}
	return nil
}

// newVM mirrors Argo CD's makeJsonnetVM.
func (r *renderer) newVM(options api.Jsonnet) *jsonnet.VM {
	vm := jsonnet.MakeVM()
	vm.SetTraceOut(io.Discard)
	bind := func(all []api.JsonnetVariable, asText, asCode func(name, value string)) {
		for _, v := range all {
			if v.Code {
				asCode(v.Name, r.Variables.expand(v.Value))
			} else {
				asText(v.Name, r.Variables.expand(v.Value))
			}
		}
	}
	bind(options.TLAs, vm.TLAVar, vm.TLACode)
	bind(options.ExtVars, vm.ExtVar, vm.ExtCode)
	vm.Importer(&importer{r, slices.Concat([]string{r.dir}, options.Libs), map[string]jsonnet.Contents{}})
	return vm
}

// importer is like jsonnet.FileImporter, but sees only the files of the source.
type importer struct {
	*renderer
	// libraries are searched from last to first.
	libraries []string
	// cache is needed because the VM requires the same Contents for a file each time.
	cache map[string]jsonnet.Contents
}

// Import implements jsonnet.Importer.
func (i *importer) Import(from, imported string) (jsonnet.Contents, string, error) {
	for _, dir := range slices.Backward(slices.Concat(i.libraries, []string{path.Dir(from)})) {
		name := path.Join(".", dir, imported)
		if path.IsAbs(imported) || !i.tree.IsFile(name) {
			continue
		}
		if _, ok := i.cache[name]; !ok {
			text, err := i.read(i.tree, name)
			if err != nil {
				return jsonnet.Contents{}, "", err
			}
			i.cache[name] = jsonnet.MakeContentsRaw(text)
		}
		return i.cache[name], name, nil
	}
	return jsonnet.Contents{}, "", fmt.Errorf("cannot import %q: the repository has no such file beside %s or in jsonnet.libs", imported, from)
}
