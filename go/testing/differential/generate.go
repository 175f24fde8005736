package differential

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
)

// generator makes random expressions. Most are well-typed, and all functions occur about equally often.
type generator struct {
	random     *rand.Rand
	signatures []*signature
	// frequent has the overloads that policies call most, and those that take most types.
	frequent []*signature
	// byResult has the overloads that can return a type, by the type.
	byResult map[string][]*signature
	// tried counts how often each overload was used, so that rare ones can be preferred.
	tried  map[string]int
	shape  *shape
	locals []local
	// macros has the macros of the present expression.
	macros map[string]bool
}

// local is a variable of a comprehension.
type local struct {
	name string
	kind *cel.Type
	// shape is known for some dyn variables, otherwise nil.
	shape *shape
}

func newGenerator(env *cel.Env, seed, stream uint64) (*generator, error) {
	shape, err := objectShape(objectTexts)
	if err != nil {
		return nil, err
	}
	g := &generator{
		random: rand.New(rand.NewPCG(seed, stream)), signatures: signatures(env), byResult: map[string][]*signature{}, tried: map[string]int{}, shape: shape,
	}
	for _, s := range g.signatures {
		if slices.Contains(frequent, s.id) {
			g.frequent = append(g.frequent, s)
		}
	}
	return g, nil
}

func (g *generator) oneIn(n int) bool { return g.random.IntN(n) == 0 }

// expression returns an expression of any type, and the macros in it.
func (g *generator) expression() (*tree, map[string]bool) {
	g.locals, g.macros = g.locals[:0], map[string]bool{}
	size := 2 + g.random.IntN(5)*g.random.IntN(6)
	if g.oneIn(2) {
		// A call of a rarely used overload.
		return g.callOf(g.rarest(g.signatures, 12), nil, size), g.macros
	}
	if g.oneIn(3) {
		return g.callOf(pick(g.random, g.frequent...), nil, size), g.macros
	}
	if g.oneIn(6) {
		return g.message(cel.DynType, size), g.macros
	}
	return g.make(g.anyType(2), size), g.macros
}

// plainTypes has the types without parameters. The first ones are the most frequent.
var plainTypes = []*cel.Type{
	cel.BoolType, cel.IntType, cel.StringType, cel.DynType, cel.DoubleType, cel.UintType, cel.BytesType, cel.DurationType, cel.TimestampType, cel.NullType,
	cel.ObjectType("kubernetes.Quantity"), cel.OpaqueType("net.IP"), cel.OpaqueType("net.CIDR"),
	cel.ObjectType("kubernetes.URL"), cel.ObjectType("kubernetes.Semver"), cel.ObjectType("kubernetes.NamedFormat"),
	cel.ObjectType("kubernetes.authorization.Decision"), cel.ObjectType("kubernetes.authorization.ResourceCheck"),
}

func (g *generator) anyType(depth int) *cel.Type {
	if depth > 0 && g.oneIn(4) {
		switch g.random.IntN(6) {
		case 0, 1, 2:
			return cel.ListType(g.anyType(depth - 1))
		case 3:
			return cel.MapType(g.keyType(), g.anyType(depth-1))
		case 4:
			return cel.OptionalType(g.anyType(depth - 1))
		default:
			return types.NewTypeTypeWithParam(g.anyType(depth - 1))
		}
	}
	if g.oneIn(2) {
		return plainTypes[g.random.IntN(4)]
	}
	return pick(g.random, plainTypes...)
}

func (g *generator) keyType() *cel.Type {
	return pick(g.random, cel.StringType, cel.StringType, cel.IntType, cel.UintType, cel.BoolType, cel.DynType)
}

// make returns an expression of the wanted type with about size parts.
func (g *generator) make(want *cel.Type, size int) *tree {
	switch {
	case g.oneIn(50):
		// An expression of another type, sometimes hidden by dyn.
		other := g.make(g.anyType(1), size)
		if g.oneIn(3) {
			return other
		}
		return form("dyn($)", other)
	case g.oneIn(50):
		// The checker takes this for the wanted type, and selects overloads for it.
		return form("(dyn([$]) + [$])[0]", g.make(g.anyType(1), size), g.simple(want))
	case want.Kind() == types.DynKind && size > 1 && g.oneIn(2):
		return form("dyn($)", g.make(g.anyType(2), size-1))
	case size <= 1 || g.oneIn(12):
		return g.simple(want)
	case g.oneIn(3):
		if expr := g.macro(want, size-1); expr != nil {
			return expr
		}
	case g.oneIn(5):
		if expr := g.aggregate(want, size-1); expr != nil {
			return expr
		}
	case g.oneIn(12):
		if expr := g.message(want, size-1); expr != nil {
			return expr
		}
	case g.oneIn(8):
		// A field or an entry of a map.
		return form(pick(g.random, "($).a", "($)['a']"), g.make(cel.MapType(cel.StringType, want), size-1))
	}
	return g.call(want, size-1)
}

// call returns a call of an overload with the wanted result type.
func (g *generator) call(want *cel.Type, size int) *tree {
	candidates := g.candidates(want)
	if len(candidates) == 0 {
		return g.simple(want)
	}
	return g.callOf(g.rarest(candidates, 3), want, size)
}

// rarest returns the least used of some random candidates.
func (g *generator) rarest(candidates []*signature, of int) *signature {
	chosen := pick(g.random, candidates...)
	for range of {
		if other := pick(g.random, candidates...); g.tried[other.id] < g.tried[chosen.id] {
			chosen = other
		}
	}
	return chosen
}

// callOf returns a call of an overload. If want is not nil, it is the result type.
func (g *generator) callOf(chosen *signature, want *cel.Type, size int) *tree {
	g.tried[chosen.id]++
	bound := bindings{}
	if want != nil {
		bound.match(chosen.result, want)
	}
	if chosen.function == "_?._" {
		return form("($).?$", g.make(cel.DynType, size), leaf(g.fieldName()))
	}
	args := make([]*tree, len(chosen.args))
	if edges := g.edges(chosen); edges != nil {
		return chosen.render(edges)
	}
	for i, declared := range chosen.args {
		kind := bound.apply(declared, func(string) *cel.Type {
			if strings.HasSuffix(chosen.function, "]") || strings.HasPrefix(chosen.id, "@mapInsert") {
				return g.keyType()
			}
			return g.anyType(1)
		})
		args[i] = g.argument(chosen, i, kind, g.share(size, len(chosen.args)))
	}
	return chosen.render(args)
}

// edges returns arguments at the limits of what a function accepts: values of all types if it takes any, equal ones if
// it compares, and the ends of the range if it computes. It returns nil for other functions, and half of the time.
func (g *generator) edges(s *signature) []*tree {
	if !g.oneIn(2) {
		return nil
	}
	operand := func() *tree {
		if g.oneIn(2) {
			return form("dyn($)", leaf(pick(g.random, operands[:plainOperands]...)))
		}
		return form("dyn($)", leaf(pick(g.random, operands...)))
	}
	end := func(kind string) *tree { return leaf(pick(g.random, ends[kind]...)) }
	switch s.id {
	case "equals", "not_equals":
		left := operand()
		switch g.random.IntN(6) {
		case 0:
			return []*tree{left, left}
		case 1:
			// A list of the same length.
			list := leaf(pick(g.random, objectLists...))
			if g.oneIn(2) {
				list = g.path(cel.ListType(cel.DynType))
			}
			if list != nil {
				return []*tree{list, form("$.map(x, $)", list, operand())}
			}
		case 2:
			kind := pick(g.random, plainTypes...)
			return []*tree{g.simple(kind), g.simple(kind)}
		case 3:
			from := libraryOperands
			if g.oneIn(2) {
				from = from[:plainQuantities]
			}
			return []*tree{leaf(pick(g.random, from...)), leaf(pick(g.random, from...))}
		case 4:
			// An optional, whose cost is that of its value.
			return []*tree{form("optional.of($)", left), form("optional.of($)", operand())}
		}
		return []*tree{left, operand()}
	case "optional_of", "optional_ofNonZeroValue", "type", "to_dyn":
		return []*tree{operand()}
	case "index_map", "map_optindex_optional_value":
		return []*tree{leaf(pick(g.random, numberedMaps...)), form("dyn($)", leaf(pick(g.random, keys...)))}
	case "in_map":
		return []*tree{form("dyn($)", leaf(pick(g.random, keys...))), leaf(pick(g.random, numberedMaps...))}
	case "cidr_contains_cidr_string":
		return []*tree{form("cidr($)", end("cidr")), end("cidr")}
	case "in_list":
		return []*tree{operand(), sequence("[", ", ", "]", []*tree{operand(), operand(), operand()})}
	case "string_index_of_string_int", "string_last_index_of_string_int":
		// Positions in the text, at its end and beyond.
		text := pick(g.random, ends["text"]...)
		size := len([]rune(text)) - len("''")
		return []*tree{leaf(text), end("part"), leaf(fmt.Sprint(pick(g.random, 0, 1, size/2, size-1, size, size, size+1)))}
	case "string_to_bool":
		return []*tree{leaf(g.literal(pick(g.random, pools["boolean"]...)))}
	case "list_slice":
		list := sequence("[", ", ", "]", []*tree{operand(), operand(), operand()})
		return []*tree{list, leaf(pick(g.random, "0", "1", "3", "4")), leaf(pick(g.random, "0", "2", "3", "4", "-1"))}
	case "list_flatten":
		return []*tree{leaf(pick(g.random, nestedLists...))}
	case "list_flatten_int":
		return []*tree{leaf(pick(g.random, nestedLists...)), leaf(pick(g.random, "0", "1", "2", "3", "-1"))}
	case "list_includes_dyn_dyn":
		return []*tree{operand(), operand()}
	case "negate_int64":
		return []*tree{end("int")}
	}
	operation, kind, _ := strings.Cut(s.id, "_")
	if slices.Contains([]string{"add", "subtract", "multiply", "divide", "modulo"}, operation) && ends[strings.TrimSuffix(kind, "64")] != nil {
		kind = strings.TrimSuffix(kind, "64")
		return []*tree{end(kind), end(kind)}
	}
	return nil
}

// share returns the size of one of n arguments.
func (g *generator) share(size, n int) int {
	return min(size, 1+g.random.IntN(2*size/n+1))
}

func (g *generator) candidates(want *cel.Type) []*signature {
	key := typeKey(want)
	found, ok := g.byResult[key]
	if !ok {
		for _, s := range g.signatures {
			if (bindings{}).match(s.result, want) {
				found = append(found, s)
			}
		}
		g.byResult[key] = found
	}
	return found
}

// typeKey returns a type's name in the pools.
func typeKey(t *cel.Type) string {
	switch t.Kind() {
	case types.TimestampKind:
		return "timestamp"
	case types.DurationKind:
		return "duration"
	case types.TypeKind:
		return "type"
	}
	return t.String()
}

// argument returns an argument. If a pool has texts for it, it mostly comes from there.
func (g *generator) argument(s *signature, i int, kind *cel.Type, size int) *tree {
	pools := hints[s.function]
	if kind.Kind() == types.StringKind && i < len(pools) && pools[i] != "" && !g.oneIn(8) {
		return g.text(pools[i])
	}
	if s.id == "lists_range" {
		// Upstream needs quadratic time for some operations on a list.
		return leaf(pick(g.random, "0", "1", "3", "10", "37", "100", "300", "-1"))
	}
	if s.id == "list_flatten_int" && i == 1 {
		// Upstream's cost of great depths depends on its processor.
		return leaf(pick(g.random, "0", "1", "2", "3", "-1", "100"))
	}
	if g.oneIn(60) {
		return leaf("null")
	}
	if kind.Kind() == types.IntKind && (strings.HasPrefix(s.id, "string_") || s.id == "list_slice") && !g.oneIn(4) {
		return leaf(pick(g.random, "0", "1", "2", "3", "4", "5", "6", "-1", "40"))
	}
	if kind.Kind() == types.ListKind && g.oneIn(10) {
		// Types that the declaration does not allow.
		elements := []*tree{leaf(pick(g.random, operands...)), leaf(pick(g.random, operands...)), leaf(pick(g.random, operands...))}
		return form("dyn($)", sequence("[dyn(", "), dyn(", ")]", elements[:1+g.random.IntN(3)]))
	}
	if strings.Contains(s.id, "map_") && i > 0 && g.oneIn(4) {
		return form("dyn($)", leaf(pick(g.random, "1", "1u", "1.0", "0", "0u", "2", "true", "'a'", "null", "7u")))
	}
	if s.id == "map_optindex_optional_value" || s.id == "index_map" || s.id == "in_map" {
		if kind.Kind() == types.StringKind && g.oneIn(2) {
			return g.text(pick(g.random, "key", "text"))
		}
	}
	if g.oneIn(2) {
		return g.simple(kind)
	}
	return g.make(kind, size)
}

// text returns a string from a pool, sometimes changed, and sometimes hidden from the type checker and from constant
// folding.
func (g *generator) text(pool string) *tree {
	// The pools begin with valid texts, which are preferred.
	texts := pools[pool]
	at := g.random.IntN(len(texts))
	if !g.oneIn(3) {
		at = min(at, g.random.IntN(len(texts)), g.random.IntN(len(texts)))
	}
	literal := leaf(g.literal(g.mutate(texts[at])))
	switch g.random.IntN(16) {
	case 0:
		return form("dyn($)", literal)
	case 1:
		return form("$ + ''", literal)
	case 2:
		return g.simple(cel.StringType)
	}
	return literal
}

// mutate sometimes changes a few characters.
func (g *generator) mutate(text string) string {
	if !g.oneIn(8) || len(text) > 400 {
		return text
	}
	alphabet := []rune("019.-+:/%[]@?#&;=eEiKMGnxaZ é\u00a0\u200b\t~_'\"\\")
	runes := []rune(text)
	for range 1 + g.random.IntN(2) {
		at := g.random.IntN(len(runes) + 1)
		r := alphabet[g.random.IntN(len(alphabet))]
		switch {
		case at == len(runes) || g.oneIn(3):
			runes = append(runes[:at], append([]rune{r}, runes[at:]...)...)
		case g.oneIn(2):
			runes[at] = r
		default:
			runes = append(runes[:at], runes[at+1:]...)
		}
	}
	if hugeExponent.MatchString(string(runes)) {
		return text
	}
	return string(runes)
}

// hugeExponent matches quantities for which upstream never finishes.
var hugeExponent = regexp.MustCompile(`[eE][+-]?\d{4,}`)

// literal returns a string literal in one of CEL's notations.
func (g *generator) literal(text string) string {
	quote := pick(g.random, "'", "'", "'", "\"", "'''", "\"\"\"")
	var out strings.Builder
	out.WriteString(quote)
	for _, r := range text {
		switch {
		case r == '\\' || r == rune(quote[0]):
			out.WriteByte('\\')
			out.WriteRune(r)
		case r == '\n':
			out.WriteString(`\n`)
		case unicode.IsControl(r) && r < 0x80:
			fmt.Fprintf(&out, pick(g.random, `\x%02x`, `\%03o`, `\u%04x`), r)
		case r > 0xffff && g.oneIn(2) || unicode.IsControl(r):
			fmt.Fprintf(&out, `\U%08x`, r)
		default:
			out.WriteRune(r)
		}
	}
	out.WriteString(quote)
	return out.String()
}

// simple returns a literal or a variable.
func (g *generator) simple(want *cel.Type) *tree {
	if g.oneIn(2) {
		if expr := g.local(want); expr != nil {
			return expr
		}
	}
	key := typeKey(want)
	if from := reads[key]; len(from) > 0 && g.oneIn(3) && key != "string" {
		return leaf(pick(g.random, from...))
	}
	if g.oneIn(3) {
		if expr := g.path(want); expr != nil {
			return expr
		}
	}
	switch want.Kind() {
	case types.StringKind:
		if g.oneIn(4) {
			return leaf(pick(g.random, reads["string"]...))
		}
		return leaf(g.literal(pick(g.random, stringPool...)))
	case types.IntKind:
		if g.oneIn(6) {
			return leaf(fmt.Sprint(g.random.Int64() >> g.random.IntN(64)))
		}
	case types.DoubleKind:
		if g.oneIn(8) {
			return leaf(fmt.Sprintf("%g", math.Ldexp(g.random.Float64()-0.5, g.random.IntN(140)-70)) + pick(g.random, "", "0"))
		}
	case types.DurationKind:
		return form("duration($)", g.text("duration"))
	case types.TimestampKind:
		return form("timestamp($)", g.text("time"))
	case types.ListKind:
		return sequence("[", ", ", "]", g.several(want.Parameters()[0], g.random.IntN(4), 1))
	case types.MapKind:
		return g.mapLiteral(want, g.random.IntN(3), 1)
	case types.StructKind:
		if constructor, known := constructors[key]; known && g.oneIn(2) {
			return form(constructor[0]+"($)", g.text(constructor[1]))
		}
	case types.OpaqueKind:
		if constructor, known := constructors[key]; known && g.oneIn(2) {
			return form(constructor[0]+"($)", g.text(constructor[1]))
		}
		if isOptional(want) {
			if g.oneIn(3) {
				return leaf("optional.none()")
			}
			return form("optional.of($)", g.simple(want.Parameters()[0]))
		}
	case types.DynKind:
		if expr := g.path(want); expr != nil && !g.oneIn(3) {
			return expr
		}
	}
	if from := literals[key]; len(from) > 0 {
		return leaf(pick(g.random, from...))
	}
	if from := reads[key]; len(from) > 0 {
		return leaf(pick(g.random, from...))
	}
	return leaf("dyn(null)")
}

func (g *generator) several(kind *cel.Type, n, size int) []*tree {
	all := make([]*tree, n)
	for i := range all {
		all[i] = g.make(kind, size)
	}
	return all
}

// aggregate returns a list or map literal whose parts are expressions.
func (g *generator) aggregate(want *cel.Type, size int) *tree {
	switch {
	case want.Kind() == types.ListKind:
		n := 1 + g.random.IntN(3)
		elements := g.several(want.Parameters()[0], n, size/n)
		if g.oneIn(6) {
			elements[0] = form("?$", g.make(cel.OptionalType(want.Parameters()[0]), size/n))
		}
		return sequence("[", ", ", "]", elements)
	case want.Kind() == types.MapKind:
		n := 1 + g.random.IntN(3)
		return g.mapLiteral(want, n, size/n)
	}
	return nil
}

func (g *generator) mapLiteral(want *cel.Type, n, size int) *tree {
	key, value := want.Parameters()[0], want.Parameters()[1]
	entries := make([]*tree, n)
	for i := range entries {
		name := g.make(key, 1)
		if key.Kind() == types.StringKind && !g.oneIn(3) {
			name = leaf(pick(g.random, "'a'", "'b'", "'app'"))
		}
		if g.oneIn(10) {
			entries[i] = form("?$: $", name, g.make(cel.OptionalType(value), size))
			continue
		}
		entries[i] = form("$: $", name, g.make(value, size))
	}
	return sequence("{", ", ", "}", entries)
}
