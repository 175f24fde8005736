package charts

import (
	cryptorand "crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"text/template"
	"time"

	"github.com/Masterminds/sprig/v3"
	"github.com/google/uuid"
	"helm.sh/helm/v4/pkg/chart/common"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lrucache"
)

// Epoch is the time at which charts are installed.
var Epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// RepeatableFunctions returns replacements for the template functions whose results differ between runs. Their results
// depend only on seed and now.
//
// Most of Sprig's random functions read crypto/rand, which is replaced until restore is called. So the process must do
// nothing but render in the meantime.
func RepeatableFunctions(seed string, now time.Time) (functions template.FuncMap, restore func()) {
	source := rand.NewChaCha8(sha256.Sum256([]byte(seed + now.String())))
	random := rand.New(source)
	functions = template.FuncMap{
		"now":     func() time.Time { return now },
		"ago":     func(date any) string { return ago(now, date) },
		"randInt": func(low, high int) int { return low + random.IntN(high-low) },
		"uuidv4":  func() string { return uuid.Must(uuid.NewRandomFromReader(source)).String() },
		"shuffle": func(text string) string { return shuffle(random, text) },
		"keys":    sortedKeys,
		"values":  sortedValues,

		// These are only faster.
		"toYaml": toYAML, "fromYaml": fromYAML, "deepCopy": deepCopy,
	}
	maps.Copy(functions, certificates{source, now}.functions())
	secure := cryptorand.Reader
	cryptorand.Reader = source
	return functions, func() { cryptorand.Reader = secure }
}

func ago(now time.Time, date any) string {
	then := now
	switch date := date.(type) {
	case time.Time:
		then = date
	case int64:
		then = time.Unix(date, 0)
	case int:
		then = time.Unix(int64(date), 0)
	}
	return now.Sub(then).Round(time.Second).String()
}

func shuffle(random *rand.Rand, text string) string {
	runes := []rune(text)
	shuffled := make([]rune, len(runes))
	for to, from := range random.Perm(len(runes)) {
		shuffled[to] = runes[from]
	}
	return string(shuffled)
}

func sortedKeys(dicts ...map[string]any) []string {
	keys := []string{}
	for _, dict := range dicts {
		keys = append(keys, slices.Sorted(maps.Keys(dict))...)
	}
	return keys
}

func sortedValues(dict map[string]any) []any {
	values := []any{}
	for _, key := range sortedKeys(dict) {
		values = append(values, dict[key])
	}
	return values
}

// A named template can only return text, so library charts convert and copy the same values again and again. toYAML,
// fromYAML and deepCopy give Helm's results in less time.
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
