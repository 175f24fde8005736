package charts

import (
	cryptorand "crypto/rand"
	"crypto/sha256"
	"maps"
	"math/rand/v2"
	"slices"
	"text/template"
	"time"

	"github.com/google/uuid"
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
