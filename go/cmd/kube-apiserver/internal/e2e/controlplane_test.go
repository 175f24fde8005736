package e2e

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/version"
)

var verifiedRequests = flag.Int("verified-requests", 50000, "the number of requests that verify mode must compare in TestControlPlane")

// Only some teams work at a time, as verify mode skips requests while many comparisons are running.
const nodeCount, teamCount, activeTeams = 3, 8, 4

// imagePatch is the patch of docs/server/clusters.md, for a tag and an engine.
const imagePatch = `spec:
  containers:
  - name: kube-apiserver
    image: ` + imageRepository + `:%s
    args: [--admission-engine=%s]
`

// A control plane of kubeadm goes from upstream's server to the image in verify mode, to celgate's engine, and back. All the
// time, controllers roll out workloads under the public policies, and a ledger records what is admitted.
func TestControlPlane(t *testing.T) {
	p := startControlPlane(t)
	teams := p.populate(t)

	ctx, cancel := context.WithCancel(t.Context())
	var all sync.WaitGroup
	stop := func() { cancel(); all.Wait() }
	defer stop()
	p.startNodes(ctx, t, &all)
	p.finishInit(t)
	l := startLedger(ctx, t, &all, p.cluster)
	for first := range activeTeams {
		all.Go(func() {
			for i := first; ctx.Err() == nil; i = (i + activeTeams) % teamCount {
				if err := teams[i].cycle(ctx); err != nil && ctx.Err() == nil {
					t.Error(err)
				}
			}
		})
	}

	// The two servers of the image start from one tag each.
	for i, stage := range []struct{ engine, patch, version string }{
		{"upstream", "", p.release},
		{"verify", fmt.Sprintf(imagePatch, strings.Replace(p.version, "+", "_", 1), "verify"), p.version},
		{"celgate", fmt.Sprintf(imagePatch, p.release, "celgate"), p.version},
		{"upstream", "", p.release},
	} {
		began := time.Now()
		if i > 0 {
			p.switchServer(t, stage.patch)
		}
		t.Logf("== %s: %s is ready after %s", stage.engine, p.checkVersion(t, stage.version), time.Since(began).Round(time.Second))
		p.checkConfinement(t)
		awaitProgress(t, teams, l)
		if stage.engine == "verify" {
			p.awaitComparisons(t)
			checkVerifyMetrics(t, p.cluster)
		}
		measured := p.metrics(t)
		checkWitnesses(t, measured)
		checkEngine(t, stage.engine, measured)
		t.Logf("%d requests passed admission in %s", measured.admitted(), time.Since(began).Round(time.Second))
	}
	stop()
	l.check(t)
}

// populate creates the policies and the teams' namespaces, and waits until the policies are in force.
func (p *controlPlane) populate(t *testing.T) (teams []*team) {
	for _, object := range readObjects(t, "testdata/controlplane/cluster.yaml") {
		p.mustPut(t, object)
	}
	for _, w := range witnesses {
		p.mustPut(t, w.objects()...)
	}
	validating, mutating := p.installValidatingPolicies(t, validatingPolicyFiles()), p.installMutatingPolicies(t)
	if validating == 0 || mutating == 0 {
		t.Fatal("CELGATE_CORPUS must have public policies of both kinds: see CONTRIBUTING.md")
	}
	t.Logf("%d validating and %d mutating public policies", validating, mutating)

	// Upstream compiles each kind of policy in one pass, so the last ones show that all are in force.
	admin := client(t, p.node+"/etc/kubernetes/super-admin.conf", "")
	makePolicy(t.Context(), t, admin)
	checkDenial(t.Context(), t, admin)
	workloads := readObjects(t, "testdata/controlplane/workloads.yaml")
	for i := range teamCount {
		namespace := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace"}}
		namespace.SetName(fmt.Sprint("team-", i))
		namespace.SetLabels(map[string]string{
			teamLabel:                         fmt.Sprint(i),
			"pss.security.kolteq.com/enforce": "baseline",
			"pss.security.kolteq.com/warn":    "restricted",
		})
		p.mustPut(t, namespace)
		teams = append(teams, newTeam(p.cluster, namespace.GetName(), workloads))
	}
	p.waitForPolicies(t, "in-force", teams[0].workloads[0])
	return teams
}

func (p *controlPlane) startNodes(ctx context.Context, t *testing.T, all *sync.WaitGroup) {
	for i := range nodeCount {
		name := fmt.Sprint("node-", i)
		p.startNode(ctx, t, all, name)
		// A public policy taints new nodes until their network is ready.
		if got := p.call(http.MethodPatch, "/api/v1/nodes/"+name, "application/merge-patch+json", []byte(`{"spec": {"taints": null}}`)); !succeeded(got) {
			t.Fatalf("%s: %v", name, got)
		}
	}
}

func (p *controlPlane) checkVersion(t *testing.T, want string) string {
	t.Helper()
	var info version.Info
	got := p.call(http.MethodGet, "/version", "", nil)
	if err := json.Unmarshal([]byte(got.body), &info); err != nil || info.GitVersion != want || info.GitTreeState == "" {
		t.Fatalf("/version must be %s: %v", want, got)
	}
	return info.GitVersion
}

// await waits for a condition. It has no timeout, as a team that gets stuck fails the test.
func await(t *testing.T, interval time.Duration, holds func() bool) {
	for !holds() {
		if time.Sleep(interval); t.Failed() {
			t.FailNow()
		}
	}
}

// awaitProgress waits until each team has finished another cycle, and the ledger has more answers of both kinds.
func awaitProgress(t *testing.T, teams []*team, l *ledger) {
	created, denied := l.created.Load(), l.denied.Load()
	var before []int64
	for _, tm := range teams {
		before = append(before, tm.cycles.Load())
	}
	for i, tm := range teams {
		await(t, time.Second, func() bool { return tm.cycles.Load() > before[i] })
	}
	eventually(t, "the ledger's Pods are created and denied", func() bool {
		return l.created.Load() > created && l.denied.Load() > denied+int64(len(violations))
	})
}

// awaitComparisons waits until verify mode has compared enough requests. The validating plugin sees each request once.
func (p *controlPlane) awaitComparisons(t *testing.T) {
	var before int
	await(t, 30*time.Second, func() bool {
		measured := p.metrics(t)
		same := measured.sum("celgate_verify_requests_total", `result="same"`)
		if same == before {
			t.Fatalf("verify mode has stopped at %d requests", same)
		}
		before = same
		unmatched := measured.sum("celgate_verify_requests_total", `result="unmatched"`)
		t.Logf("of %d requests, both engines gave the same answer to %d that match a policy, and to %d others",
			measured.sum("celgate_verify_requests_total"), same, unmatched)
		return same+unmatched >= *verifiedRequests
	})
}

// checkEngine checks that the core evaluates policies unless the server is upstream's, and never fails.
func checkEngine(t *testing.T, engine string, measured metrics) {
	t.Helper()
	if evaluations := measured.sum("celgate_evaluations_total"); (evaluations == 0) != (engine == "upstream") {
		t.Errorf("%s: the core has evaluated %d policies", engine, evaluations)
	}
	if comparisons := measured.sum("celgate_verify_requests_total"); (comparisons > 0) != (engine == "verify") {
		t.Errorf("%s: the server has compared %d requests", engine, comparisons)
	}
	if failures := measured.sum("celgate_core_failures_total"); failures > 0 {
		t.Errorf("%s: the core has failed %d times", engine, failures)
	}
}

// metrics are the lines of /metrics.
type metrics []string

func (c *cluster) metrics(t *testing.T) metrics {
	t.Helper()
	got := c.call(http.MethodGet, "/metrics", "", nil)
	if !succeeded(got) {
		t.Fatalf("/metrics: %v\n%s", got, c.server.tail())
	}
	return strings.Split(got.body, "\n")
}

// sum adds up the series of a counter that have all the labels, such as `result="same"`.
func (m metrics) sum(name string, labels ...string) (sum int) {
	for _, line := range m {
		if !strings.HasPrefix(line, name+"{") && !strings.HasPrefix(line, name+" ") {
			continue
		}
		if !slices.ContainsFunc(labels, func(label string) bool { return !strings.Contains(line, label) }) {
			value, _ := strconv.ParseFloat(line[strings.LastIndex(line, " ")+1:], 64)
			sum += int(value)
		}
	}
	return sum
}

func (m metrics) admitted() int {
	return m.sum("apiserver_admission_controller_admission_duration_seconds_count", `name="ValidatingAdmissionPolicy"`, `type="validate"`)
}
