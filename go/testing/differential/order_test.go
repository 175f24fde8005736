package differential

import (
	"strings"
	"testing"

	"github.com/celgate/celgate/go/internal/cabi/expression"
)

// A part of an object as a map key excuses only the result that upstream gives if the part keeps its address.
func TestPartsAsKeys(t *testing.T) {
	engines, err := NewEngines(variables)
	if err != nil {
		t.Fatal(err)
	}
	inputs, err := newInputs(0, 1)
	if err != nil {
		t.Fatal(err)
	}
	for _, source := range []string{
		"object.metadata.labels in {object.metadata.labels: 1}",
		"object.metadata.name in {object.metadata.name: 1}",
		"ints in {ints: 1}",
		"size({object.metadata.labels: 1, object.metadata.labels: 2}) == 1",
		"[object].all(o, o.metadata.labels in (o != null ? {o.metadata.labels: 1} : {}))",
	} {
		c, err := engines.Compile(source)
		if err != nil || c.Program == nil {
			t.Fatal(source, err, c.UpstreamVerdict)
		}
		upstream, ours := EvaluateUpstream(c.Program, inputs[0].activation), c.evaluateOurs(expression.NewScratch(), inputs[0])
		if c.compareResults(inputs[0], upstream, ours) == different {
			t.Errorf("%s: upstream %q, ours %q", source, upstream, ours)
		}
		if otherCost := strings.Replace(ours, "\t", "\t1", 1); c.compareResults(inputs[0], upstream, otherCost) != different {
			t.Errorf("%s: %q is accepted", source, otherCost)
		}
		c.Free()
	}
}
