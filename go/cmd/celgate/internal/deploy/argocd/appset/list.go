package appset

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"sigs.k8s.io/yaml"
)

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
