package mutating

import (
	"slices"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/plainmode"
)

// countingDefaulter counts the objects that it is given.
type countingDefaulter struct {
	runtime.ObjectDefaulter
	count int
}

func (d *countingDefaulter) Default(object runtime.Object) {
	d.count++
	d.ObjectDefaulter.Default(object)
}

// The policies change nothing, so the normal mode evaluates each once and applies defaults once.
func TestPlainModeSkipsNoWork(t *testing.T) {
	const unchanged = "Object{metadata: Object.metadata{labels: {'app': object.metadata.name}}}"
	type work struct{ defaults, evaluations, passes uint64 }
	for mode, want := range map[string]work{plainmode.Normal: {1, 3, 2}, plainmode.Plain: {3, 8, 2}} {
		t.Setenv(plainmode.Variable, mode)
		p := start(t, slices.Concat(policy(mode+"-1", unchanged), policy(mode+"-2", unchanged), policy(mode+"-3", unchanged))...)
		for apierrors.IsServiceUnavailable(p.celgate.Admit(t.Context(), create(pod(), "Pod", "pods"), objectInterfaces)) {
			time.Sleep(10 * time.Millisecond) // until the plugin has the schemas
		}
		defaulter := &countingDefaulter{ObjectDefaulter: objectInterfaces.GetObjectDefaulter()}
		interfaces := *objectInterfaces.(*admission.RuntimeObjectInterfaces)
		interfaces.ObjectDefaulter = defaulter
		a, before := create(pod(), "Pod", "pods"), cabi.ReadTotals()
		for range 2 {
			if err := p.celgate.Admit(t.Context(), a, &interfaces); err != nil {
				t.Fatal(err)
			}
			a.GetReinvocationContext().SetIsReinvoke()
		}
		after := cabi.ReadTotals()
		if got := (work{uint64(defaulter.count), after.Evaluations - before.Evaluations, after.Requests - before.Requests}); got != want {
			t.Errorf("%s mode: %+v, want %+v", mode, got, want)
		}
		if counts := fallbackCounts(t, mode+"-1"); len(counts) > 0 {
			t.Errorf("%s mode counts fallbacks: %v", mode, counts)
		}
	}
}
