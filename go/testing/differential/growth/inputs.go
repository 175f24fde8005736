package growth

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"

	"github.com/celgate/celgate/go/internal/celgo"
	"github.com/celgate/celgate/go/internal/serverversion"
	"github.com/celgate/celgate/go/internal/wire"
	"github.com/celgate/celgate/go/testing/differential"
)

// Sizes are the values of n. An input has n elements of up to 15 bytes, so the last one fills a request of 3 MiB.
var Sizes = []int{200, 2_000, 20_000, 200_000}

// input is a value of any size. make returns an object whose field "value" has it: a Go struct as built-in objects are, or a
// map as custom resources and params are.
type input struct {
	name string
	kind *cel.Type
	make func(n int) any
}

type builtin[T any] struct {
	Value T `json:"value"`
}

type port struct {
	Args []string `json:"args"`
	Name string   `json:"name"`
	Port int64    `json:"port"`
}

// resource has a large field between two small ones, by name. Go compares its fields in the order of their declaration.
type resource struct {
	Metadata port              `json:"metadata"`
	Data     map[string]string `json:"data"`
	Spec     []port            `json:"spec"`
}

func key(i int) string { return fmt.Sprintf("key-%08d", i) }

func newPort(i int) port { return port{Args: []string{"a"}, Name: key(i), Port: int64(i)} }

func listOf[T any](n int, element func(int) T) []T {
	list := make([]T, n)
	for i := range list {
		list[i] = element(i)
	}
	return list
}

func mapOf[T any](n int, value func(int) T) map[string]T {
	entries := make(map[string]T, n)
	for i := range n {
		entries[key(i)] = value(i)
	}
	return entries
}

func plain(name string, kind *cel.Type, value func(n int) any) input {
	return input{name, kind, func(n int) any { return map[string]any{"value": value(n)} }}
}

func plainList(name string, kind *cel.Type, element func(i int) any) input {
	return plain(name, cel.ListType(kind), func(n int) any { return listOf(n, element) })
}

func repeated(name, part string) input {
	return plain(name, cel.StringType, func(n int) any { return strings.Repeat(part, 15*n/len(part)) })
}

func typed[T any](name string, kind *cel.Type, value func(n int) T) input {
	return input{name, kind, func(n int) any { return &builtin[T]{value(n)} }}
}

func newResource(version, n int) resource {
	return resource{Metadata: newPort(version), Data: mapOf(n/4, key), Spec: listOf(n/8, newPort)}
}

var stringMap = cel.MapType(cel.StringType, cel.StringType)

var inputs = []input{
	plain("n", cel.IntType, func(n int) any { return int64(n) }),
	plain("text", cel.StringType, func(n int) any { return strings.Join(listOf(n, key), ",") }),
	repeated("letters", "a"),
	repeated("wide", "é"),
	repeated("zeros", "0"),
	repeated("nines", "9"),
	repeated("spaces", " "),
	plainList("ints", cel.IntType, func(i int) any { return int64(i) }),
	plainList("doubles", cel.DoubleType, func(i int) any { return float64(i) + 0.5 }),
	plainList("bools", cel.BoolType, func(int) any { return true }),
	plainList("strings", cel.StringType, func(i int) any { return key(i) }),
	plainList("shuffled", cel.StringType, func(i int) any { return key(i * 7919 % 200_003) }),
	plainList("short", cel.StringType, func(int) any { return "a" }),
	plainList("lists", cel.ListType(cel.IntType), func(i int) any { return []any{int64(i), int64(1)} }),
	plainList("maps", cel.DynType, func(i int) any { return map[string]any{"a": int64(i), "b": true} }),
	plain("entries", stringMap, func(n int) any { return mapOf(n, func(int) any { return "" }) }),
	typed("typedInts", cel.ListType(cel.IntType), func(n int) []int64 { return listOf(n, func(i int) int64 { return int64(i) }) }),
	typed("typedStrings", cel.ListType(cel.StringType), func(n int) []string { return listOf(n, key) }),
	typed("typedEntries", stringMap, func(n int) map[string]string { return mapOf(n, func(int) string { return "" }) }),
	typed("structs", cel.ListType(cel.DynType), func(n int) []port { return listOf(n/4, newPort) }),
	typed("structsByName", cel.MapType(cel.StringType, cel.DynType), func(n int) map[string]port { return mapOf(n/5, newPort) }),
	typed("object", cel.DynType, func(n int) resource { return newResource(1, n) }),
	typed("newerObject", cel.DynType, func(n int) resource { return newResource(2, n) }),
}

// copies name two equal values of each input, as object and oldObject would have them.
var copies = []string{"A", "B"}

// counters are the first variables. They set the rounds of a repeated call: outer × side × side.
var counters = []string{"outer", "side"}

// variables has the counters, and then each copy of each input.
func variables() []differential.Variable {
	var all []differential.Variable
	for _, name := range counters {
		all = append(all, differential.Variable{Name: name, Type: cel.IntType})
	}
	for _, in := range inputs {
		for _, suffix := range copies {
			all = append(all, differential.Variable{Name: in.name + suffix, Type: cel.MapType(cel.StringType, in.kind)})
		}
	}
	return all
}

// values makes inputs, and keeps them and their records.
type values struct {
	variables []differential.Variable
	objects   map[[2]int]any
	records   map[string][]byte
}

func newValues() *values {
	return &values{variables: variables(), objects: map[[2]int]any{}, records: map[string][]byte{}}
}

// roots returns the positions of the inputs that an expression names.
func (v *values) roots(source string) []int {
	var roots []int
	for root, variable := range v.variables {
		if strings.Contains(source, "("+variable.Name+".value)") {
			roots = append(roots, root)
		}
	}
	return roots
}

func (v *values) object(root, n int) any {
	at := [2]int{root, n}
	if v.objects[at] == nil {
		v.objects[at] = inputs[(root-len(counters))/len(copies)].make(n)
	}
	return v.objects[at]
}

// encode returns a record that has only these inputs.
func (v *values) encode(roots []int, n int) []byte {
	encoder := wire.Get(len(v.variables))
	defer encoder.Put()
	for root := range counters {
		encoder.SetPlain(root, int64(0))
	}
	for _, root := range roots {
		if content, isPlain := v.object(root, n).(map[string]any); isPlain {
			encoder.SetPlain(root, content)
		} else {
			encoder.SetObject(root, v.object(root, n))
		}
	}
	return bytes.Clone(encoder.Bytes())
}

// record is valid until the next call.
func (v *values) record(roots []int, n, rounds int) []byte {
	name := fmt.Sprint(roots, n)
	if v.records[name] == nil {
		v.records[name] = v.encode(roots, n)
	}
	// Encoding again would take longer than most evaluations. docs/reference/record-format.md has the place of a root's payload.
	for root, count := range split(rounds) {
		binary.LittleEndian.PutUint64(v.records[name][16+16*root+8:], uint64(count))
	}
	return v.records[name]
}

// activation is new each time, since upstream's values cache their parts.
func (v *values) activation(roots []int, n, rounds int) map[string]any {
	activation := map[string]any{}
	differential.BindAuthorizer(activation)
	for root, count := range split(rounds) {
		activation[counters[root]] = int64(count)
	}
	for _, root := range roots {
		value := v.object(root, n)
		if _, isPlain := value.(map[string]any); !isPlain {
			value = celgo.Input(value)
		} else if serverversion.HasTypedValues() {
			value = celgo.ValueOf(value)
		}
		activation[v.variables[root].Name] = value
	}
	return activation
}

// split returns the counters for about as many rounds. Until Kubernetes 1.37, one long loop would take cel-go quadratic time.
func split(rounds int) [2]int {
	side := 1
	for (side+1)*(side+1)*(side+1)*8 <= rounds {
		side++
	}
	return [2]int{rounds / (side * side), side}
}

func isInput(name string) bool {
	return slices.ContainsFunc(inputs, func(in input) bool { return in.name == name })
}
