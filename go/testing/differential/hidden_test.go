package differential

import (
	"slices"
	"testing"
)

func TestPartsKeepTheirVariables(t *testing.T) {
	want := []string{"[1].all(x, x > 0 || true)", "[1]", "([1]).map(x, x > 0 || true)", "([1]).map(x, x > 0)"}
	if got := partsOf("![1].all(x, x > 0 || true)"); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

// A known difference excuses an expression only if it can change its value or cost.
func TestHiddenDifferences(t *testing.T) {
	engines, err := NewPolicyEngines()
	if err != nil {
		t.Fatal(err)
	}
	inputs, err := newInputs(0, 1)
	if err != nil {
		t.Fatal(err)
	}
	for source, want := range map[string]bool{
		"google.protobuf.StringValue{value: dyn(semver('1.2.3'))} == '' || true":                     true,
		"[quantity('1')].all(q, (google.protobuf.StringValue{value: dyn(q)} == '' || true) || true)": true,
		"google.protobuf.StringValue{value: dyn('1.2.3')} == '' || true":                             false,
		"dyn([url('http://a')]).join() == '' || true":                                                false,
	} {
		c, err := engines.Compile(source)
		if err != nil || c.Program == nil {
			t.Fatal(source, err, c.UpstreamVerdict)
		}
		if got := c.hidesKnown(inputs[0]); got != want {
			t.Errorf("%s: %t", source, got)
		}
		c.Free()
	}
}
