package jsonpatch

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	kjson "sigs.k8s.io/json"
	"sigs.k8s.io/randfill"

	"github.com/celgate/celgate/go/internal/objecttest"
)

// generator makes random objects and patches for them.
type generator struct {
	random *rand.Rand
	filler *randfill.Filler
	kinds  []schema.GroupVersionKind
}

// words are few, so that values and keys meet again.
var words = []string{"", "a", "b", "web", "app.kubernetes.io/name", "a~b", "~1", "0", "-", "<&>", "grün", "\u2028\x01\x7f", "true", "1"}

func newGenerator(seed int64) *generator {
	random := rand.New(rand.NewSource(seed))
	g := &generator{random: random, filler: fuzzer.FuzzerFor(metafuzzer.Funcs, random, serializer.NewCodecFactory(scheme)).
		NilChance(0.4).Funcs(func(s *string, c randfill.Continue) {
		*s = words[c.Intn(len(words))]
	})}
	for kind := range scheme.AllKnownTypes() {
		object, err := scheme.New(kind)
		if err != nil || kind.Version == runtime.APIVersionInternal {
			continue
		}
		if _, ok := object.(metav1.Object); ok {
			g.kinds = append(g.kinds, kind)
		}
	}
	slices.SortFunc(g.kinds, func(a, b schema.GroupVersionKind) int { return strings.Compare(a.String(), b.String()) })
	return g
}

// object returns an object of a kind as a server may decode it.
func (g *generator) object(kind schema.GroupVersionKind) (runtime.Object, error) {
	object, err := scheme.New(kind)
	if err != nil {
		return nil, err
	}
	g.filler.Fill(object)
	object.GetObjectKind().SetGroupVersionKind(kind)
	for range 2 {
		data, err := json.Marshal(object)
		if err != nil {
			return nil, err
		}
		if object, err = scheme.New(kind); err != nil {
			return nil, err
		}
		if strict, err := kjson.UnmarshalStrict(data, object); err != nil || len(strict) > 0 {
			return nil, fmt.Errorf("%v %v", err, strict)
		}
	}
	objecttest.Roughen(g.random.Intn, object)
	return object, nil
}

// content is an object's JSON.
func content(object runtime.Object) map[string]any {
	data, err := json.Marshal(object)
	if err != nil {
		panic(err)
	}
	var out map[string]any
	if err := kjson.UnmarshalCaseSensitivePreserveInts(data, &out); err != nil {
		panic(err)
	}
	return out
}

func custom(object runtime.Object) runtime.Object {
	return &unstructured.Unstructured{Object: content(object)}
}

func (g *generator) oneIn(n int) bool { return g.random.Intn(n) == 0 }

// patch returns operations for an object with the content doc. Values come from another object of its kind.
func (g *generator) patch(doc, other map[string]any) []Operation {
	var out []Operation
	for range 1 + g.random.Intn(4)*g.random.Intn(2) {
		o := Operation{Op: []string{"add", "add", "add", "replace", "replace", "remove", "test"}[g.random.Intn(7)]}
		if g.oneIn(200) {
			o.Op = "other"
		}
		var at any
		var tokens []string
		if len(out) > 0 && g.oneIn(2) {
			// Stay close to an earlier operation.
			o.Path = out[g.random.Intn(len(out))].Path
			if cut := strings.LastIndexByte(o.Path, '/'); cut > 0 && g.oneIn(2) {
				o.Path = o.Path[:cut]
			}
			if g.oneIn(2) {
				o.Path += "/" + g.token(doc, other)
			}
			at = lookup(other, strings.Split(strings.TrimPrefix(o.Path, "/"), "/"))
		} else {
			tokens, at = g.walk(doc, other)
			o.Path = "/" + strings.Join(tokens, "/")
		}
		if o.Op != "remove" && !g.oneIn(50) {
			o.HasValue, o.Value = true, g.value(o.Op, at, lookup(doc, tokens))
		}
		out = append(out, o)
	}
	return out
}

var escaper = strings.NewReplacer("~", "~0", "/", "~1")

// walk chooses a place that the object or the other one has, or neither. It returns the other one's value there.
func (g *generator) walk(doc, other any) (tokens []string, at any) {
	for depth := 0; ; depth++ {
		token := g.token(doc, other)
		tokens = append(tokens, token)
		doc, other = member(doc, token), member(other, token)
		if doc == nil && other == nil || depth > 0 && g.oneIn(4) {
			return tokens, other
		}
		switch value := doc; value.(type) {
		case map[string]any, []any:
		default:
			switch other.(type) {
			case map[string]any, []any:
			default:
				return tokens, other
			}
		}
	}
}

// token chooses a member's name or index.
func (g *generator) token(doc, other any) string {
	if g.oneIn(40) {
		return []string{"", "unknown", "-", "-1", "+0", "00", "1e0", "~01", "ä", "labels", "0"}[g.random.Intn(11)]
	}
	if g.oneIn(3) {
		doc, other = other, doc
	}
	for _, v := range []any{doc, other} {
		switch v := v.(type) {
		case map[string]any:
			if len(v) > 0 {
				keys := slices.Sorted(maps.Keys(v))
				if _, root := v["kind"]; root && len(keys) > 2 && !g.oneIn(50) {
					keys = slices.DeleteFunc(keys, func(k string) bool { return k == "kind" || k == "apiVersion" })
				}
				return escaper.Replace(keys[g.random.Intn(len(keys))])
			}
		case []any:
			if g.oneIn(3) {
				return "-"
			}
			return fmt.Sprint(g.random.Intn(len(v) + 1))
		}
	}
	return "name"
}

func member(v any, token string) any {
	switch v := v.(type) {
	case map[string]any:
		return v[Unescape(token)]
	case []any:
		var i int
		if _, err := fmt.Sscan(token, &i); err != nil && len(v) > 0 {
			return v[0]
		}
		if 0 <= i && i < len(v) {
			return v[i]
		}
	}
	return nil
}

func lookup(v any, tokens []string) any {
	for _, token := range tokens {
		v = member(v, token)
	}
	return v
}

// value is mostly of the place's type.
func (g *generator) value(op string, other, own any) any {
	switch {
	case g.oneIn(12):
		return []any{nil, "", "text", "<&>\u2028", int64(0), int64(-3), 2.0, 0.5, true, false, []any{}, map[string]any{}, int64(1) << 60,
			[]any{nil}, map[string]any{"a": nil}, map[string]any{"name": "x"}, []any{"a", int64(1)}}[g.random.Intn(17)]
	case op == "test" && !g.oneIn(4) || other == nil || g.oneIn(8):
		return own
	}
	return other
}
