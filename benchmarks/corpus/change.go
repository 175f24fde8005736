package main

import (
	"fmt"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/json"
)

// change sets fields in the notation of Kubescape's tests, such as spec.containers.[0].image=nginx. A value is JSON, or else a
// string. Missing maps and lists are created, and null removes a field.
func change(o *object, changes ...string) error {
	for _, assignment := range changes {
		path, text, ok := strings.Cut(assignment, "=")
		if !ok {
			return fmt.Errorf("the change %q is not FIELD=VALUE", assignment)
		}
		var value any
		if json.Unmarshal([]byte(text), &value) != nil {
			value = text
		}
		if _, err := withField(o.Object, strings.Split(path, "."), value); err != nil {
			return fmt.Errorf("the change %q: %w", assignment, err)
		}
	}
	return nil
}

// withField returns parent with a value at a path. It changes maps in place.
func withField(parent any, path []string, value any) (_ any, err error) {
	if len(path) == 0 {
		return value, nil
	}
	step := path[0]
	if strings.HasPrefix(step, "[") {
		list, ok := parent.([]any)
		index, err := strconv.ParseUint(strings.Trim(step, "[]"), 10, 16)
		if err != nil || !ok && parent != nil {
			return nil, fmt.Errorf("%q is not an index of a list", step)
		}
		for len(list) <= int(index) {
			list = append(list, nil)
		}
		list[index], err = withField(list[index], path[1:], value)
		return list, err
	}
	if parent == nil {
		parent = map[string]any{}
	}
	fields, ok := parent.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("%q is not a field of a map", step)
	}
	fields[step], err = withField(fields[step], path[1:], value)
	if fields[step] == nil {
		delete(fields, step)
	}
	return fields, err
}
