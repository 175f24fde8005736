package realistic

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// paramCRDs define the params of libraries. Only a whole server needs them.
var paramCRDs = map[string]string{"kubescape": `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: controlconfigurations.kubescape.io}
spec:
  group: kubescape.io
  scope: Cluster
  names: {kind: ControlConfiguration, plural: controlconfigurations}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
`}

// inCorpus returns the paths in the corpus that match a pattern, none if there is no corpus.
func inCorpus(directory, pattern string) ([]string, error) {
	corpus := os.Getenv("CELGATE_CORPUS")
	if corpus == "" {
		return nil, nil
	}
	return filepath.Glob(filepath.Join(corpus, directory, pattern))
}

// publicLibraries returns the validating policies for Pods in each directory of the corpus, without bindings and requests.
func publicLibraries() (all []*Workload, err error) {
	paths, err := inCorpus("*", "*.json")
	if err != nil {
		return nil, err
	}
	if len(paths) == 0 {
		fmt.Fprintf(os.Stderr, "only celgate's own validating policies are measured: CELGATE_CORPUS=%q has no files */*.json\n", os.Getenv("CELGATE_CORPUS"))
	}
	for _, path := range paths {
		if source := filepath.Base(filepath.Dir(path)); len(all) == 0 || all[len(all)-1].Source != source {
			w, err := newLibrary(filepath.Dir(path))
			if err != nil {
				return nil, err
			}
			all = append(all, w)
		}
		if err := all[len(all)-1].addValidating(path); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	for _, w := range all {
		if w.leftOut > 0 {
			fmt.Fprintf(os.Stderr, "%s: %d of %d policies are not measured, as they have no rule for Pods\n", w.Source, w.leftOut, w.leftOut+len(w.Policies))
		}
	}
	return slices.DeleteFunc(all, func(w *Workload) bool { return len(w.Policies) == 0 }), nil
}

// newLibrary returns a workload without policies. The directory's optional crds.yaml defines the kinds of their params.
func newLibrary(directory string) (*Workload, error) {
	source := filepath.Base(directory)
	crds, err := os.ReadFile(filepath.Join(directory, "crds.yaml"))
	if errors.Is(err, fs.ErrNotExist) {
		crds, err = []byte(paramCRDs[source]), nil
	}
	if err != nil {
		return nil, err
	}
	return parse(source, "rollout", crds)
}

// addValidating adds the policy of a file, with the params of its first case.
func (w *Workload) addValidating(path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var file struct {
		Policy *Object `json:"policy"`
		Cases  []struct {
			Params *Object `json:"params"`
		} `json:"cases"`
	}
	if err := json.Unmarshal(content, &file); err != nil {
		return err
	}
	if file.Policy == nil {
		return errors.New(`the file has no field "policy": write {"policy": POLICY}`)
	}
	if !matches(file.Policy, "pods") {
		w.leftOut++
		return nil
	}
	// A server refuses to create an exported policy that has these.
	file.Policy.SetResourceVersion("")
	file.Policy.SetUID("")
	file.Policy.SetManagedFields(nil)
	w.Policies = append(w.Policies, file.Policy)
	_, takesParam, _ := unstructured.NestedMap(file.Policy.Object, "spec", "paramKind")
	if takesParam && len(file.Cases) > 0 && file.Cases[0].Params != nil {
		file.Cases[0].Params.SetName(file.Policy.GetName() + "-params")
		w.Setup = append(w.Setup, file.Cases[0].Params)
	}
	return nil
}

func publicMutations() (all []*Workload, err error) {
	directories, err := inCorpus("mutating", "*")
	for _, directory := range directories {
		w, err := readMutating(directory)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", directory, err)
		}
		all = append(all, w)
	}
	return all, err
}

// readMutating reads policy.yaml, objects.yaml and the optional case.yaml, which makes the requests updates.
func readMutating(directory string) (*Workload, error) {
	policy, policyErr := os.ReadFile(filepath.Join(directory, "policy.yaml"))
	content, objectsErr := os.ReadFile(filepath.Join(directory, "objects.yaml"))
	update, caseErr := os.ReadFile(filepath.Join(directory, "case.yaml"))
	if errors.Is(caseErr, fs.ErrNotExist) {
		caseErr = nil
	}
	var request Request
	objects, decodeErr := decode(content)
	w, parseErr := parse("corpus", filepath.Base(directory), policy)
	if err := errors.Join(policyErr, objectsErr, caseErr, decodeErr, parseErr, yaml.Unmarshal(update, &request)); err != nil {
		return nil, err
	}
	if len(w.Policies) == 0 || len(w.Bindings) == 0 {
		return nil, errors.New("policy.yaml must have a policy and its binding")
	}
	if len(objects) == 0 {
		return nil, errors.New("objects.yaml has no objects")
	}
	w.Mutating = true
	for _, request.Object = range objects {
		w.Requests = append(w.Requests, request)
	}
	return w, nil
}
