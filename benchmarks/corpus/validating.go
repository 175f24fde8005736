package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
)

// library is the layout of a repository of validating policies.
type library struct {
	// directories are downloaded. Below the first, each policy has a directory with a file policy.yaml.
	directories []string
	// convert returns the fields of a policy's file in the corpus, other than the policy and its origin.
	convert func(c checkout, dir string, policy *object) (map[string]any, error)
}

// libraries has the layouts by the name of their directory in the corpus.
var libraries = map[string]library{
	"kubescape":              {[]string{"controls", "test-resources"}, convertKubescape},
	"pod-security-standards": {[]string{"policies"}, convertPodSecurity},
}

// addLibrary adds a JSON file for each policy, and returns their number.
func (c checkout) addLibrary(corpus files, l library) (count int, err error) {
	top := l.directories[0]
	err = fs.WalkDir(c.tree, top, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() != "policy.yaml" {
			return err
		}
		policy, err := c.readChanged(file)
		if err != nil {
			return err
		}
		dir := path.Dir(file)
		fields, err := l.convert(c, dir, policy)
		if err != nil {
			return err
		}
		fields["policy"] = policy
		name := strings.ReplaceAll(strings.TrimPrefix(dir, top+"/"), "/", "_")
		count++
		return c.addJSON(corpus, path.Join(c.Library, name), file, fields)
	})
	if err == nil && count == 0 {
		err = fmt.Errorf("%s has no file policy.yaml", top)
	}
	return count, err
}

// addJSON adds the fields of a validating policy, with the file that it comes from, as name.json.
func (c checkout) addJSON(corpus files, name, file string, fields map[string]any) (err error) {
	fields["source"] = map[string]string{"repository": c.Repository, "path": file, "commit": c.Commit, "license": c.License}
	corpus[name+".json"], err = json.MarshalIndent(fields, "", " ")
	return err
}

// addKyverno adds a ValidatingPolicy of Kyverno as a ValidatingAdmissionPolicy with the name of its file.
func (c checkout) addKyverno(corpus files, file string) error {
	original, err := c.readChanged(file, "spec.autogen=null", "spec.evaluation=null", "spec.validationActions=null")
	if err != nil {
		return err
	}
	if original.GetKind() != "ValidatingPolicy" {
		return fmt.Errorf("%s: unexpected %s %q; the file must have a ValidatingPolicy", file, original.GetKind(), original.GetName())
	}
	name := strings.TrimSuffix(path.Base(file), ".yaml")
	policy := newObject(admissionVersion, "ValidatingAdmissionPolicy", name)
	policy.Object["spec"] = original.Object["spec"]
	return c.addJSON(corpus, path.Join("kyverno", name), file, map[string]any{"policy": policy})
}

func convertPodSecurity(c checkout, dir string, _ *object) (map[string]any, error) {
	bindings, bindingsErr := c.read(path.Join(dir, "binding.yaml"))
	objects, objectsErr := c.read(path.Join(dir, "test.yaml"))
	return map[string]any{"bindings": bindings, "violating_objects": objects}, errors.Join(bindingsErr, objectsErr)
}

// convertKubescape builds the cases of tests.json as the repository's scripts/run-control-tests.py does.
func convertKubescape(c checkout, dir string, policy *object) (map[string]any, error) {
	file := path.Join(dir, "tests.json")
	content, err := fs.ReadFile(c.tree, file)
	if err != nil {
		return nil, err
	}
	var tests []struct {
		Name, Expected, Template string
		Changes                  []string `json:"field_change_list"`
		Binding                  string   `json:"binding_template"`
		Params                   string   `json:"param_template"`
	}
	if err := json.Unmarshal(content, &tests); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	const templates = "test-resources/"
	name := policy.GetName()
	cases := []any{}
	for _, test := range tests {
		subject, subjectErr := c.readChanged(templates+test.Template, test.Changes...)
		binding, bindingErr := c.readChanged(templates+cmp.Or(test.Binding, "policy-binding.yaml"),
			"metadata.name="+name+"-binding", "spec.policyName="+name, "spec.paramRef.name="+name+"-params")
		params, paramsErr := c.readChanged(templates+cmp.Or(test.Params, "default-control-configuration.yaml"), "metadata.name="+name+"-params")
		if err := errors.Join(subjectErr, bindingErr, paramsErr); err != nil {
			return nil, fmt.Errorf("%s: test %q: %w", file, test.Name, err)
		}
		cases = append(cases, map[string]any{"name": test.Name, "expected": test.Expected, "object": subject, "binding": binding, "params": params})
	}
	return map[string]any{"cases": cases}, nil
}
