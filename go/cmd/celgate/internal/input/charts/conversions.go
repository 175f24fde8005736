package charts

import (
	"encoding/json"
	"maps"
	"strings"
	"sync"

	"github.com/Masterminds/sprig/v3"
	"helm.sh/helm/v4/pkg/chart/common"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lrucache"
)

// A named template can only return text, so library charts convert and copy the same values again and again. The functions
// of this file give Helm's results in less time.
var (
	printed = lrucache.New[string](1 << 20)
	parsed  = lrucache.New[map[string]any](2 << 20)
)

// toYAML mirrors the function of that name in Helm's engine, which ignores errors.
func toYAML(value any) string {
	encoded, err := json.Marshal(value)
	if err != nil {
		return ""
	}
	text, ok := printed.Get(encoded)
	if !ok {
		converted, _ := yaml.JSONToYAML(encoded)
		text = strings.TrimSuffix(string(converted), "\n")
		printed.Add(encoded, text, len(text))
	}
	return text
}

// fromYAML mirrors the function of that name in Helm's engine.
func fromYAML(text string) map[string]any {
	const growth = 8 // from text to maps
	input := []byte(text)
	values, ok := parsed.Get(input)
	if !ok {
		values = map[string]any{}
		if err := yaml.Unmarshal(input, &values); err != nil {
			values["Error"] = err.Error()
		}
		parsed.Add(input, values, growth*len(text))
	}
	return copyMap(values)
}

var sprigCopy = sync.OnceValue(func() func(any) any { return sprig.GenericFuncMap()["deepCopy"].(func(any) any) })

// deepCopy is Sprig's function, without reflection for the types of values files.
func deepCopy(value any) any {
	switch value.(type) {
	case map[string]any, common.Values, []any:
		return copyElement(value)
	}
	return sprigCopy()(value)
}

func copyMap(values map[string]any) map[string]any {
	copied := maps.Clone(values)
	for key, value := range values {
		copied[key] = copyElement(value)
	}
	return copied
}

func copyElement(value any) any {
	switch value := value.(type) {
	case nil, string, bool, float64, int, int64:
		return value
	case map[string]any:
		return copyMap(value)
	case common.Values:
		return common.Values(copyMap(value))
	case []any:
		if value == nil {
			return value
		}
		copied := make([]any, len(value), cap(value)) // the function slice may reach up to the capacity
		for i, element := range value {
			copied[i] = copyElement(element)
		}
		return copied
	}
	return sprigCopy()(map[string]any{"": value}).(map[string]any)[""]
}
