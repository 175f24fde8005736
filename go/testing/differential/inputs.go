package differential

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"

	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// input has the variables of one evaluation, as cel-go's activation and as the core's record.
type input struct {
	content    *content
	activation map[string]any
	record     []byte
	// objects and plain are the record's values, by root.
	objects, plain map[int]any
}

// fixedInputs is the number of inputs that are the same for every seed. Cases from files use only these.
const fixedInputs = 20

// newInputs returns a pool of n inputs. The first ones have the objects of objectTexts without changes.
func newInputs(seed uint64, n int) ([]*input, error) {
	inputs := make([]*input, n)
	for i := range inputs {
		source := rand.NewPCG(seed, uint64(i))
		if i < fixedInputs {
			source = rand.NewPCG(0, uint64(i))
		}
		maker := inputMaker{rand: rand.New(source), unchanged: i < len(objectTexts)}
		in, err := maker.input(i)
		if err != nil {
			return nil, fmt.Errorf("input %d: %w", i, err)
		}
		inputs[i] = in
	}
	return inputs, nil
}

// inputMaker makes one random input.
type inputMaker struct {
	rand *rand.Rand
	// unchanged keeps the objects of objectTexts as they are.
	unchanged bool
}

func (m *inputMaker) oneIn(n int) bool { return m.rand.IntN(n) == 0 }

func (m *inputMaker) input(number int) (*input, error) {
	text := objectTexts[number%len(objectTexts)]
	c := &content{
		object: m.object(text, m.oneIn(4)), oldObject: m.object(text, m.oneIn(4)), namespace: m.object(namespaceText, false),
		request: m.request(), plain: m.plain(number),
	}
	if m.unchanged {
		c.oldObject.text = oldObjectChanges.Replace(text)
	}
	if !m.unchanged && m.oneIn(8) {
		c.oldObject = objectContent{}
	}
	if !m.unchanged && m.oneIn(16) {
		c.object = objectContent{}
	}
	if !m.unchanged && m.oneIn(8) {
		c.namespace = objectContent{}
	}
	params := m.object(objectTexts[m.rand.IntN(len(objectTexts))], m.oneIn(4))
	if m.unchanged {
		params = m.object(text, false)
	}
	var err error
	if c.plain[rootParams], err = params.converted(); err != nil {
		return nil, err
	}
	if !m.unchanged && m.oneIn(4) {
		c.plain[rootParams] = nil
	}
	return c.encode()
}

// oldObjectChanges makes the old object of inputs whose objects are otherwise unchanged.
var oldObjectChanges = strings.NewReplacer(`"64Mi"`, `"67108864"`, `"generation": 3`, `"generation": 2`,
	`"replicas": 3`, `"replicas": 2`, `"max": "3"`, `"max": "4"`)

// object returns a text with a few random changes that still decodes to an object.
func (m *inputMaker) object(text string, unstructured bool) objectContent {
	if m.unchanged {
		return objectContent{text: text}
	}
	original := objectContent{text: text, unstructured: unstructured}
	var value any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		return original
	}
	for range m.rand.IntN(6) {
		value = m.change(value, "")
	}
	changed := original
	changed.text = textOf(value)
	if _, err := changed.decode(); err != nil {
		// The changes made the object invalid.
		return original
	}
	return changed
}

// change makes one random change in a decoded text.
func (m *inputMaker) change(value any, key string) any {
	switch value := value.(type) {
	case map[string]any:
		keys := sortedKeys(value)
		if len(keys) == 0 || m.oneIn(16) {
			return map[string]any{}
		}
		key := keys[m.rand.IntN(len(keys))]
		switch {
		case key == "kind" || key == "apiVersion":
		case m.oneIn(8):
			delete(value, key)
		case m.oneIn(16):
			value[key] = nil
		default:
			value[key] = m.change(value[key], key)
		}
		return value
	case []any:
		switch {
		case len(value) == 0 || m.oneIn(12):
			return []any{}
		case m.oneIn(8):
			return append(value, value[m.rand.IntN(len(value))])
		case m.oneIn(24):
			long := make([]any, 0, 200)
			for len(long) < 200 {
				long = append(long, value...)
			}
			return long
		}
		i := m.rand.IntN(len(value))
		value[i] = m.change(value[i], key)
		return value
	case json.Number:
		return json.Number(pick(m.rand, "0", "1", "-1", "2147483647", "9223372036854775807", "65536", "1.5", "1e3", "3.0"))
	case string:
		return pick(m.rand, stringPool...)
	case bool:
		return !value
	}
	return pick[any](m.rand, "text", json.Number("1"), true)
}

func (m *inputMaker) request() requestContent {
	return requestContent{
		Operation: pick(m.rand, "CREATE", "UPDATE", "DELETE", "CONNECT"),
		DryRun:    m.oneIn(2),
		Sparse:    !m.unchanged && m.oneIn(4),
	}
}

// plain returns the values of the variables that are not objects.
func (m *inputMaker) plain(number int) map[int]any {
	repeats := 20_000
	if number == 0 {
		repeats = 100_000
	}
	return map[int]any{
		rootBool:   m.oneIn(2),
		rootInt:    pick[any](m.rand, int64(0), int64(1), int64(-1), int64(7), int64(math.MaxInt64), int64(math.MinInt64), int64(1<<53+1)),
		rootUint:   pick[any](m.rand, uint64(0), uint64(1), uint64(7), uint64(math.MaxUint64), uint64(math.MaxInt64)+1),
		rootDouble: pick[any](m.rand, 0.0, 1.0, -1.5, math.Copysign(0, -1), math.NaN(), math.Inf(1), math.Inf(-1), 1e300, 9223372036854775807.0, 5e-324),
		rootString: pick(m.rand, stringPool...),
		rootInts:   pick(m.rand, []any{}, []any{int64(1)}, []any{int64(3), int64(1), int64(2), int64(3)}, []any{int64(math.MaxInt64), int64(1)}),
		rootStrings: pick(m.rand, []any{}, []any{"a"}, []any{"b", "a", "b"}, []any{pick(m.rand, stringPool...), pick(m.rand, stringPool...)},
			[]any{"10.0.0.1", "1Gi", "1.2.3", "1h"}),
		rootCounts: pick(m.rand, map[string]any{}, map[string]any{"a": int64(1)}, map[string]any{"a": int64(1), "b": int64(-2), "é": int64(math.MaxInt64)}),
		rootAny: pick[any](m.rand, nil, true, int64(1), 1.0, 2.5, "a", []any{int64(1), "a"},
			map[string]any{"a": int64(1), "b": nil}, uint64(1), []any{}, map[string]any{}),
		rootTexts:    longTexts(repeats),
		rootNumbers:  numbers,
		rootCustom:   customObject,
		rootText:     "Häagen-Dazs ice cream",
		rootLong:     strings.Repeat("0123456789", 30),
		rootPatterns: []any{"^a+$", "b*", "(", "[a-z]{2,3}"},
		rootNothing:  nil,
	}
}

// longTexts returns strings that are too long for a literal. The first input has the longest ones.
func longTexts(repeats int) map[string]any {
	return map[string]any{
		"nines":  strings.Repeat("9", repeats),
		"points": "0." + strings.Repeat("3", repeats),
		"labels": strings.Repeat("a.", repeats/2) + "a",
		"long":   strings.Repeat("é", repeats*3/5),
		"pairs":  "/p?" + strings.Repeat("k=v&", 9_999) + "k=w",
		"toMany": "/p?" + strings.Repeat("k=v&", 10_000) + "k=w",
	}
}

// numbers has the integers from 0 to 49.
var numbers = func() []any {
	numbers := make([]any, 50)
	for i := range numbers {
		numbers[i] = int64(i)
	}
	return numbers
}()

// customObject is an object without a Go type. It has integers, doubles, nulls and nested lists.
var customObject = func() map[string]any {
	object := map[string]any{}
	if err := utiljson.Unmarshal([]byte(objectTexts[0]), &object); err != nil {
		panic(err)
	}
	spec := object["spec"].(map[string]any)
	spec["ratio"], spec["one"], spec["nothing"] = 1.5, 1.0, nil
	spec["matrix"] = []any{[]any{int64(1), int64(2)}, []any{int64(3)}, []any{}}
	return object
}()
