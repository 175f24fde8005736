package corpus

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

// GatekeeperForms are the directories of a corpus with the policies that Gatekeeper generates, before and since 3.24.
var GatekeeperForms = []string{"gatekeeper", "gatekeeper-3.24"}

// Gatekeeper has the policies that one version of Gatekeeper generates.
type Gatekeeper struct {
	Policies []*admissionv1.ValidatingAdmissionPolicy
	// Constraints has a param for each policy.
	Constraints []*unstructured.Unstructured
	// Pods satisfy all constraints.
	Pods []*corev1.Pod
}

// ReadGatekeeper reads a directory of GatekeeperForms. If the corpus lacks it, the error is fs.ErrNotExist.
func ReadGatekeeper(dir string) (*Gatekeeper, error) {
	var g Gatekeeper
	var policiesErr, constraintsErr, podsErr error
	g.Policies, policiesErr = readYAML[admissionv1.ValidatingAdmissionPolicy](filepath.Join(dir, "policies.yaml"), "ValidatingAdmissionPolicy")
	g.Constraints, constraintsErr = readYAML[unstructured.Unstructured](filepath.Join(dir, "constraints.yaml"), "")
	g.Pods, podsErr = readYAML[corev1.Pod](filepath.Join(dir, "pods.yaml"), "Pod")
	return &g, errors.Join(policiesErr, constraintsErr, podsErr)
}

// readYAML returns the documents of a kind, or all if kind is empty. There must be at least one.
func readYAML[T any](path, kind string) (objects []*T, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	reader := utilyaml.NewYAMLReader(bufio.NewReader(file))
	for {
		document, err := reader.Read()
		if err == io.EOF {
			break
		}
		var header struct{ Kind string }
		if err := errors.Join(err, yaml.Unmarshal(document, &header)); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		if kind != "" && header.Kind != kind {
			continue
		}
		object := new(T)
		if err := yaml.Unmarshal(document, object); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		objects = append(objects, object)
	}
	if len(objects) == 0 {
		return nil, fmt.Errorf("%s has no objects of the expected kind", path)
	}
	return objects, nil
}
