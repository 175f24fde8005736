package validating_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/plainmode"
)

func TestOnlyPlainModeEncodesUnreadFields(t *testing.T) {
	const size = 10_000
	for _, mode := range []string{plainmode.Normal, plainmode.Plain} {
		t.Setenv(plainmode.Variable, mode)
		cluster := startCluster(t, clusterOf(podPolicy("p", "object.metadata.name != 'bad'")))
		request := pod("good")
		request.Object.(*corev1.Pod).Spec.Hostname = strings.Repeat("a", size)
		before := cabi.ReadTotals().Bytes
		cluster.Do(t.Context(), request)
		if encoded := cabi.ReadTotals().Bytes - before; (encoded > size) != (mode == plainmode.Plain) {
			t.Errorf("%s mode encodes %d bytes", mode, encoded)
		}
	}
}
