package report

import (
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

func TestEqualUpdatesAreCombined(t *testing.T) {
	var p plan
	for _, c := range []string{"ax", "bx", "cx", "dx", "ex", "ay", "by", "cy", "dy"} {
		p.add(&Change{Type: deployment.Updated, Object: c[:1], Where: c[1:], Fields: []string{"+ f: 1"}, Group: "f"})
	}
	p.combineUpdates()
	const want = "Changes:\n  updated    a in x, y\n    + f: 1\n      the same for b, c, d\n  updated    e in x\n    + f: 1\n\n"
	if got := p.text(false); got != want || countObjects(p.byType[deployment.Updated]) != 9 {
		t.Error(got)
	}
}
