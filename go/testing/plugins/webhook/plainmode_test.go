package webhook_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/plainmode"
	"github.com/celgate/celgate/go/testing/harness"
)

// watchedConvertor records whether it has been used.
type watchedConvertor struct {
	runtime.ObjectConvertor
	used bool
}

func (c *watchedConvertor) Convert(in, out, context any) error {
	c.used = true
	return c.ObjectConvertor.Convert(in, out, context)
}

func TestOnlyPlainModeConvertsUnreadObjects(t *testing.T) {
	server := startServer(t)
	for _, mode := range []string{plainmode.Normal, plainmode.Plain} {
		t.Setenv(plainmode.Variable, mode)
		pair := startPair(t, server, clusterOf(configuration("c", webhook("w.example.com", server.Config("deny", false), "request.name == 'bad'"))))
		objects := *pair.State.Objects().(*admission.RuntimeObjectInterfaces)
		convertor := &watchedConvertor{ObjectConvertor: objects.ObjectConvertor}
		objects.ObjectConvertor = convertor
		request := pod("good")
		request.Object.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // as in an internal object
		if outcome := harness.Observe(t.Context(), pair.Celgate, request, &objects); outcome.Status != "" {
			t.Fatal(outcome.Status)
		}
		if convertor.used != (mode == plainmode.Plain) {
			t.Errorf("%s mode: the object was converted: %v", mode, convertor.used)
		}
	}
}
