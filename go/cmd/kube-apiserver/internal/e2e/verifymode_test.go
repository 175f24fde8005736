package e2e

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/testing/harness"
)

var verifyTime = flag.Duration("verify-time", 30*time.Second, "how long TestVerifyModeWhilePoliciesChange sends requests")

// Verify mode reports no difference while policies, bindings, params and the namespace are created, changed and deleted under load.
func TestVerifyModeWhilePoliciesChange(t *testing.T) {
	etcdProgram(t)
	c := startCluster(t, "verify")
	public, needed := publicPolicies(t)
	objects := readObjects(t, "testdata/objects.yaml")
	for _, object := range readObjects(t, "testdata/cluster.yaml") {
		c.mustPut(t, object)
	}
	c.mustPut(t, needed...)
	for _, p := range public {
		objects = append(objects, p.objects[0])
		// Otherwise nearly all requests would be denied by one policy or another.
		p.policy.Spec.FailurePolicy = new(v1.Ignore)
	}
	c.waitForPolicies(t, "schemas", objects...)
	text, err := os.ReadFile("testdata/changing.yaml")
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), *verifyTime)
	defer cancel()
	var all sync.WaitGroup
	repeat := func(stream uint64, interval time.Duration, step func(random *rand.Rand)) {
		all.Go(func() {
			for random := rand.New(rand.NewPCG(*seed, stream)); ctx.Err() == nil; pause(ctx, interval) {
				step(random)
			}
		})
	}
	for stream := range uint64(3) {
		repeat(stream, 0, func(random *rand.Rand) { c.dryRun(oneOf(random, objects)) })
	}
	repeat(3, 100*time.Millisecond, func(random *rand.Rand) {
		document := strings.ReplaceAll(oneOf(random, strings.Split(string(text), "\n---\n")), "VERSION", fmt.Sprint(random.IntN(1000)))
		c.putOrRemove(t, random, decodeYAML(t, document))
	})
	if len(public) > 0 {
		repeat(4, 200*time.Millisecond, func(random *rand.Rand) {
			p := oneOf(random, public)
			c.putOrRemove(t, random, &p.policy)
			c.putOrRemove(t, random, &p.binding)
		})
	}
	all.Wait()
	if checkVerifyMetrics(t, c)["mutating_requests_total out_of_sync"] == 0 {
		t.Error("no request met a change")
	}
}

func decodeYAML(t *testing.T, document string) runtime.Object {
	text, err := yaml.YAMLToJSON([]byte(document))
	if err != nil {
		t.Error(err)
	}
	object, err := harness.Decode(text)
	if err != nil {
		t.Error(err)
	}
	return object
}

func (c *cluster) putOrRemove(t *testing.T, random *rand.Rand, object runtime.Object) {
	kind := object.GetObjectKind().GroupVersionKind().Kind
	if random.IntN(4) == 0 && kind != "Namespace" {
		c.remove(object)
	} else if got := c.put(object); got.code/100 != 2 {
		t.Errorf("%s: %v", objectPath(object), got)
	}
}

var verifyMetric = regexp.MustCompile(`(?m)^celgate_verify_(\w*(?:requests_total|seconds_sum))\{\w+="(\w+)"\} (.*)$`)

// checkVerifyMetrics checks that verify mode has found no difference. It returns the metrics by name and label.
func checkVerifyMetrics(t *testing.T, c *cluster) map[string]float64 {
	values := map[string]float64{}
	for _, found := range verifyMetric.FindAllStringSubmatch(c.call(http.MethodGet, "/metrics", "", nil).body, -1) {
		t.Log(found[0])
		values[found[1]+" "+found[2]], _ = strconv.ParseFloat(found[3], 64)
	}
	for _, metric := range []string{"requests_total ", "mutating_requests_total "} {
		if values[metric+"different"]+values[metric+"failed"] > 0 {
			log, _ := os.ReadFile(c.server.log)
			t.Errorf("%s has differences or failures:\n%s", metric, regexp.MustCompile(`.*"celgate d.*\n`).FindAll(log, 20))
		}
		if same := values[metric+"same"]; same == 0 || same+values[metric+"unmatched"] <= values[metric+"out_of_sync"]+values[metric+"skipped"] {
			t.Errorf("%s: too few requests were compared", metric)
		}
	}
	return values
}
