package realistic

import (
	"fmt"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Gatekeeper returns scenarios with the policies that Gatekeeper generates. Those match every resource, and their conditions
// compute a pattern for each namespace that a constraint excludes. Names that begin with gatekeeper-3.24 have the newer form.
func Gatekeeper() (all []*Scenario, err error) {
	for _, directory := range []string{"gatekeeper", "gatekeeper-3.24"} {
		for _, excluded := range []int{10, 40} {
			source := fmt.Sprintf("%s/%d", directory, excluded)
			pods, err := readGatekeeper(directory, excluded)
			if unlessMissing(err) != nil {
				return nil, err
			}
			pods.Source, pods.Name = source, "pods"
			leases := *pods
			leases.Name, leases.Requests = "leases", leaseUpdates()
			policies := fmt.Sprintf("%s, %d excluded namespaces", directory, excluded)
			all = append(all,
				&Scenario{Name: pods.String(), Policies: policies, Traffic: PodCreations, Validating: pods, Missing: err},
				&Scenario{Name: leases.String(), Policies: policies, Traffic: LeaseUpdates, Validating: &leases, Missing: err},
				&Scenario{Name: source + "/mix", Policies: policies, Traffic: WriteMix, Validating: pods, Missing: err},
			)
		}
	}
	return all, nil
}

// readGatekeeper returns the policies of a directory of the corpus, with creations of its Pods. With an error, the workload is empty.
func readGatekeeper(directory string, excluded int) (*Workload, error) {
	var files [4][]*Object
	for i, name := range []string{"crds.yaml", "constraints.yaml", "policies.yaml", "pods.yaml"} {
		var err error
		if files[i], err = readCorpus(path.Join(directory, name)); err != nil {
			return &Workload{}, err
		}
	}
	crds, constraints, policies, pods := files[0], files[1], files[2], files[3]
	for _, constraint := range constraints {
		if err := excludeNamespaces(constraint, excluded); err != nil {
			return &Workload{}, fmt.Errorf("%s: constraint %q: %w", directory, constraint.GetName(), err)
		}
	}
	w := &Workload{Setup: namespaces(scenarioNamespaces), Requests: creations(pods)}
	w.add(slices.Concat(crds, constraints, policies))
	return w, nil
}

// excludeNamespaces extends a constraint's list of excluded namespaces to the given length. No request is in one of them.
func excludeNamespaces(constraint *Object, count int) error {
	field := []string{"spec", "match", "excludedNamespaces"}
	names, _, err := unstructured.NestedStringSlice(constraint.Object, field...)
	if err != nil {
		return err
	}
	if len(names) > count {
		return fmt.Errorf("it excludes %d namespaces, but must exclude at most %d", len(names), count)
	}
	for len(names) < count {
		names = append(names, fmt.Sprintf("excluded-%d", len(names)))
	}
	return unstructured.SetNestedStringSlice(constraint.Object, names, field...)
}
