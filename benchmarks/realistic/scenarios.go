package realistic

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

// Scenario is the policies of a cluster, and one kind of traffic that they admit.
type Scenario struct {
	Name string
	// Policies describes the policies, without their number.
	Policies string
	Traffic  Traffic
	// Validating has the requests, and the namespaces that they need. Mutating is nil if there are no such policies.
	Validating, Mutating *Workload
	// IsLibrary is whether Validating is a whole library that only warns. Those of its policies that the requests satisfy are to be measured.
	IsLibrary bool
	// Missing is not nil if the corpus lacks a part of the scenario, which then has no workloads.
	Missing error
}

// Traffic is the kind of requests in a scenario.
type Traffic string

// The kinds of traffic.
const (
	PodCreations Traffic = "create a Pod"
	LeaseUpdates Traffic = "update a Lease"
	// WriteMix is the writes of a control plane. Its Pods are those of the requests.
	WriteMix Traffic = "a mix of writes"
)

// DefaultMutations selects ten public policies that change the Pods.
const DefaultMutations = "kyverno-(add-(capabilities|default-securitycontext|env-vars-from-cm|image-as-env-var|ndots|nodeselector|pod-proxies)|" +
	"always-pull-images|disable-service-discovery|log4shell-mitigation)$"

const scenarioNamespaces, leaseCount = 25, 200

// Scenarios returns Gatekeeper's scenarios, their mix of writes without policies, and two for each library of validating policies: alone, and with the mutating
// policies whose names match.
func Scenarios(mutations *regexp.Regexp) ([]*Scenario, error) {
	all, gatekeeperErr := Gatekeeper()
	libraries, librariesErr := Rollouts()
	candidates, mutationsErr := Mutations()
	realPods, realPodsErr := readCorpus("real-pods.yaml")
	if err := errors.Join(gatekeeperErr, librariesErr, mutationsErr, unlessMissing(realPodsErr)); err != nil {
		return nil, err
	}
	realPods = slices.DeleteFunc(realPods, usesHostNetwork)
	mix := all[slices.IndexFunc(all, func(s *Scenario) bool { return s.Traffic == WriteMix })]
	all = append(all, mix.withoutPolicies("none/mix"))
	mutating := joinPodMutations(candidates, mutations)
	if !slices.ContainsFunc(libraries, func(w *Workload) bool { return w.Source == "kyverno" }) {
		libraries = append(libraries, &Workload{Source: "kyverno"})
	}
	for _, library := range libraries {
		alone := Scenario{Name: library.Source + "/validating", Policies: library.Source, Traffic: PodCreations, Validating: library, IsLibrary: true}
		templates := pods()
		if library.Source == "kyverno" {
			templates, alone.Missing = realPods, realPodsErr
		}
		if len(library.Policies) == 0 {
			alone.Missing = missingError(library.Source + "/*.json")
		}
		library.Setup, library.Requests = slices.Concat(namespaces(scenarioNamespaces), library.Setup), creations(templates)
		both := alone
		both.Name, both.Mutating = library.Source+"/mutating", mutating
		if len(mutating.Policies) == 0 && both.Missing == nil {
			both.Missing = fmt.Errorf("no mutating policy for Pods matches %q", mutations)
		}
		all = append(all, &alone, &both)
	}
	return all, nil
}

// usesHostNetwork finds the agents of nodes. Clusters exempt them, and one of them would take the policies about hosts out of
// the measurement.
func usesHostNetwork(pod *Object) bool {
	spec, _ := pod.Object["spec"].(map[string]any)
	return spec["hostNetwork"] == true
}

// withoutPolicies returns a scenario with the same traffic and no policies.
func (s *Scenario) withoutPolicies(name string) *Scenario {
	w := &Workload{Setup: namespaces(scenarioNamespaces), Requests: s.Validating.Requests}
	return &Scenario{Name: name, Policies: "none", Traffic: s.Traffic, Validating: w, Missing: s.Missing}
}

// joinPodMutations returns the policies for Pods of the workloads whose names match, in one workload.
func joinPodMutations(candidates []*Workload, only *regexp.Regexp) *Workload {
	joined := &Workload{Mutating: true}
	for _, w := range candidates {
		if only.MatchString(w.String()) && slices.ContainsFunc(w.Policies, func(policy *Object) bool { return matches(policy, "pods") }) {
			joined.Setup = append(joined.Setup, w.Setup...)
			joined.Policies = append(joined.Policies, w.Policies...)
			joined.Bindings = append(joined.Bindings, w.Bindings...)
		}
	}
	return joined
}

// creations returns a request for each Pod in each namespace. Neighbours differ in both.
func creations(templates []*Object) (requests []Request) {
	for i := range len(templates) * scenarioNamespaces {
		round, template := i/len(templates), i%len(templates)
		pod := templates[template].DeepCopy()
		pod.SetName(fmt.Sprintf("%s-%d", pod.GetName(), round))
		pod.SetNamespace(team((round + template) % scenarioNamespaces))
		if spec, ok := pod.Object["spec"].(map[string]any); ok {
			spec["serviceAccountName"] = serviceAccount
			delete(spec, "serviceAccount")
		}
		requests = append(requests, Request{Object: pod})
	}
	return requests
}

// Renamed returns the request with a suffix after its object's name. The two objects share all other content.
func (r Request) Renamed(suffix string) Request {
	content := maps.Clone(r.Object.Object)
	metadata := maps.Clone(content["metadata"].(map[string]any))
	metadata["name"] = r.Object.GetName() + suffix
	content["metadata"] = metadata
	r.Object = &Object{Object: content}
	return r
}

// leaseUpdates returns requests that renew Leases in all namespaces.
func leaseUpdates() (requests []Request) {
	for i := range leaseCount {
		lease := newObject("coordination.k8s.io/v1", "Lease", team(i%scenarioNamespaces), fmt.Sprintf("controller-%d", i))
		lease.Object["spec"] = map[string]any{
			"holderIdentity": fmt.Sprintf("controller-%d-%x", i, 0x5d8f6c7b+i*7919), "leaseDurationSeconds": int64(40), "renewTime": "2026-01-01T00:00:00.000000Z",
		}
		renewal := map[string]any{"spec": map[string]any{"renewTime": fmt.Sprintf("2026-01-01T00:00:10.%06dZ", i*4099)}}
		requests = append(requests, Request{Object: lease, Update: renewal})
	}
	return requests
}

// missingError names files that the corpus does not have.
type missingError string

func (e missingError) Error() string {
	return fmt.Sprintf("CELGATE_CORPUS has no %s: run make corpus", string(e))
}

func unlessMissing(err error) error {
	if _, ok := errors.AsType[missingError](err); ok {
		return nil
	}
	return err
}

// readCorpus returns the objects of a YAML file in the corpus, or a missingError.
func readCorpus(name string) ([]*Object, error) {
	corpus := os.Getenv("CELGATE_CORPUS")
	content, err := os.ReadFile(filepath.Join(corpus, name))
	if corpus == "" || errors.Is(err, os.ErrNotExist) {
		return nil, missingError(name)
	}
	if err != nil {
		return nil, err
	}
	objects, err := decode(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if len(objects) == 0 {
		return nil, fmt.Errorf("%s has no objects", name)
	}
	return objects, nil
}
