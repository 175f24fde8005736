package clustergen

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/testing/harness"
)

func TestMain(m *testing.M) {
	harness.Quiet()
	os.Exit(m.Run())
}

func corpusDirectory() string {
	return cmp.Or(os.Getenv("CELGATE_CORPUS"), filepath.Join("..", "..", "..", "..", "shared", "corpus"))
}

func testCorpus(t *testing.T) *Corpus {
	t.Helper()
	corpus, err := LoadCorpus(corpusDirectory())
	if err != nil {
		t.Fatal(err)
	}
	if corpus == nil {
		t.Log("there is no corpus, so the clusters have no public policies")
	}
	return corpus
}

func clusters(full int) int {
	if testing.Short() {
		return full / 5
	}
	return full
}

// checkReport fails for a difference, and if some kind of result is too rare. With -short there are too few requests to tell the latter.
func checkReport(t *testing.T, report *Report) {
	t.Helper()
	report.Print(t.Output())
	if err := report.Err(); err != nil && (len(report.differences) > 0 || !testing.Short()) {
		t.Error(err)
	}
}

// Both plugins decide generated requests in generated clusters alike.
func TestClusters(t *testing.T) {
	report, err := Run(context.Background(),
		Options{Clusters: clusters(100), Requests: 50, Seed: 1, Workers: 2, Corpus: testCorpus(t), Save: t.TempDir(), Shrunk: 3, Progress: io.Discard})
	if err != nil {
		t.Fatal(err)
	}
	checkReport(t, report)
}

// Both webhook plugins make the same calls and decisions in generated clusters.
func TestWebhookClusters(t *testing.T) {
	report, err := RunWebhooks(context.Background(), Options{Clusters: clusters(60), Requests: 50, Seed: 1, Workers: 2, Progress: io.Discard})
	if err != nil {
		t.Fatal(err)
	}
	checkReport(t, report)
}

// Both plugins for MutatingAdmissionPolicies change generated requests alike.
func TestMutatingClusters(t *testing.T) {
	report, err := RunMutating(context.Background(),
		Options{Clusters: clusters(20), Requests: 50, Seed: 1, Workers: 2, Corpus: testCorpus(t), Shrunk: 3, Progress: io.Discard})
	if err != nil {
		t.Fatal(err)
	}
	checkReport(t, report)
}

// The same seed gives the same script of MutatingAdmissionPolicies.
func TestMutatingScriptsAreKept(t *testing.T) {
	for cluster := range uint64(5) {
		script := NewMutatingGenerator(NewGenerator(7, cluster, "t-", nil)).Script(30)
		again := NewMutatingGenerator(NewGenerator(7, cluster, "t-", nil)).Script(30)
		c, err := harness.FromScript(script)
		if err != nil {
			t.Fatal(err)
		}
		if other, err := harness.FromScript(again); err != nil || !reflect.DeepEqual(c, other) {
			t.Fatalf("the same seed gave another cluster %d: %v", cluster, err)
		}
	}
}

// The same seed gives the same script, and a saved case has the same results as its script.
func TestScriptsAreKept(t *testing.T) {
	corpus := testCorpus(t)
	for cluster := range uint64(5) {
		script := NewGenerator(7, cluster, "t-", corpus).Script(30)
		again := NewGenerator(7, cluster, "t-", corpus).Script(30)
		c, err := harness.FromScript(script)
		if err != nil {
			t.Fatal(err)
		}
		if other, err := harness.FromScript(again); err != nil || !reflect.DeepEqual(c, other) {
			t.Fatalf("the same seed gave another cluster %d: %v", cluster, err)
		}
		path := filepath.Join(t.TempDir(), "case.json")
		if err := c.Save(path); err != nil {
			t.Fatal(err)
		}
		loaded, err := harness.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		copied, err := loaded.Script()
		if err != nil {
			t.Fatal(err)
		}
		want, err := harness.PlayUpstream(context.Background(), script, "t-")
		if err != nil {
			t.Fatal(err)
		}
		got, err := harness.PlayUpstream(context.Background(), copied, "t-")
		if err != nil {
			t.Fatal(err)
		}
		if difference := harness.Compare(want, got); difference != nil {
			t.Errorf("the saved cluster %d has other results: %+v", cluster, difference)
		}
	}
}

// celgate's outcomes are possible ones of upstream with its own source.
func TestOwnOrder(t *testing.T) {
	checkMode(t, RunOwnOrder, 10)
}

// Both plugins agree with their own informers and timers.
func TestReal(t *testing.T) {
	checkMode(t, RunReal, realTogether)
}

func checkMode(t *testing.T, run func(context.Context, Options) (*Report, error), clusters int) {
	t.Helper()
	report, err := run(context.Background(), Options{Clusters: clusters, Seed: 1, Corpus: testCorpus(t), Progress: io.Discard})
	if err != nil {
		t.Fatal(err)
	}
	report.Print(t.Output())
	if len(report.differences) > 0 {
		t.Error("there are differences")
	}
}

// Edits do not change the original script.
func TestShrink(t *testing.T) {
	script := NewGenerator(3, 1, "t-", nil).Script(20)
	edits := edits(script)
	if len(edits) < 20 {
		t.Fatalf("%d edits only", len(edits))
	}
	for i, edit := range edits {
		copied := clone(script)
		before, err := harness.FromScript(script)
		if err != nil {
			t.Fatal(err)
		}
		edit(copied)
		if after, err := harness.FromScript(script); err != nil || !reflect.DeepEqual(before, after) {
			t.Fatalf("edit %d changed the original: %v", i, err)
		}
	}
}

// Static policies decide some requests, also about resources that the API's policies cannot intercept.
func TestManifestsDecide(t *testing.T) {
	var usual, admission, changed, broken int
	for cluster := range uint64(90) {
		script := NewGenerator(5, cluster, "m-", nil).Script(40)
		if script.Cluster.Static == nil {
			continue
		}
		played, err := harness.PlayUpstream(context.Background(), script, "m-")
		if err != nil {
			t.Fatal(err)
		}
		for i, step := range script.Steps {
			for _, change := range step.Changes {
				if change.Static != nil {
					changed++
				}
				if change.Static != nil && change.Static.Broken {
					broken++
				}
			}
			if !strings.Contains(played.Outcomes[i].String(), staticSuffix+"' with binding") {
				continue
			}
			if step.Request.Resource.Group == v1.GroupName {
				admission++
			} else {
				usual++
			}
		}
	}
	if usual < 20 || admission < 10 || changed < 10 || broken < 3 {
		t.Errorf("too few cases: static policies decide %d usual requests and %d about admission configuration; "+
			"manifests change %d times, %d times to broken ones",
			usual, admission, changed, broken)
	}
	t.Logf("%d, %d; %d, %d", usual, admission, changed, broken)
}
