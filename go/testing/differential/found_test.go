//go:build mutants

package differential

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/internal/cabi/expression"
	"github.com/celgate/celgate/go/testing/mutants"
)

// A difference becomes a small case in the file. The case differs again when it is read, and not once the planted bug
// is removed.
func TestFoundDifferenceBecomesACase(t *testing.T) {
	for _, test := range []struct {
		mutant     string
		expression *tree
		change     func(*content)
		want       string
	}{
		{
			"typed-mismatch-is-false",
			form("[$].size() > 0 && dyn($) == dyn($)", leaf("aString"), leaf("object.metadata"), leaf("1")),
			func(c *content) {},
			" == dyn(1)\n",
		},
		{
			"size-in-bytes",
			form("($).filter(x, $)", leaf("strings"), form("$ == $", leaf("size(x)"), leaf("1"))),
			func(c *content) { c.plain[rootStrings] = []any{"abc", "é", "", "de"} },
			"@strings [\"é\"]\n",
		},
		{
			"size-in-bytes",
			form("size($) == 1", leaf("object.data.a")),
			func(c *content) {
				c.object = objectContent{
					`{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "x", "labels": {"a": "b"}}, "data": {"b": "c", "a": "é"}}`, false,
				}
			},
			"@object {\"data\":{\"a\":\"é\"},\"kind\":\"ConfigMap\"}\n",
		},
	} {
		engines, err := NewPolicyEngines()
		if err != nil {
			t.Fatal(err)
		}
		inputs, err := newInputs(0, 1)
		if err != nil {
			t.Fatal(err)
		}
		changed := inputs[0].content.clone()
		test.change(changed)
		in, err := changed.encode()
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		options := Options{Workers: 1, Progress: io.Discard, Found: filepath.Join(dir, "found.txt")}
		w := &worker{engines: engines, options: options, pool: inputs, scratch: expression.NewScratch(), report: newReport(engines.upstream)}
		selected, err := mutants.Select(test.mutant, mutants.Expressions)
		if err != nil {
			t.Fatal(err)
		}
		selected[0].Plant()
		t.Cleanup(mutants.Remove)
		for range 2 {
			if _, err := w.compare(test.expression, nil, []*input{in}); err != nil {
				t.Fatal(err)
			}
		}
		text, err := os.ReadFile(options.Found)
		if err != nil {
			t.Fatalf("%s: nothing was saved: %v", test.expression, err)
		}
		if !strings.Contains(string(text), test.want) || strings.Count(string(text), "# upstream ") != 1 {
			t.Errorf("%s: saved\n%s", test.expression, text)
		}
		cases, err := ReadCases(dir)
		if err != nil {
			t.Fatal(err)
		}
		for planted := 1; planted >= 0; planted-- {
			report, err := CheckCases(engines, cases, options)
			if err != nil {
				t.Fatal(err)
			}
			if found := len(report.Differences()); found != planted {
				t.Errorf("%s: %d differences with %d bugs\n%s", test.expression, found, planted, text)
			}
			mutants.Remove()
		}
	}
}
