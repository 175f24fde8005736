package clustergen

import (
	"io"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/testing/harness"
)

func testGatekeeper(t *testing.T) *Gatekeeper {
	t.Helper()
	library, err := LoadGatekeeper(corpusDirectory())
	if err != nil {
		t.Fatal(err)
	}
	if len(library.Forms) == 0 {
		t.Skip("the corpus has no policies of Gatekeeper; `make corpus` downloads them")
	}
	for _, form := range library.Missing {
		t.Logf("skipped the form %s, which the corpus lacks", form)
	}
	return library
}

// Both plugins decide alike with Gatekeeper's policies.
func TestGatekeeperClusters(t *testing.T) {
	report, err := testGatekeeper(t).Run(t.Context(), Options{Clusters: clusters(15), Requests: 60, Seed: 2, Workers: 2, Progress: io.Discard})
	if err != nil {
		t.Fatal(err)
	}
	report.Print(t.Output())
	if len(report.differences) > 0 {
		t.Error("there are differences")
	}
}

// An engine that keeps its answers for a param's first version differs from upstream in most branching clusters.
func TestBranchingClustersShowStaleParams(t *testing.T) {
	var scripts []*harness.Script
	for cluster := uint64(0); len(scripts) < 10; cluster++ {
		g := NewGenerator(1, cluster, "s-", nil)
		if script := g.Script(50); g.branching != nil {
			scripts = append(scripts, script)
		}
	}
	checkStaleParamsShow(t, scripts)
}

func TestGatekeeperClustersShowStaleParams(t *testing.T) {
	library := testGatekeeper(t)
	var scripts []*harness.Script
	for cluster := range uint64(4) {
		scripts = append(scripts, library.script(NewGenerator(1, cluster, "s-", nil), 100))
	}
	checkStaleParamsShow(t, scripts)
}

func checkStaleParamsShow(t *testing.T, scripts []*harness.Script) {
	t.Helper()
	shown := 0
	for _, script := range scripts {
		stale := clone(script)
		for i := range stale.Steps {
			stale.Steps[i].Changes = slices.DeleteFunc(stale.Steps[i].Changes, func(change harness.Change) bool {
				switch change.Apply.(type) {
				case *unstructured.Unstructured, *corev1.ConfigMap:
					return slices.ContainsFunc(script.Cluster.Params, func(param runtime.Object) bool { return sameObject(param, change.Apply) })
				}
				return false
			})
		}
		want, err := harness.PlayCelgate(t.Context(), script, "s-")
		if err != nil {
			t.Fatal(err)
		}
		got, err := harness.PlayCelgate(t.Context(), stale, "s-")
		if err != nil {
			t.Fatal(err)
		}
		if harness.Compare(want, got) != nil {
			shown++
		}
	}
	if 2*shown <= len(scripts) {
		t.Errorf("only %d of %d clusters show stale params", shown, len(scripts))
	}
}
