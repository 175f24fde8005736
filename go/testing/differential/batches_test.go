package differential

import (
	"strings"
	"testing"

	"github.com/celgate/celgate/go/internal/cabi/expression"
	"github.com/celgate/celgate/go/internal/wire"
)

// TestLargeMapIsBuiltInFewBatches has a map that outgrows the core's arena. Copying it for each further key would exceed the limit
// of steps. cel-go does not run, since a long comprehension takes it quadratic time until Kubernetes 1.37.
func TestLargeMapIsBuiltInFewBatches(t *testing.T) {
	engines, err := NewEngines(nil)
	if err != nil {
		t.Fatal(err)
	}
	c, err := engines.Compile("lists.range(170000).transformMap(i, v, 0).size()")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Free()
	encoder := wire.Get(0)
	defer encoder.Put()
	for _, ours := range []*expression.Expression{c.Ours, c.tracked} {
		if line := evaluate(ours, expression.NewScratch(), encoder.Bytes()); !strings.HasSuffix(line, "\t170000") {
			t.Error(line)
		}
	}
}
