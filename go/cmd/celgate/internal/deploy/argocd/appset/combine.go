package appset

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"dario.cat/mergo"
)

// maxDepth is the number of matrix and merge generators that Argo CD's types allow around a generator.
const maxDepth = 2

// child runs a generator within a matrix or merge, as their getParams do. The generator is a template for the outer
// parameters, but its selector is not.
func (g *generation) child(written *entry, outer parameters, depth int) ([]parameters, error) {
	if depth == maxDepth && (written.Matrix != nil || written.Merge != nil) {
		return nil, errors.New("matrix and merge generators can be nested only once")
	}
	rendered, err := render(g.renderer, written, outer)
	if err != nil {
		return nil, err
	}
	found, err := rendered.generators()
	if err != nil {
		return nil, err
	}
	if len(found) != 1 {
		return nil, fmt.Errorf("the item must have one generator, but has %d", len(found))
	}
	return g.selected(found[0], written.Selector, depth)
}

type matrixGenerator struct {
	Generators []entry             `json:"generators"`
	Template   applicationTemplate `json:"template"`
}

func (m *matrixGenerator) overrides() applicationTemplate { return m.Template }

// generate mirrors MatrixGenerator.GenerateParams.
func (m *matrixGenerator) generate(g *generation, depth int) (rows []parameters, err error) {
	if len(m.Generators) != 2 {
		return nil, fmt.Errorf("a matrix must have two generators, but has %d", len(m.Generators))
	}
	firsts, err := g.child(&m.Generators[0], nil, depth+1)
	if err != nil {
		return nil, fmt.Errorf("matrix.generators[0]: %w", err)
	}
	for _, first := range firsts {
		seconds, err := g.child(&m.Generators[1], first, depth+1)
		if err != nil {
			return nil, fmt.Errorf("matrix.generators[1]: %w", err)
		}
		for _, second := range seconds {
			row, err := g.combine(first, second)
			if err != nil {
				return nil, fmt.Errorf("matrix: %w", err)
			}
			rows = append(rows, row)
		}
	}
	return rows, nil
}

func (g *generation) combine(first, second parameters) (parameters, error) {
	row := parameters{}
	if g.spec.GoTemplate {
		return row, override(row, second, first)
	}
	for key, value := range first {
		row[key] = fmt.Sprint(value)
	}
	for _, key := range slices.Sorted(maps.Keys(second)) {
		value := fmt.Sprint(second[key])
		if other, ok := row[key]; ok && other != value {
			return nil, fmt.Errorf("the generators give the parameter %q different values", key)
		}
		row[key] = value
	}
	return row, nil
}

// override merges parameters of Go templates into a row. The library panics, in Argo CD too, when it merges a
// map[string]any into a map[string]string.
func override(row parameters, others ...parameters) (err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("with goTemplate, Argo CD cannot merge a map from a list or file into the values, labels or annotations of a clusters or git generator. Use another key")
		}
	}()
	for _, other := range others {
		if err := mergo.Merge(&row, other, mergo.WithOverride); err != nil {
			return err
		}
	}
	return nil
}

type mergeGenerator struct {
	Generators []entry             `json:"generators"`
	MergeKeys  []string            `json:"mergeKeys"`
	Template   applicationTemplate `json:"template"`
}

func (m *mergeGenerator) overrides() applicationTemplate { return m.Template }

// generate mirrors MergeGenerator.GenerateParams, whose results have no order.
func (m *mergeGenerator) generate(g *generation, depth int) (rows []parameters, err error) {
	if len(m.Generators) < 2 || len(m.MergeKeys) == 0 {
		return nil, errors.New("a merge must have mergeKeys and at least two generators")
	}
	tables := make([]map[string]parameters, len(m.Generators))
	for i := range m.Generators {
		if tables[i], err = m.rowsByKey(g, &m.Generators[i], depth+1); err != nil {
			return nil, fmt.Errorf("merge.generators[%d]: %w", i, err)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(tables[0])) {
		row := parameters{}
		maps.Copy(row, tables[0][key])
		for _, table := range tables[1:] {
			if !g.spec.GoTemplate {
				maps.Copy(row, table[key])
			} else if err := override(row, table[key]); err != nil {
				return nil, fmt.Errorf("merge: %w", err)
			}
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// rowsByKey mirrors getParamSetsByMergeKey. A merge key does not reach into nested parameters.
func (m *mergeGenerator) rowsByKey(g *generation, from *entry, depth int) (map[string]parameters, error) {
	rows, err := g.child(from, nil, depth)
	if err != nil {
		return nil, err
	}
	table := map[string]parameters{}
	for _, row := range rows {
		values := parameters{}
		for _, name := range m.MergeKeys {
			values[name] = row[name]
		}
		key, err := json.Marshal(values)
		if err != nil {
			return nil, err
		}
		if _, ok := table[string(key)]; ok {
			return nil, fmt.Errorf("two results have the same mergeKeys: %s", key)
		}
		table[string(key)] = row
	}
	return table, nil
}
