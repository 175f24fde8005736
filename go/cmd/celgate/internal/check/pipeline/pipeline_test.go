package pipeline

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/spf13/pflag"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

func TestMain(m *testing.M) {
	klog.SetLogger(klog.Logger{})
	worker.ServeIfRequested()
	m.Run()
}

// overlay has a namespace that other overlays have with another level, a Pod in it, and a port that all ask for.
const overlay = `-- %02[1]d/kustomization.yaml --
{namespace: shop, resources: [all.yaml]}
-- %02[1]d/all.yaml --
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {pod-security.kubernetes.io/enforce: %s}}}
- {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {hostPID: true, serviceAccountName: shared, containers: [{name: c, image: i}]}}
- {apiVersion: v1, kind: Service, metadata: {name: s%[1]d}, spec: {type: NodePort, ports: [{port: 80, nodePort: 30001}]}}
`

func TestDeploymentsAreIndependentAndInOrder(t *testing.T) {
	t.Chdir(t.TempDir())
	archive := "-- shared.yaml --\n{apiVersion: v1, kind: ServiceAccount, metadata: {name: shared, namespace: shop}}\n"
	want := []string{" ServiceAccount admitted"}
	for i := range 24 {
		level, decision := "privileged", "admitted"
		if i%3 == 0 {
			level, decision = "baseline", "denied"
		}
		archive += fmt.Sprintf(overlay, i, level)
		want = append(want, fmt.Sprintf("%02d Namespace admitted", i), fmt.Sprintf("%02d Service admitted", i), fmt.Sprintf("%02d Pod %s", i, decision))
	}
	s := settings.New()
	if err := errors.Join(txtar.Write(txtar.Parse([]byte(archive)), "."), s.Resolve(settings.Invocation{Flags: &pflag.FlagSet{}, Paths: []string{"."}})); err != nil {
		t.Fatal(err)
	}
	s.Workers.Memory *= 64 // for the race detector
	p := New(s, display.NewProgress(io.Discard, false))
	defer p.Close()
	for _, oneAtATime := range []bool{true, false} {
		var got []string
		_, err := p.Check(t.Context(), Observer{NeedsServer: oneAtATime, Verdict: func(v *assessment.Verdict, _ *deployment.Deployment, _ *apiserver.Server) error {
			got = append(got, fmt.Sprintf("%s %s %s", v.BuiltFrom, v.Kind, v.Decision))
			return nil
		}})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q, %v", got, err)
		}
	}
}
