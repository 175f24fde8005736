package appset

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/jeremywohl/flatten"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
)

// parameters are the input of the template for one Application. The Go types of the values are those of Argo CD, as
// template functions and merges tell map[string]string from map[string]any.
type parameters = map[string]any

type generator interface {
	// generate gets the number of matrix and merge generators around it.
	generate(g *generation, depth int) ([]parameters, error)
	// overrides returns the generator's own template.
	overrides() applicationTemplate
}

// generators mirrors GetRelevantGenerators.
func (e *entry) generators() (found []generator, err error) {
	for _, other := range []struct {
		name    string
		written *json.RawMessage
	}{
		{"scmProvider", e.SCMProvider}, {"clusterDecisionResource", e.ClusterDecisionResource},
		{"pullRequest", e.PullRequest}, {"plugin", e.Plugin}, {"oci", e.OCI},
	} {
		if other.written != nil {
			return nil, uncheckedf(cause.NotRendered, "celgate does not run the %s generator", other.name)
		}
	}
	for _, candidate := range []generator{e.List, e.Clusters, e.Git, e.Matrix, e.Merge} {
		if !reflect.ValueOf(candidate).IsNil() {
			found = append(found, candidate)
		}
	}
	return found, nil
}

// selected runs a generator and applies its post selector, as Transform does.
func (g *generation) selected(from generator, selector *metav1.LabelSelector, depth int) ([]parameters, error) {
	rows, err := from.generate(g, depth)
	if err != nil || selector == nil {
		return rows, err
	}
	requirements, err := requirementsOf(selector)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(rows, func(row parameters) bool { return !matches(requirements, flattened(untyped(row))) }), nil
}

// requirementsOf mirrors Argo CD's LabelSelectorAsSelector, which allows any text as a value.
func requirementsOf(selector *metav1.LabelSelector) ([]metav1.LabelSelectorRequirement, error) {
	requirements := slices.Clone(selector.MatchExpressions)
	for _, key := range slices.Sorted(maps.Keys(selector.MatchLabels)) {
		requirements = append(requirements, metav1.LabelSelectorRequirement{Key: key, Operator: metav1.LabelSelectorOpIn, Values: []string{selector.MatchLabels[key]}})
	}
	options := metavalidation.LabelSelectorValidationOptions{AllowInvalidLabelValueInSelector: true}
	for _, requirement := range requirements {
		if invalid := metavalidation.ValidateLabelSelectorRequirement(requirement, options, field.NewPath("selector")); len(invalid) > 0 {
			return nil, invalid[0]
		}
	}
	return requirements, nil
}

func matches(requirements []metav1.LabelSelectorRequirement, flat parameters) bool {
	for _, requirement := range requirements {
		value, exists := flat[requirement.Key].(string)
		isFound := exists && (len(requirement.Values) == 0 || slices.Contains(requirement.Values, value))
		isWanted := requirement.Operator == metav1.LabelSelectorOpIn || requirement.Operator == metav1.LabelSelectorOpExists
		if isFound != isWanted {
			return false
		}
	}
	return true
}

// flattened joins nested keys with dots, and turns all values into strings.
func flattened(nested parameters) parameters {
	flat, _ := flatten.Flatten(nested, "", flatten.DotStyle) // it fails only for other types
	for key, value := range flat {
		flat[key] = fmt.Sprint(value)
	}
	return flat
}

// untyped mirrors normalizeMapForFlatten.
func untyped[V any](typed map[string]V) parameters {
	result := parameters{}
	for key, value := range typed {
		switch value := any(value).(type) {
		case map[string]string:
			result[key] = untyped(value)
		case map[string]any:
			result[key] = untyped(value)
		default:
			result[key] = value
		}
	}
	return result
}

// generatorValues are templates for further parameters.
type generatorValues map[string]string

// addValues mirrors appendTemplatedValues. The values cannot refer to each other.
func (g *generation) addValues(rows []parameters, values generatorValues) (err error) {
	for _, row := range rows {
		rendered := map[string]string{}
		for _, key := range slices.Sorted(maps.Keys(values)) {
			if rendered[key], err = g.renderer.text(values[key], row); err != nil {
				return fmt.Errorf("values.%s: %w", key, err)
			}
		}
		if !g.spec.GoTemplate {
			addPrefixed(row, "values.", rendered)
		} else if len(rendered) > 0 {
			row["values"] = rendered
		}
	}
	return nil
}

func addPrefixed[V any](row parameters, prefix string, values map[string]V) {
	for key, value := range values {
		row[prefix+key] = value
	}
}

type listGenerator struct {
	Elements     []parameters        `json:"elements"`
	Template     applicationTemplate `json:"template"`
	ElementsYAML string              `json:"elementsYaml"`
}

func (l *listGenerator) overrides() applicationTemplate { return l.Template }

// generate mirrors ListGenerator.GenerateParams.
func (l *listGenerator) generate(g *generation, _ int) (rows []parameters, err error) {
	elements, err := convert[[]parameters](l.Elements) // this also makes all numbers floats, as they are in Argo CD
	if err != nil {
		return nil, err
	}
	for i, element := range *elements {
		if !g.spec.GoTemplate {
			if err := flattenElement(element); err != nil {
				return nil, fmt.Errorf("list.elements[%d]: %w", i, err)
			}
		}
		rows = append(rows, element)
	}
	var more []parameters
	if err := yaml.Unmarshal([]byte(l.ElementsYAML), &more); err != nil {
		return nil, fmt.Errorf("list.elementsYaml: %w", err)
	}
	return append(rows, more...), nil
}

func flattenElement(element parameters) error {
	if found, ok := element["values"]; ok {
		values, ok := found.(map[string]any)
		if !ok {
			return errors.New("values must be a map unless goTemplate is true")
		}
		delete(element, "values")
		addPrefixed(element, "values.", values)
	}
	for _, key := range slices.Sorted(maps.Keys(element)) {
		if _, ok := element[key].(string); !ok {
			return fmt.Errorf("%q must be a string unless goTemplate is true", key)
		}
	}
	return nil
}
