package e2e

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// costlyQuery is the documented query. policySeconds computes it from two scrapes, and `make test-alerts` runs it with promtool.
const costlyQuery = "topk(5, sum by (kind, policy) (rate(celgate_policy_seconds_total[5m])))"

const publicValidating, publicMutating = 45, 15

// The time is sampled, and a busy machine can interrupt a sample. So a policy has several rounds of requests to come first.
const requestsPerRound, maxRounds = 200, 10

// Among 60 public policies, the documented query puts a costly one first, although it admits each request.
func TestQueryFindsCostlyPolicy(t *testing.T) {
	if !slices.Contains(documentedQueries(t), costlyQuery) {
		t.Fatalf("%s does not have the query %s", operationsPage, costlyQuery)
	}
	mutating, needed := publicPolicies(t)
	validating := validatingPolicyFiles()
	if len(mutating) == 0 || len(validating) == 0 {
		t.Skip("skipped: CELGATE_CORPUS must have public policies of both kinds, which `make corpus` downloads")
	}
	c := startEmbedded(t, "celgate")
	c.mustPut(t, readObjects(t, "testdata/controlplane/cluster.yaml")[0]) // the CRD of params
	c.mustPut(t, decodeYAML(t, "{apiVersion: v1, kind: Namespace, metadata: {name: default, labels: {team: '0', pss.security.kolteq.com/warn: restricted}}}"))
	c.mustPut(t, needed...)
	c.installValidatingPolicies(t, evenly(validating, publicValidating))
	for _, p := range evenly(slices.DeleteFunc(mutating, func(p *publicPolicy) bool { return !changesNewPods(p) }), publicMutating) {
		p.policy.Spec.FailurePolicy = new(v1.Ignore) // some fail for objects that their authors did not expect
		c.mustPut(t, &p.policy, &p.binding)
	}
	pods := realisticPods(t)

	for _, planted := range readObjects(t, "testdata/costly.yaml") {
		t.Run(planted.GetName(), func(t *testing.T) {
			want := planted.GetKind() + " " + planted.GetName()
			binding := bindingFor(planted)
			c.mustPut(t, planted, binding)
			defer eventually(t, "the policy is out of force", func() bool {
				c.remove(binding)
				_, inForce := c.policySeconds(t, nil)[want]
				return !inForce
			})
			eventually(t, "the policy takes time", func() bool {
				for _, pod := range pods {
					c.dryRun(pod)
				}
				return c.policySeconds(t, nil)[want] > 0
			})
			c.checkComesFirst(t, want, pods)
		})
	}
}

func (c *cluster) checkComesFirst(t *testing.T, want string, pods []*unstructured.Unstructured) {
	before := c.policySeconds(t, nil)
	for round := 1; round <= maxRounds; round++ {
		for i := range requestsPerRound {
			if got := c.dryRun(pods[i%len(pods)]); got.code != http.StatusCreated {
				t.Fatalf("a Pod is not admitted: %v", got)
			}
		}
		seconds := c.policySeconds(t, before)
		ranking := slices.SortedFunc(maps.Keys(seconds), func(a, b string) int { return cmp.Compare(seconds[b], seconds[a]) })
		var top []string
		for _, policy := range ranking[:min(5, len(ranking))] {
			top = append(top, fmt.Sprintf("%.1f µs %s", seconds[policy]*1e6/float64(round*requestsPerRound), policy))
		}
		t.Logf("each of %d requests, among %d policies:\n%s", round*requestsPerRound, len(ranking), strings.Join(top, "\n"))
		if ranking[0] == want {
			return
		}
	}
	t.Errorf("%s does not come first", want)
}

var policySecondsPattern = regexp.MustCompile(`^celgate_policy_seconds_total\{kind="(\w+)",policy="(.*)"\} (.*)$`)

// policySeconds returns by kind and name how much time policies have taken since an earlier result, which may be nil.
func (c *cluster) policySeconds(t *testing.T, before map[string]float64) map[string]float64 {
	seconds := map[string]float64{}
	for _, line := range c.metrics(t) {
		if found := policySecondsPattern.FindStringSubmatch(line); found != nil {
			policy := found[1] + " " + found[2]
			total, err := strconv.ParseFloat(found[3], 64)
			if err != nil {
				t.Fatal(err)
			}
			seconds[policy] = total - before[policy]
		}
	}
	return seconds
}

// evenly returns count elements from all over a list.
func evenly[T any](list []T, count int) (chosen []T) {
	for i := range count {
		chosen = append(chosen, list[i*len(list)/count])
	}
	return chosen
}

// changesNewPods leaves out a policy that names a RuntimeClass, as the server would refuse each Pod.
func changesNewPods(p *publicPolicy) bool {
	rule := p.policy.Spec.MatchConstraints.ResourceRules[0]
	return slices.Contains(rule.Resources, "pods") && slices.Contains(rule.Operations, v1.Create) && !strings.Contains(p.policy.Name, "runtimeclass")
}

func bindingFor(policy *unstructured.Unstructured) runtime.Object {
	spec := map[string]any{"policyName": policy.GetName()}
	if policy.GetKind() == "ValidatingAdmissionPolicy" {
		spec["validationActions"] = []any{"Deny"}
	}
	binding := &unstructured.Unstructured{Object: map[string]any{"apiVersion": policy.GetAPIVersion(), "kind": policy.GetKind() + "Binding", "spec": spec}}
	binding.SetName(policy.GetName())
	return binding
}

// realisticPods returns the Pods of the project's workloads, and those of the corpus if it has some. Each gets a long annotation and
// many arguments, for the costly policies to read.
func realisticPods(t *testing.T) (pods []*unstructured.Unstructured) {
	for _, workload := range readObjects(t, "testdata/controlplane/workloads.yaml") {
		if template, found, _ := unstructured.NestedMap(workload.Object, "spec", "template"); found {
			pod := &unstructured.Unstructured{Object: template}
			pod.SetAPIVersion("v1")
			pod.SetKind("Pod")
			pod.SetName(workload.GetName())
			pod.SetNamespace("default")
			pods = append(pods, pod)
		}
	}
	path := filepath.Join(os.Getenv("CELGATE_CORPUS"), "real-pods.yaml")
	if _, err := os.Stat(path); err == nil {
		pods = append(pods, readObjects(t, path)...)
	}
	var args []any
	for i := range 32 {
		args = append(args, fmt.Sprint("--option=", i))
	}
	for _, pod := range pods {
		text := strings.Repeat("listen: 8080\nupstream: web.shop.svc\n", 400)
		if err := unstructured.SetNestedField(pod.Object, text, "metadata", "annotations", "example.com/configuration"); err != nil {
			t.Fatal(err)
		}
		containers, _, _ := unstructured.NestedFieldNoCopy(pod.Object, "spec", "containers")
		containers.([]any)[0].(map[string]any)["args"] = args
	}
	return pods
}
