package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

const admissionVersion = "admissionregistration.k8s.io/v1"

// clusterScoped has the kinds of test objects that get no namespace.
var clusterScoped = []string{"Namespace", "Node", "Queue"}

// mutatingPolicy describes a directory of the corpus. sources.yaml describes the fields.
type mutatingPolicy struct {
	Name        string         `json:"name"`
	File        string         `json:"file"`
	Changes     []string       `json:"changes"`
	CRDs        []string       `json:"crds"`
	Setup       []*object      `json:"setup"`
	ObjectFiles []string       `json:"objectFiles"`
	Objects     []*object      `json:"objects"`
	Case        map[string]any `json:"case"`
}

func (p mutatingPolicy) kyvernoTests() string { return path.Join(path.Dir(p.File), ".kyverno-test") }

// paths returns what must be downloaded.
func (p mutatingPolicy) paths() []string {
	return slices.Concat([]string{p.File, p.kyvernoTests()}, p.CRDs, p.ObjectFiles)
}

// addMutating adds policy.yaml, objects.yaml and the optional case.yaml.
func (c checkout) addMutating(corpus files, p mutatingPolicy) error {
	bound, boundErr := c.boundPolicy(p)
	crds, crdsErr := c.read(p.CRDs...)
	objects, objectsErr := c.testObjects(p)
	if err := errors.Join(boundErr, crdsErr, objectsErr); err != nil {
		return err
	}
	namespace := moveToNamespace(objects, p.Name, p.Setup)
	dir := path.Join("mutating", p.Name)
	header := fmt.Sprintf("# source: %s %s %s\n# license: %s\n", c.Repository, p.File, c.Commit, c.License) + convertedNote
	var policyErr, caseErr error
	corpus[dir+"/policy.yaml"], policyErr = encode(header, slices.Concat(bound, p.Setup, namespace, crds))
	corpus[dir+"/objects.yaml"], objectsErr = encode(header, objects)
	if p.Case != nil {
		corpus[dir+"/case.yaml"], caseErr = yaml.Marshal(p.Case)
	}
	return errors.Join(policyErr, objectsErr, caseErr)
}

// boundPolicy returns a MutatingAdmissionPolicy and its binding. A policy whose file has no binding applies to all that it matches.
func (c checkout) boundPolicy(p mutatingPolicy) ([]*object, error) {
	objects, err := c.read(p.File)
	if err != nil {
		return nil, err
	}
	var policy *object
	binding := newObject(admissionVersion, "MutatingAdmissionPolicyBinding", p.Name)
	for _, o := range objects {
		switch kind := o.GetKind(); {
		case kind == binding.GetKind():
			binding.Object["spec"] = o.Object["spec"]
		case policy == nil && (kind == "MutatingAdmissionPolicy" || kind == "MutatingPolicy"):
			policy = newObject(admissionVersion, "MutatingAdmissionPolicy", p.Name)
			policy.Object["spec"] = o.Object["spec"]
		default:
			return nil, fmt.Errorf("%s: unexpected %s %q; the file must have one mutating policy", p.File, kind, o.GetName())
		}
	}
	if policy == nil {
		return nil, fmt.Errorf("%s: the file has no mutating policy", p.File)
	}
	// Kyverno's MutatingPolicy has two more fields, and does not require a reinvocationPolicy.
	changes := append([]string{"spec.autogen=null", "spec.evaluation=null"}, p.Changes...)
	if _, ok, _ := unstructured.NestedString(policy.Object, "spec", "reinvocationPolicy"); !ok {
		changes = append(changes, "spec.reinvocationPolicy=Never")
	}
	if err := errors.Join(change(policy, changes...), change(binding, "spec.policyName="+p.Name)); err != nil {
		return nil, fmt.Errorf("%s: %w", p.File, err)
	}
	return []*object{policy, binding}, nil
}

// testObjects returns the objects that sources.yaml names, or else those of the policy's test for Kyverno's CLI.
func (c checkout) testObjects(p mutatingPolicy) ([]*object, error) {
	if len(p.Objects) > 0 || len(p.ObjectFiles) > 0 {
		objects, err := c.read(p.ObjectFiles...)
		return append(objects, p.Objects...), err
	}
	file := path.Join(p.kyvernoTests(), "kyverno-test.yaml")
	content, err := fs.ReadFile(c.tree, file)
	if err != nil {
		return nil, err
	}
	var test struct{ Resources []string }
	if err := yaml.Unmarshal(content, &test); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if len(test.Resources) == 0 {
		return nil, fmt.Errorf("%s: the test has no resources", file)
	}
	for i, resource := range test.Resources {
		test.Resources[i] = path.Join(p.kyvernoTests(), resource)
	}
	return c.read(test.Resources...)
}

// moveToNamespace gives the objects of a policy their own namespace, because all policies are measured in one server. It returns
// what a server without controllers needs to admit them, other than setup.
func moveToNamespace(objects []*object, namespace string, setup []*object) (needed []*object) {
	for _, o := range objects {
		if !slices.Contains(clusterScoped, o.GetKind()) {
			o.SetNamespace(namespace)
		}
	}
	hasNamespace := slices.ContainsFunc(setup, func(o *object) bool { return o.GetKind() == "Namespace" })
	if !hasNamespace && slices.ContainsFunc(objects, func(o *object) bool { return o.GetNamespace() != "" }) {
		needed = append(needed, newObject("v1", "Namespace", namespace))
	}
	if slices.ContainsFunc(objects, func(o *object) bool { return o.GetKind() == "Pod" }) {
		account := newObject("v1", "ServiceAccount", "default")
		account.SetNamespace(namespace)
		needed = append(needed, account)
	}
	return needed
}

func newObject(apiVersion, kind, name string) *object {
	return &object{Object: map[string]any{"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"name": name}}}
}

func encode(header string, objects []*object) ([]byte, error) {
	documents := make([]string, len(objects))
	for i, o := range objects {
		document, err := yaml.Marshal(o)
		if err != nil {
			return nil, err
		}
		documents[i] = string(document)
	}
	return []byte(header + strings.Join(documents, "---\n")), nil
}
