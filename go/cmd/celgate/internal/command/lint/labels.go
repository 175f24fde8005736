package lint

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/util/sets"
)

// labelsFor returns a minimal set of labels that matches all selectors, or false if there is none.
func labelsFor(selectors ...*metav1.LabelSelector) (map[string]string, bool) {
	var requirements labels.Requirements
	for _, selector := range selectors {
		parsed, err := metav1.LabelSelectorAsSelector(selector)
		if err != nil {
			return nil, false
		}
		if selector == nil {
			continue // no selector, and not one that matches nothing
		}
		found, _ := parsed.Requirements()
		requirements = append(requirements, found...)
	}
	chosen := map[string]string{}
	for _, requirement := range requirements {
		key := requirement.Key()
		if _, done := chosen[key]; done || !needsLabel(requirement) {
			continue
		}
		value, ok := valueFor(key, requirements)
		if !ok {
			return nil, false
		}
		chosen[key] = value
	}
	for _, requirement := range requirements {
		if !requirement.Matches(labels.Set(chosen)) {
			return nil, false
		}
	}
	return chosen, true
}

func needsLabel(requirement labels.Requirement) bool {
	switch requirement.Operator() {
	case selection.In, selection.Equals, selection.DoubleEquals, selection.Exists:
		return true
	default:
		return false
	}
}

// valueFor returns a value that all requirements on a key accept.
func valueFor(key string, requirements labels.Requirements) (string, bool) {
	candidates := sets.New("example", "other-example")
	for _, requirement := range requirements {
		if requirement.Key() == key {
			candidates.Insert(requirement.ValuesUnsorted()...)
		}
	}
	for _, value := range sets.List(candidates) {
		accepted := func(r labels.Requirement) bool { return r.Key() != key || r.Matches(labels.Set{key: value}) }
		if !slices.ContainsFunc(requirements, func(r labels.Requirement) bool { return !accepted(r) }) {
			return value, true
		}
	}
	return "", false
}
