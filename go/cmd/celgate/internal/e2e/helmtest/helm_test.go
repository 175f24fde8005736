package helmtest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
)

// TestSameResultsAsHelm compares installs and upgrades of CELGATE_RELEASES generated charts.
func TestSameResultsAsHelm(t *testing.T) {
	count := pairtest.Number(t, "CELGATE_RELEASES", 52)
	seed := pairtest.Seed(t)
	var cases []*testCase
	for n := range count {
		cases = append(cases, generate(seed, n))
	}
	counts := compareAll(t, cases)
	if counts["cases"] < count {
		return // -run has selected some
	}
	for _, outcome := range []string{"install succeeds", "install fails", "upgrade succeeds", "upgrade fails"} {
		if counts[outcome] <= count/20 {
			t.Errorf("the %s in only %d of %d cases", outcome, counts[outcome], count)
		}
	}
}

// TestPublicCharts installs each chart $CELGATE_CHARTS/new/NAME, and upgrades old/NAME to it, with its default values and
// with each ci/*-values.yaml.
func TestPublicCharts(t *testing.T) {
	root := os.Getenv("CELGATE_CHARTS")
	if root == "" {
		t.Skip("skipped: CELGATE_CHARTS names no directory with charts in new/ and old/")
	}
	var cases []*testCase
	for _, entry := range must(os.ReadDir(filepath.Join(root, "new"))) {
		chart := os.DirFS(filepath.Join(root, "new", entry.Name()))
		old := filepath.Join(root, "old", entry.Name())
		for _, values := range append([]string{"defaults"}, must(fs.Glob(chart, "ci/*-values.yaml"))...) {
			install := testCase{
				name: entry.Name() + "/" + filepath.Base(values), charts: map[string]fs.FS{"new": chart},
				Release: release{Path: "new", Name: "demo", Namespace: "apps"}, Existing: namespace("apps", ""),
			}
			if values != "defaults" {
				install.Release.Values = []string{"new/" + values}
			}
			cases = append(cases, &install)
			if exists(old) {
				upgrade := install
				upgrade.IsUpgrade = true
				upgrade.charts = map[string]fs.FS{"new": chart, "old": os.DirFS(old)}
				cases = append(cases, &upgrade)
			}
		}
	}
	if len(cases) == 0 {
		t.Fatalf("%s/new has no charts", root)
	}
	compareAll(t, cases)
}

// release is an element of charts in celgate.yaml.
type release struct {
	Path            string   `json:"path"`
	Name            string   `json:"release"`
	Namespace       string   `json:"namespace"`
	Values          []string `json:"values,omitempty"`
	CreateNamespace bool     `json:"createNamespace,omitempty"`
	SkipCRDs        bool     `json:"skipCRDs,omitempty"`
	ClientSide      bool     `json:"clientSide,omitempty"`
}

// testCase is an install of the chart "new", or an upgrade to it from the chart "old".
type testCase struct {
	name    string
	charts  map[string]fs.FS
	Release release
	// Existing has the manifests of the objects that precede the release.
	Existing               string
	IsUpgrade, HasPolicies bool
	// isCRDLate is true if a CRD is in the templates beside its object. The unknown kind is then a denial.
	isCRDLate bool
}

func (tc *testCase) action() string {
	if tc.IsUpgrade {
		return "upgrade"
	}
	return "install"
}

func (tc *testCase) helmArgs(dir, action, chart string) []string {
	r := tc.Release
	args := []string{action, r.Name, "./" + chart, "--namespace", r.Namespace, "--timeout=1m", fmt.Sprint("--server-side=", !r.ClientSide)}
	for _, values := range r.Values {
		if own := chart + strings.TrimPrefix(values, "new"); exists(filepath.Join(dir, own)) {
			values = own
		}
		args = append(args, "--values", values)
	}
	if action == "upgrade" {
		return append(args, "--reset-values")
	}
	return append(args, fmt.Sprint("--create-namespace=", r.CreateNamespace), fmt.Sprint("--skip-crds=", r.SkipCRDs))
}

func (tc *testCase) celgateArgs(format string) []string {
	args := []string{"check", "--complete", "-w", "existing.json", "-o", format}
	if tc.HasPolicies {
		// The real cluster gets the policies after the old release, so only the new version has them.
		args = append(args, "-p", "new/policies.yaml", "--exclude", "/new/policies.yaml")
	}
	if tc.IsUpgrade {
		args = append(args, "--old", "old")
	}
	return append(args, "new")
}

func needPrograms(t *testing.T, further ...string) {
	for _, variable := range append(further, "CELGATE_COMMAND", "CELGATE_HELM", "CELGATE_KUBE_APISERVER", "CELGATE_ETCD") {
		if os.Getenv(variable) == "" {
			t.Skipf("skipped: %s names no program to compare with", variable)
		}
	}
}

// compareAll runs the cases on two clusters, as Helm often waits. It returns the sums of their counts.
func compareAll(t *testing.T, cases []*testCase) map[string]int {
	needPrograms(t)
	queue := make(chan *comparison)
	var workers sync.WaitGroup
	for range 2 {
		workers.Go(func() {
			server := &cluster{}
			defer server.stop()
			serverDir := t.TempDir()
			for c := range queue {
				c.cluster = server
				c.serverDir = serverDir
				t.Run(c.name+"/"+c.action(), c.run)
			}
		})
	}
	var all []map[string]int
	for _, tc := range cases {
		counts := map[string]int{}
		all = append(all, counts)
		queue <- &comparison{testCase: tc, counts: counts}
	}
	close(queue)
	workers.Wait()
	return pairtest.LogSums(t, all)
}

// record returns the result of Helm's nth run of the case.
func (c *comparison) record(n int) *recording {
	return cached(c.counts, func() string { return fmt.Sprintf("%x-%d", c.digest(), n) }, func() *recording {
		if c.cluster.server == nil {
			c.cluster.start(c.serverDir, policies, checkedUser)
		}
		return c.cluster.record(c.testCase, c.dir)
	})
}

// cached keeps the results of the real tools in the directory CELGATE_HELM_CACHE, if that is set.
func cached[T any](counts map[string]int, key func() string, record func() T) (result T) {
	dir := os.Getenv("CELGATE_HELM_CACHE")
	if dir == "" {
		return record()
	}
	file := filepath.Join(dir, key()+".json")
	if content, err := os.ReadFile(file); err == nil && json.Unmarshal(content, &result) == nil {
		counts["results of the tools from the cache"]++
		return result
	}
	result = record()
	writeFile(file, string(must(json.Marshal(result))))
	return result
}

var programsDigest = sync.OnceValue(func() string {
	return fmt.Sprint(sha256.Sum256(must(os.ReadFile(os.Getenv("CELGATE_HELM")))), sha256.Sum256(must(os.ReadFile(os.Getenv("CELGATE_KUBE_APISERVER")))))
})

func (tc *testCase) digest() []byte {
	hash := sha256.New()
	fmt.Fprintln(hash, programsDigest(), string(must(json.Marshal(tc))))
	if tc.HasPolicies {
		fmt.Fprintln(hash, policies)
	}
	for _, name := range slices.Sorted(maps.Keys(tc.charts)) {
		check(fs.WalkDir(tc.charts[name], ".", func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Type().IsRegular() {
				fmt.Fprintln(hash, name, path, sha256.Sum256(must(fs.ReadFile(tc.charts[name], path))))
			}
			return err
		}))
	}
	return hash.Sum(nil)
}

type output struct {
	stdout, stderr string
	status         int
}

func execute(program, dir string, environment, args []string) output {
	var stdout, stderr strings.Builder
	command := exec.Command(program, args...)
	command.Dir = dir
	command.Env = environment
	command.Stdout = &stdout
	command.Stderr = &stderr
	if err := command.Run(); command.ProcessState == nil {
		panic(err)
	}
	return output{stdout.String(), stderr.String(), command.ProcessState.ExitCode()}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func writeFile(path, content string) {
	check(os.MkdirAll(filepath.Dir(path), 0o700))
	check(os.WriteFile(path, []byte(content), 0o600))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
