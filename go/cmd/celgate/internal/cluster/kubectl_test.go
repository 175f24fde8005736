package cluster

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/diff"
	"k8s.io/klog/v2"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/testing/testserver"
)

func TestMain(m *testing.M) {
	klog.SetLogger(klog.Logger{}) // the server's log
	os.Exit(m.Run())
}

func number(variable string, otherwise uint64) uint64 {
	if value, err := strconv.ParseUint(os.Getenv(variable), 10, 64); err == nil {
		return value
	}
	return otherwise
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// realCluster is a kube-apiserver with upstream's engine and without controllers, and the kubectl that talks to it.
type realCluster struct {
	*testing.T
	kubeconfig, dir string
}

func startCluster(t *testing.T) *realCluster {
	t.Helper()
	if os.Getenv("CELGATE_KUBE_APISERVER") == "" || os.Getenv("CELGATE_ETCD") == "" || os.Getenv("CELGATE_KUBECTL") == "" {
		t.Skip("skipped: CELGATE_KUBE_APISERVER, CELGATE_ETCD and CELGATE_KUBECTL must name the programs to compare with")
	}
	server := must(testserver.Start(t.Context(), testserver.Options{
		Binary: os.Getenv("CELGATE_KUBE_APISERVER"), Etcd: os.Getenv("CELGATE_ETCD"), Engine: "upstream", Dir: t.TempDir(), Port: "16552",
	}))
	t.Cleanup(server.Stop)
	return &realCluster{t, server.Kubeconfig(), t.TempDir()}
}

// kubectl returns what the command prints. It may fail for some objects.
func (c *realCluster) kubectl(args ...string) (stdout, stderr string) {
	var out, errOut bytes.Buffer
	command := exec.Command(os.Getenv("CELGATE_KUBECTL"),
		append([]string{"--kubeconfig", c.kubeconfig, "--cache-dir", filepath.Join(c.dir, "cache")}, args...)...)
	command.Stdout, command.Stderr = &out, &errOut
	if err := command.Run(); err != nil && command.ProcessState.ExitCode() != 1 {
		c.Fatalf("kubectl %s: %s\n%s", args, err, &errOut)
	}
	return out.String(), errOut.String()
}

// write writes each object into a file of a new folder.
func (c *realCluster) write(folder string, objects []*unstructured.Unstructured) string {
	folder = filepath.Join(c.dir, folder)
	must(0, os.MkdirAll(folder, 0o700))
	for _, object := range objects {
		must(0, os.WriteFile(filepath.Join(folder, object.GetName()+".yaml"), must(yaml.Marshal(object.Object)), 0o600))
	}
	return folder
}

func read(paths ...string) []*manifests.Document {
	return must(manifests.Collect(must(repository.Scan(files.New(paths...), paths, repository.Options{})).Sources(nil)))
}

// applied is what kubectl has made of the files of a folder.
type applied struct {
	// outcomes are those of the objects that it has not refused, by name, such as "configured".
	outcomes map[string]string
	stderr   string
	// objects are as the server has them afterwards.
	objects map[string]*unstructured.Unstructured
}

func (c *realCluster) apply(folder string, o kubeclient.Options) *applied {
	args := []string{"apply", "-f", folder, fmt.Sprint("--server-side=", o.ServerSide), fmt.Sprint("--force-conflicts=", o.ForceConflicts)}
	if o.FieldManager != "" {
		args = append(args, "--field-manager", o.FieldManager)
	}
	stdout, stderr := c.kubectl(args...)
	a := &applied{outcomes: map[string]string{}, stderr: stderr, objects: map[string]*unstructured.Unstructured{}}
	for line := range strings.Lines(stdout) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), "/")
		name, outcome, _ := strings.Cut(rest, " ")
		a.outcomes[name] = outcome
	}
	stdout, _ = c.kubectl("get", "-f", folder, "-o", "json", "--show-managed-fields", "--ignore-not-found")
	for document, err := range manifests.Read("kubectl get", strings.NewReader(stdout), nil) {
		a.objects[must(document, err).Object.GetName()] = document.Object
	}
	return a
}

// random are the values that a server chooses.
var random = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z|kube-api-access-\w{5}|10\.96\.\d+\.\d+|` +
	`"resourceVersion": "\d+"|[nN]odePort": \d+|\b3[0-2]\d\d\d\b|0x[0-9a-f]{8,}`)

// stableText returns an object without what differs between any two servers, and what their own controllers write.
func stableText(object *unstructured.Unstructured) string {
	object = object.DeepCopy()
	entries := object.GetManagedFields()
	if kind := object.GetKind(); kind == "CustomResourceDefinition" || kind == "APIService" || kind == "FlowSchema" {
		delete(object.Object, "status")
		entries = slices.DeleteFunc(entries, func(entry metav1.ManagedFieldsEntry) bool { return entry.Subresource == "status" })
	}
	// The server sorts them by their times.
	slices.SortFunc(entries, func(a, b metav1.ManagedFieldsEntry) int {
		return cmp.Or(cmp.Compare(a.Manager, b.Manager), cmp.Compare(a.Operation, b.Operation), cmp.Compare(a.APIVersion, b.APIVersion))
	})
	object.SetManagedFields(entries)
	return random.ReplaceAllString(string(must(json.MarshalIndent(object.Object, "", " "))), "RANDOM")
}

// difference returns how a response differs from what kubectl has made of the same file, or "".
func (a *applied) difference(v *Response) string {
	outcome, admitted := a.outcomes[v.Name]
	switch {
	case v.Decision == Undecided || (v.Decision == Admitted) != admitted:
		return fmt.Sprintf("%s: %s\nkubectl: %s %s", v.Decision, v.Message, outcome, a.errorsAbout(v))
	case !admitted:
		return a.differenceOfMessage(v)
	case v.Unchanged != (outcome == "unchanged"):
		return fmt.Sprintf("unchanged is %t, but kubectl says %s", v.Unchanged, outcome)
	}
	var seen []string
	for line := range strings.Lines(a.stderr) {
		if strings.Contains(line, "seen "+v.Name+":") {
			seen = append(seen, strings.TrimSpace(strings.TrimPrefix(line, "Warning: ")))
		}
	}
	if ours := slices.DeleteFunc(slices.Clone(v.Warnings), func(w string) bool { return !strings.Contains(w, "seen "+v.Name+":") }); !slices.Equal(ours, seen) {
		return fmt.Sprintf("policies see %q, but with kubectl %q", ours, seen)
	}
	stored := &unstructured.Unstructured{}
	must(0, stored.UnmarshalJSON(v.Stored))
	if ours, theirs := stableText(stored), stableText(a.objects[v.Name]); ours != theirs {
		return diff.Diff(strings.Split(theirs, "\n"), strings.Split(ours, "\n"))
	}
	return ""
}

// differenceOfMessage compares the words in the first line of a denial. Their order is that of maps in some.
func (a *applied) differenceOfMessage(v *Response) string {
	line, _, _ := strings.Cut(strings.TrimPrefix(v.Message, "kubectl: "), "\n")
	if regexp.MustCompile(`(?m)^The \w+ "`).MatchString(a.stderr) { // kubectl's form for a single error, which has no group
		line = regexp.MustCompile(`^\S+ (".*" is invalid)`).ReplaceAllString(line, "$1")
	}
	theirs := random.ReplaceAllString(a.errorsAbout(v), "RANDOM")
	for _, word := range regexp.MustCompile(`[\w.]+`).FindAllString(random.ReplaceAllString(line, "RANDOM"), -1) {
		if !strings.Contains(theirs, word) {
			return fmt.Sprintf("%s\nkubectl has no %q: %s", v.Message, word, theirs)
		}
	}
	return ""
}

// errorsAbout returns kubectl's errors that name an object. Those of server-side apply may name none.
func (a *applied) errorsAbout(v *Response) string {
	var own, nameless []string
	for _, text := range regexp.MustCompile(`(?m)^(Error from server|Warning: |error when |Apply failed|The \w+ ")`).Split(a.stderr, -1) {
		if strings.Contains(text, v.Name) && !strings.Contains(text, "seen "+v.Name) {
			own = append(own, text)
		} else if !strings.Contains(text, "pair-") {
			nameless = append(nameless, text)
		}
	}
	if len(own) == 0 {
		return "Apply failed" + strings.Join(nameless, "")
	}
	return strings.Join(own, "")
}

// ways are how the first and the second file of a pair are applied.
var ways = []struct {
	name          string
	first, second kubeclient.Options
}{
	{"client", kubeclient.Options{}, kubeclient.Options{}},
	{"client-again", kubeclient.Options{}, kubeclient.Options{}},
	{"server", kubeclient.Options{ServerSide: true}, kubeclient.Options{ServerSide: true}},
	{"flux", kubeclient.Options{ServerSide: true, FieldManager: "flux"}, kubeclient.Options{ServerSide: true, FieldManager: "flux", ForceConflicts: true}},
	{"client-then-server", kubeclient.Options{}, kubeclient.Options{ServerSide: true}},
	{"server-then-client", kubeclient.Options{ServerSide: true}, kubeclient.Options{}},
	{"other-manager", kubeclient.Options{ServerSide: true, FieldManager: "helm"}, kubeclient.Options{ServerSide: true}},
	{"other-manager-forced", kubeclient.Options{ServerSide: true, FieldManager: "helm"}, kubeclient.Options{ServerSide: true, ForceConflicts: true}},
}

// comparison counts the responses that were compared.
type comparison struct {
	*realCluster
	counts    map[string]int
	different int
}

// check returns the responses on the files of a folder.
func (c *comparison) check(folder string, o kubeclient.Options, cluster Description) (verdicts []*Response) {
	if cluster.Connection.Kubeconfig == "" { // otherwise the cluster and its context tell
		cluster.Namespace, cluster.Complete = "open", true
	}
	checker := must(New(c.Context(), cluster))
	defer checker.Close()
	for _, document := range read(folder) {
		v := must(checker.Send(c.Context(), document, Request{Request: settings.Request{Operation: settings.Apply, Options: o}}))
		v.Evaluated, v.session = apiserver.Evaluated{}, nil
		verdicts = append(verdicts, v)
	}
	return verdicts
}

func (c *comparison) compare(what string, verdicts []*Response, theirs *applied) {
	for _, v := range verdicts {
		outcome := string(v.Decision)
		if v.Decision == Admitted && v.IsWarned() {
			outcome += " with warnings"
		} else if v.Unchanged {
			outcome = "unchanged"
		}
		c.counts[fmt.Sprint(v.Operation, " ", outcome)]++
		if difference := theirs.difference(v); difference != "" {
			if c.different++; c.different <= 20 {
				first, _ := os.ReadFile(strings.Replace(v.Entry.Document.File, "-second", "-first", 1))
				c.Errorf("%s, %s: %s\n%s---\n%s", what, v.Object(), difference, first, must(os.ReadFile(v.Entry.Document.File)))
			}
		}
	}
}

// TestSameResultsAsKubectl has kubectl apply generated files to a real server, puts policies in force, and has it apply other
// versions of the files. Decisions, messages and stored objects must be the checker's, whether it learns the old version
// from the first files, from an export or from the cluster.
func TestSameResultsAsKubectl(t *testing.T) {
	c := &comparison{realCluster: startCluster(t), counts: map[string]int{}}
	existing := read(c.setUp()...)
	var bases []*unstructured.Unstructured
	for _, document := range slices.Concat(read("apiserver/testdata/objects.yaml"), read("testdata/objects.yaml"), read("testdata/objects.yaml")) {
		// These would change the responses on other pairs.
		if !slices.Contains([]string{"LimitRange", "ResourceQuota", "ValidatingWebhookConfiguration", "ValidatingAdmissionPolicy"}, document.Object.GetKind()) {
			bases = append(bases, document.Object)
		}
	}
	pairs, seed := int(number("CELGATE_PAIRS", 200)), number("CELGATE_SEED", 1)
	type folders struct{ old, exported, second string }
	prepared := make([]folders, len(ways))
	for i, way := range ways {
		var firsts, seconds, accepted, exported []*unstructured.Unstructured
		for n := i; n < pairs; n += len(ways) {
			g := generator{rand.New(rand.NewPCG(seed, uint64(n)))}
			first, second := g.pair(pick(g, bases...), fmt.Sprintf("pair-%05d", n))
			firsts, seconds = append(firsts, first), append(seconds, second)
		}
		folder := c.write(way.name+"-first", firsts)
		verdicts := c.check(folder, way.first, Description{With: existing})
		theirs := c.apply(folder, way.first)
		c.compare(way.name+", first file", verdicts, theirs)
		for _, first := range firsts {
			if stored := theirs.objects[first.GetName()]; stored != nil {
				accepted, exported = append(accepted, first), append(exported, stored)
			}
		}
		prepared[i] = folders{c.write(way.name+"-old", accepted), c.write(way.name+"-exported", exported), c.write(way.name+"-second", seconds)}
	}

	const policies = "testdata/policies.yaml"
	c.kubectl("create", "-f", policies)
	c.waitForPolicies()
	for i, way := range ways {
		folders := prepared[i]
		verdicts := map[string][]*Response{
			"--with an export": c.check(folders.second, way.second, Description{
				Policies: read(policies), With: append(slices.Clip(existing), read(folders.exported)...),
			}),
			"the cluster": c.check(folders.second, way.second, Description{
				IsLive: true, LivePolicies: true, Cluster: settings.Cluster{Connection: live.Options{Kubeconfig: c.kubeconfig}},
			}),
		}
		if way.first.ServerSide == way.second.ServerSide && way.first.FieldManager == way.second.FieldManager {
			verdicts["--old"] = c.check(folders.second, way.second, Description{Policies: read(policies), With: existing, Old: read(folders.old)})
		}
		theirs := c.apply(folders.second, way.second)
		for source, verdicts := range verdicts {
			c.compare(way.name+", "+source, verdicts, theirs)
		}
	}
	t.Logf("%d pairs, %d differences in %v", pairs, c.different, c.counts)
	for _, outcome := range []string{"CREATE admitted", "CREATE denied", "UPDATE admitted with warnings", "UPDATE denied", "UPDATE unchanged"} {
		if c.counts[outcome] == 0 {
			t.Errorf("no verdict is %s", outcome)
		}
	}
}

// waitForPolicies waits until both plugins have the last binding of testdata/policies.yaml, and the schema of Widgets. A
// server looks for new policies every second, and for new schemas every five.
func (c *realCluster) waitForPolicies() {
	path := filepath.Join(c.dir, "probe.yaml")
	probe := `{apiVersion: v1, kind: Pod, metadata: {name: probe, labels: {zone: a}}, spec: {containers: [{name: c, image: i}]}}
---
{apiVersion: example.com/v1, kind: Widget, metadata: {name: probe, labels: {tier: a}}, spec: {colour: red}}`
	must(0, os.WriteFile(path, []byte("# a Pod for the policy spec, and a Widget for the policy widget\n"+probe), 0o600))
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
		stdout, stderr := c.kubectl("create", "--dry-run=server", "-o", "yaml", "-f", path)
		if strings.Contains(stdout, "hostname: changed") && strings.Contains(stdout, "seen: CREATE") && strings.Contains(stderr, "seen probe:") {
			return
		}
		if time.Now().After(deadline) {
			c.Fatalf("the policies are not in force:\n%s%s", stdout, stderr)
		}
	}
}

// setUp creates the objects that others need, and returns their files. The namespace of the context becomes "open".
func (c *realCluster) setUp() []string {
	var objects []*unstructured.Unstructured
	for _, document := range read("apiserver/testdata/cluster.yaml") {
		if !strings.Contains(document.Object.GetKind(), "AdmissionPolicy") {
			objects = append(objects, document.Object)
		}
	}
	path := filepath.Join(c.dir, "cluster.json")
	must(0, os.WriteFile(path, must(json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": objects})), 0o600))
	if _, stderr := c.kubectl("create", "-f", path); strings.Contains(stderr, "Error") {
		c.Fatal(stderr)
	}
	c.kubectl("wait", "--for=condition=Established", "crd/widgets.example.com")
	c.kubectl("config", "set-context", "--current", "--namespace=open")
	ranges, _ := c.kubectl("get", "servicecidrs", "-o", "yaml")
	must(0, os.WriteFile(filepath.Join(c.dir, "ranges.yaml"), []byte(ranges), 0o600))
	return []string{path, filepath.Join(c.dir, "ranges.yaml")}
}
