package mutations

import (
	"flag"
	"os"
	"runtime"
	"testing"

	"k8s.io/kubernetes/pkg/api/legacyscheme"
	_ "k8s.io/kubernetes/pkg/controlplane" // installs all API groups with their defaults

	"github.com/celgate/celgate/go/testing/clustergen"
	"github.com/celgate/celgate/go/testing/harness"
)

var (
	clusters = flag.Int("clusters", 100, "the number of generated clusters, each with 50 requests")
	seed     = flag.Uint64("seed", 1, "the seed of the clusters")
)

// Upstream sets defaults after each mutation, and the next round trip can undo a part of them.
func TestMutationsWithTheDefaultsOfKubernetes(t *testing.T) {
	harness.Quiet()
	harness.Defaulter = legacyscheme.Scheme
	corpus, err := clustergen.LoadCorpus(os.Getenv("CELGATE_CORPUS"))
	if err != nil {
		t.Fatal(err)
	}
	options := clustergen.Options{Clusters: *clusters, Requests: 50, Seed: *seed, Workers: runtime.NumCPU(), Corpus: corpus, Shrunk: 3, Progress: t.Output()}
	report, err := clustergen.RunMutating(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	report.Print(t.Output())
	if err := report.Err(); err != nil {
		t.Error(err)
	}
}
