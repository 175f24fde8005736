package argocd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/google/go-jsonnet"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
)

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
