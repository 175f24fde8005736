package signals

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// The costly policy takes hundreds of times as much CPU time as the others, so a busy machine does not change the order.
func TestTimeIsAttributedToTheCostlyPolicy(t *testing.T) {
	const policies, costly = 9, 4
	for _, kind := range []string{"ValidatingAdmissionPolicy", "MutatingAdmissionPolicy"} {
		for name, expression := range map[string]string{
			"loops":   "object.data.text.split('').all(a, object.data.text.split('').all(b, a == b))",
			"pattern": `!object.data.text.matches(r'\pL{200}1')`,
		} {
			t.Run(kind+"/"+name, func(t *testing.T) {
				conditions := slices.Repeat([]string{"object.data.text.startsWith('b')"}, policies)
				conditions[costly] = expression
				send := plugins[kind](t, conditions...)
				for range 200 {
					if outcome := send(strings.Repeat("b", 250)); outcome.Status != "" {
						t.Fatal(outcome.Status)
					}
				}
				seconds := make([]float64, policies)
				for i := range seconds {
					seconds[i] = counter(t, "celgate_policy_seconds_total", map[string]string{"kind": kind, "policy": fmt.Sprint("p", i)})
				}
				if slices.Index(seconds, slices.Max(seconds)) != costly {
					t.Errorf("p%d is not the costliest: %v", costly, seconds)
				}
				t.Log(seconds)
			})
		}
	}
}

// After many cheap requests, hardly any is profiled.
func TestOneCostlyRequestAmongManyIsAttributed(t *testing.T) {
	for _, kind := range []string{"ValidatingAdmissionPolicy", "MutatingAdmissionPolicy"} {
		t.Run(kind, func(t *testing.T) {
			send := plugins[kind](t, "true", "object.data.text.split('').all(a, object.data.text.split('').all(b, a == b))")
			seconds := func() float64 {
				return counter(t, "celgate_policy_seconds_total", map[string]string{"kind": kind, "policy": "p1"})
			}
			attributed := 0
			for range 5 {
				for range 500 {
					send("b")
				}
				before := seconds()
				send(strings.Repeat("b", 400))
				// No processor makes 160,000 iterations in less time.
				if seconds()-before > 100e-6 {
					attributed++
				}
			}
			// On a busy machine, a cheap request can take so long that the costly one is no outlier.
			if attributed < 3 {
				t.Errorf("%d of 5 costly requests are attributed", attributed)
			}
		})
	}
}
