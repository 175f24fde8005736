package differential

import (
	"fmt"
	"testing"

	"github.com/google/cel-go/cel"
	corev1 "k8s.io/api/core/v1"

	"github.com/celgate/celgate/go/internal/cabi/expression"
	"github.com/celgate/celgate/go/internal/celgo"
	"github.com/celgate/celgate/go/internal/wire"
)

// TestLargeMapsAsUpstream has maps on both sides of the size from which records sort them. If the largest were searched entry by
// entry, comparing them would exceed the limit of steps.
func TestLargeMapsAsUpstream(t *testing.T) {
	engines, err := NewEngines([]Variable{{Name: "typed", Type: cel.DynType}, {Name: "old", Type: cel.DynType}, {Name: "plain", Type: cel.DynType}})
	if err != nil {
		t.Fatal(err)
	}
	scratch := expression.NewScratch()
	for _, n := range []int{32, 33, 257, 100_000} {
		typed, old := &corev1.ConfigMap{Data: map[string]string{}}, &corev1.ConfigMap{Data: map[string]string{}}
		data, nested := map[string]any{}, map[string]any{}
		for i := range n {
			key := fmt.Sprint("k", i)
			typed.Data[key], old.Data[key], data[key] = key, key, key
			nested[key] = []any{[]any{}, map[string]any{}, []any{key}}[i%3]
		}
		for _, change := range []func(){func() {}, func() { old.Data["k7"] = "" }, func() { delete(old.Data, "k7"); old.Data["é"] = "k7" }} {
			change()
			plain := map[string]any{"data": data, "nested": nested}
			encoder := wire.Get(3)
			encoder.SetObject(0, typed)
			encoder.SetObject(1, old)
			encoder.SetPlain(2, plain)
			c, err := engines.Compile(`[dyn([typed == old, typed.data == old.data, plain.data == old.data, old.data == plain.data, plain == plain,
				'k7' in old.data, 'é' in old.data, has(old.data.k)]), old.data.k63, plain.nested.k0, plain.nested.k1, plain.nested.k2]`)
			if err != nil {
				t.Fatal(err)
			}
			ours := evaluate(c.Ours, scratch, encoder.Bytes())
			upstream := EvaluateUpstream(c.Program, map[string]any{"typed": celgo.Input(typed), "old": celgo.Input(old), "plain": plain})
			if ours != upstream || c.Ours == nil {
				t.Error(Difference{fmt.Sprint(n, " entries"), upstream, ours})
			}
			encoder.Put()
			c.Free()
		}
	}
}
