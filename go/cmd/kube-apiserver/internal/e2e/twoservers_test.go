package e2e

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	statuses "github.com/celgate/celgate/go/internal/answer"
	"github.com/celgate/celgate/go/internal/objecttest"
	"github.com/celgate/celgate/go/testing/clustergen"
	"github.com/celgate/celgate/go/testing/harness"
)

var (
	serverRequests = flag.Int("requests", 1000, "the number of requests that TestTwoServers sends to each server")
	seed           = flag.Uint64("seed", 1, "the seed of generated policies and requests")
)

// A round installs new policies. Each is for a few objects, which it names. So no request has two policies, whose order would be
// random upstream.
const policiesPerRound, objectsPerPolicy, updatesPerObject = 60, 3, 4

// harmless mutations leave objects of all kinds valid, so that they are stored.
var harmless = []string{
	"Object{metadata: Object.metadata{labels: {'seen': 'yes'}}}",
	"Object{metadata: Object.metadata{annotations: {'operation': request.operation}}}",
	"Object{metadata: Object.metadata{annotations: {}}}",
	"Object{}",
	"has(object.metadata.labels) ? [JSONPatch{op: 'add', path: '/metadata/labels/patched', value: 'yes'}] : []",
	"[JSONPatch{op: 'add', path: '/metadata/annotations', value: {'user': request.userInfo.username}}]",
	"has(object.metadata) ? [] : [JSONPatch{op: 'add', path: '/container', value: 'other'}]",
	"[JSONPatch{op: 'test', path: '/metadata/name', value: 'other'}]",
}

// Two servers, one with each engine, get the same creates, updates and applies under mutating policies. They must give the same
// status and warnings, and store the same objects.
func TestTwoServers(t *testing.T) {
	etcdProgram(t)
	s := &twoServers{t: t, random: rand.New(rand.NewPCG(*seed, 0)), codes: map[int]int{}, objects: readObjects(t, "testdata/objects.yaml")}
	s.clusters = [2]*cluster{startCluster(t, "celgate"), startCluster(t, "upstream")}
	public, needed := publicPolicies(t)
	s.public = public
	kinds := slices.Clone(s.objects)
	for _, p := range public {
		kinds = append(kinds, p.objects[0])
	}
	for _, c := range s.clusters {
		for _, object := range readObjects(t, "testdata/cluster.yaml") {
			c.mustPut(t, object)
		}
		c.mustPut(t, needed...)
	}
	for round := 0; s.requests < *serverRequests && !t.Failed(); round++ {
		s.round(round, kinds)
		kinds = kinds[:1]
	}
	t.Logf("%d requests by status: %v; %d updates changed metadata.generation", s.requests, s.codes, s.generations)
	if stored := s.codes[http.StatusOK] + s.codes[http.StatusCreated]; stored < s.requests/3 || stored == s.requests || s.generations == 0 {
		t.Error("the requests must have each outcome, and many must be stored")
	}
}

type twoServers struct {
	t      *testing.T
	random *rand.Rand
	// clusters are celgate's and upstream's.
	clusters [2]*cluster
	objects  []*unstructured.Unstructured
	public   []*publicPolicy

	requests, generations int
	codes                 map[int]int
}

// target is an object and the policy that names it.
type target struct {
	object *unstructured.Unstructured
	policy *v1.MutatingAdmissionPolicy
}

func (s *twoServers) round(round int, kinds []*unstructured.Unstructured) {
	var targets []target
	var installed []runtime.Object
	for i := range policiesPerRound {
		policy, binding, objects := s.generatePolicy(fmt.Sprintf("r%d-p%d", round, i))
		if got := s.clusters[0].put(policy); got.code == http.StatusUnprocessableEntity {
			continue // a generated expression does not compile
		}
		installed = append(installed, policy, binding)
		for _, object := range objects {
			targets = append(targets, target{object, policy})
		}
	}
	for _, c := range s.clusters {
		c.mustPut(s.t, installed...)
		c.waitForPolicies(s.t, fmt.Sprint("round-", round), kinds...)
	}
	for _, target := range targets {
		if s.requests < *serverRequests {
			s.exercise(target)
		}
	}
	for _, c := range s.clusters {
		for _, object := range installed {
			c.remove(object)
		}
	}
}

// generatePolicy returns a public or a generated policy with the objects that it names.
func (s *twoServers) generatePolicy(name string) (
	policy *v1.MutatingAdmissionPolicy, binding *v1.MutatingAdmissionPolicyBinding, objects []*unstructured.Unstructured,
) {
	from := []*unstructured.Unstructured{oneOf(s.random, s.objects)}
	var public *publicPolicy
	if len(s.public) > 0 && s.random.IntN(4) == 0 {
		public = oneOf(s.random, s.public)
		from = public.objects
	}
	var names []string
	for i := range objectsPerPolicy {
		object := named(oneOf(s.random, from), fmt.Sprintf("%s-%d", name, i))
		objects, names = append(objects, object), append(names, object.GetName())
	}
	if public != nil {
		policy, binding = public.policy.DeepCopy(), public.binding.DeepCopy()
		policy.Name, binding.Name, binding.Spec.PolicyName = name, name, name
		for i := range policy.Spec.MatchConstraints.ResourceRules {
			policy.Spec.MatchConstraints.ResourceRules[i].ResourceNames = names
		}
		return policy, binding, objects
	}
	policy, binding = mutatingPolicy(name, names, s.generateMutations(from[0])...)
	policy.Spec.FailurePolicy = new(oneOf(s.random, []v1.FailurePolicyType{v1.Fail, v1.Ignore, v1.Ignore}))
	policy.Spec.ReinvocationPolicy = oneOf(s.random, []v1.ReinvocationPolicyType{v1.NeverReinvocationPolicy, v1.IfNeededReinvocationPolicy})
	return policy, binding, objects
}

func (s *twoServers) generateMutations(object *unstructured.Unstructured) (mutations []v1.Mutation) {
	for range 1 + s.random.IntN(2) {
		mutations = append(mutations, clustergen.NewMutation(oneOf(s.random, harmless)))
	}
	if s.random.IntN(2) == 0 {
		mutations = append(mutations, clustergen.NewGenerator(*seed, s.random.Uint64(), "", nil).Mutations(object.GroupVersionKind())...)
	}
	s.random.Shuffle(len(mutations), reflect.Swapper(mutations))
	// The times in managedFields differ between the servers.
	return slices.DeleteFunc(mutations, func(m v1.Mutation) bool {
		text, _ := json.Marshal(m)
		return strings.Contains(string(text), "managedFields")
	})
}

// named returns a copy of an object with another name.
func named(object *unstructured.Unstructured, name string) *unstructured.Unstructured {
	text, _ := object.MarshalJSON()
	renamed := &unstructured.Unstructured{}
	_ = renamed.UnmarshalJSON(bytes.ReplaceAll(text, []byte("placeholder"), []byte(name)))
	if !strings.Contains(renamed.GetName(), name) {
		renamed.SetName(name)
	}
	return renamed
}

func oneOf[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// exercise creates an object, and updates it if both servers have stored it.
func (s *twoServers) exercise(target target) {
	path := objectPath(target.object)
	manifest, _ := target.object.MarshalJSON()
	manifests := [2]string{string(manifest), string(manifest)}
	apply := func() [2]string {
		return s.compare(target, http.MethodPatch, path+"?fieldManager=applier&force=true", applyPatch, s.roughen(manifests))
	}
	var stored [2]string
	switch kind := target.object.GetKind(); {
	case kind == "CustomResourceDefinition" || kind == "APIService": // the server itself changes stored ones
		s.compare(target, http.MethodPost, pathOf(target.object)+"?dryRun=All", runtime.ContentTypeJSON, s.roughen(manifests))
	case s.random.IntN(3) == 0:
		stored = apply()
	default:
		stored = s.compare(target, http.MethodPost, pathOf(target.object), runtime.ContentTypeJSON, s.roughen(manifests))
	}
	for i := 0; i < updatesPerObject && stored[0] != "" && !s.t.Failed(); i++ {
		before := generation.FindString(stored[0])
		switch s.random.IntN(6) {
		case 0:
			stored = apply()
		case 1:
			stored = s.compare(target, http.MethodPatch, path, "application/merge-patch+json", s.roughen(manifests))
		case 2:
			stored = s.compare(target, http.MethodPut, path+"/status", runtime.ContentTypeJSON, s.roughen(stored))
		default:
			stored = s.compare(target, http.MethodPut, path, runtime.ContentTypeJSON, s.roughen(stored))
		}
		if generation.FindString(stored[0]) != before {
			s.generations++
		}
	}
	if requests := subresources[target.object.GetKind()]; requests != nil && stored[0] != "" {
		r := oneOf(s.random, requests)
		body := strings.ReplaceAll(r.body, "NAME", target.object.GetName())
		s.compare(target, r.method, path+r.path, runtime.ContentTypeJSON, [2][]byte{[]byte(body), []byte(body)})
	}
}

type subresourceRequest struct{ method, path, body string }

const subresourceMetadata = `"metadata":{"name":"NAME","namespace":"shop","labels":{"app":"web"},"finalizers":[]}`

var scale = []subresourceRequest{{http.MethodPut, "/scale", `{"apiVersion":"autoscaling/v1","kind":"Scale",` + subresourceMetadata + `,"spec":{"replicas":2}}`}}

// subresources are those whose objects have another kind than the resource's.
var subresources = map[string][]subresourceRequest{
	"Deployment": scale, "StatefulSet": scale, "ReplicationController": scale, "Widget": scale,
	"Pod": {
		{http.MethodPost, "/binding", `{"apiVersion":"v1","kind":"Binding",` + subresourceMetadata + `,"target":{"name":"node"}}`},
		{http.MethodPost, "/eviction", `{"apiVersion":"policy/v1","kind":"Eviction",` + subresourceMetadata + `,"deleteOptions":{"dryRun":[]}}`},
		{http.MethodPost, "/exec?command=sh&stdout=true", ""}, // fails after admission, as the Pod has no node
	},
}

var generation = regexp.MustCompile(`"generation":\d+`)

// roughen gives the objects of both servers the same empty lists and maps, and whatever else a round trip changes.
func (s *twoServers) roughen(objects [2]string) (bodies [2][]byte) {
	stream := s.random.Uint64()
	for i, text := range objects {
		object, err := harness.Decode([]byte(text))
		if err != nil {
			s.t.Fatal(err)
		}
		objecttest.Roughen(rand.New(rand.NewPCG(*seed, stream)).IntN, object)
		if bodies[i], err = objecttest.Marshal(object); err != nil {
			s.t.Fatal(err)
		}
	}
	return bodies
}

// compare sends a request to both servers, and returns the objects that they then have, "" if there are none.
func (s *twoServers) compare(target target, method, path, contentType string, bodies [2][]byte) (stored [2]string) {
	var answers, objects [2]response
	var both sync.WaitGroup
	for i, c := range s.clusters {
		both.Go(func() {
			answers[i] = c.call(method, path, contentType, bodies[i])
			if objects[i] = c.call(http.MethodGet, objectPath(target.object), "", nil); objects[i].code == http.StatusOK {
				stored[i] = objects[i].body
			}
		})
	}
	both.Wait()
	s.requests++
	s.codes[answers[1].code]++
	ours, theirs := []any{answers[0].comparable(), objects[0].comparable()}, []any{answers[1].comparable(), objects[1].comparable()}
	if difference := cmp.Diff(theirs, ours); difference != "" || answers[1].code == 0 {
		policy, _ := json.Marshal(target.policy.Spec)
		s.t.Errorf("%s %s (- upstream, + celgate):\n%s\nbody: %s\npolicy: %s\nupstream: %v", method, path, difference, bodies[1], policy, answers[1])
	}
	return stored
}

// chosenByServer matches UIDs, present times, addresses, ports, and a damaged resourceVersion in an error.
var chosenByServer = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|20(2[5-9]|[3-9]\d)-\d\d-\d\dT[\d:.]+Z|10\.96\.\d+\.\d+|\b3[0-2]\d{3}\b` +
	`|ParseUint: parsing \\"\d+`)

var resourceVersion = regexp.MustCompile(`"resourceVersion":"\d+",?`)

// comparable returns a response without what differs between any two servers.
func (r response) comparable() any {
	text := chosenByServer.ReplaceAllString(resourceVersion.ReplaceAllString(r.body, ""), "0")
	var content map[string]any
	if json.Unmarshal([]byte(text), &content) != nil || r.code/100 != 2 {
		// Validation reports the entries of maps in random order.
		return []any{
			r.code, r.warnings,
			slices.Sorted(strings.FieldsFuncSeq(statuses.WithoutFieldLists(text), func(r rune) bool { return strings.ContainsRune(` ,[]{}"`, r) })),
		}
	}
	// Entries are sorted by the second in which they were written.
	entries, _, _ := unstructured.NestedFieldNoCopy(content, "metadata", "managedFields")
	if entries, ok := entries.([]any); ok {
		slices.SortFunc(entries, func(a, b any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	}
	return []any{r.code, slices.Sorted(slices.Values(r.warnings)), content}
}
