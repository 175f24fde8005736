package clustergen

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/testing/harness"
)

// Corpus has public policies, with objects that they apply to.
type Corpus struct {
	entries []*entry
	// kinds has the custom kinds of the policies' params.
	kinds []harness.Kind
}

// entry is a policy with its bindings, params and example objects.
type entry struct {
	policy   *v1.ValidatingAdmissionPolicy
	bindings []*v1.ValidatingAdmissionPolicyBinding
	params   []runtime.Object
	objects  []runtime.Object
}

// corpusFile is a file of the corpus. Its libraries use different fields.
type corpusFile struct {
	Policy   *v1.ValidatingAdmissionPolicy          `json:"policy"`
	Bindings []*v1.ValidatingAdmissionPolicyBinding `json:"bindings"`
	Cases    []struct {
		Object  json.RawMessage                      `json:"object"`
		Binding *v1.ValidatingAdmissionPolicyBinding `json:"binding"`
		Params  json.RawMessage                      `json:"params"`
	} `json:"cases"`
	Violating []json.RawMessage `json:"violating_objects"`
}

// LoadCorpus reads the policies below a directory. It returns nil if root is empty or has none.
func LoadCorpus(root string) (*Corpus, error) {
	if root == "" {
		return nil, nil
	}
	files, err := filepath.Glob(filepath.Join(root, "*", "*.json"))
	if err != nil || len(files) == 0 {
		return nil, err
	}
	corpus := &Corpus{}
	for _, path := range files {
		data, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		var file corpusFile
		if err := json.Unmarshal(data, &file); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		if file.Policy == nil {
			return nil, fmt.Errorf("%s has no policy", path)
		}
		if err := corpus.add(&file); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	return corpus, nil
}

func (c *Corpus) add(file *corpusFile) error {
	e := &entry{policy: file.Policy, bindings: file.Bindings}
	for i, example := range file.Cases {
		if i == 0 && example.Binding != nil {
			e.bindings = append(e.bindings, example.Binding)
		}
		if i == 0 && len(example.Params) > 0 && string(example.Params) != "null" {
			param, err := harness.Decode(example.Params)
			if err != nil {
				return err
			}
			e.params = append(e.params, param)
			kind := param.GetObjectKind().GroupVersionKind()
			resource, _ := meta.UnsafeGuessKindToResource(kind)
			if custom := (harness.Kind{Kind: kind, Resource: resource}); !slices.Contains(c.kinds, custom) {
				c.kinds = append(c.kinds, custom)
			}
		}
		file.Violating = append(file.Violating, example.Object)
	}
	if len(e.bindings) == 0 { // Kyverno's policies need none
		e.bindings = append(e.bindings, &v1.ValidatingAdmissionPolicyBinding{
			Spec: v1.ValidatingAdmissionPolicyBindingSpec{ValidationActions: []v1.ValidationAction{v1.Warn}},
		})
	}
	for _, data := range file.Violating {
		object, err := harness.Decode(data)
		if err != nil {
			return err
		}
		e.objects = append(e.objects, object)
	}
	c.entries = append(c.entries, e)
	return nil
}

// named returns a copy of the policy with another name, and with up to three of its bindings.
func (e *entry) named(g *Generator, name string) (*v1.ValidatingAdmissionPolicy, []*v1.ValidatingAdmissionPolicyBinding) {
	cluster := &harness.ClusterSpec{Policies: []*v1.ValidatingAdmissionPolicy{e.policy.DeepCopy()}}
	cluster.Policies[0].Name = name
	for _, binding := range some(g, 3, e.bindings) {
		copied := binding.DeepCopy()
		copied.Name, copied.Spec.PolicyName = fmt.Sprintf("%s-b%d", name, len(cluster.Bindings)), name
		if copied.Spec.MatchResources != nil && g.oneIn(2) {
			copied.Spec.MatchResources.ObjectSelector = nil // the selector of its own examples
		}
		cluster.Bindings = append(cluster.Bindings, copied)
	}
	cluster.Default()
	return cluster.Policies[0], cluster.Bindings
}
