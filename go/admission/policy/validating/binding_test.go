package validating

import (
	"encoding/json"
	"testing"

	"github.com/celgate/celgate/go/internal/wire"
)

func TestUpstreamsMetricsAreFound(t *testing.T) {
	if !checkVectors().Serves(t.Context()) {
		t.Error("upstream's metrics of decisions are not found, so violations are counted more slowly")
	}
}

func FuzzFailuresAreWrittenAsByEncodingJSON(f *testing.F) {
	for b := range 256 {
		f.Add("a" + string([]byte{byte(b)}) + "<z")
	}
	f.Add("")
	f.Add("\"größer\" \u2028")
	p := testPlan()
	f.Fuzz(func(t *testing.T, message string) {
		entry := &wire.Entry{Binding: 1, Expression: 12, Text: message}
		want, err := json.Marshal(ValidationFailureValue{
			Message: message, Policy: "p0", Binding: "audit-warn", ExpressionIndex: 12, ValidationActions: p.Bindings[1].Spec.ValidationActions,
		})
		if got := stateOf(p, entry).appendFailure(nil, entry); err != nil || string(got) != string(want) {
			t.Errorf("got %s, want %s, %v", got, want, err)
		}
	})
}
