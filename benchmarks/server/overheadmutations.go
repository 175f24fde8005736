package main

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/celgate/celgate/go/benchmarks/realistic"
)

// defaultMutations selects ten public policies that change the Pods: five JSON patches and five apply configurations. Their
// result does not depend on their order, which is random upstream.
const defaultMutations = "kyverno-(add-(default-resources|default-securitycontext|env-vars-from-cm|image-as-env-var|ndots|nodeselector|" +
	"safe-to-evict|tolerations)|always-pull-images|disable-service-discovery)$"

// selectMutations returns the mutating policies for Pods whose names match a regular expression, in one workload.
func selectMutations(pattern string) (*realistic.Workload, error) {
	only, err := regexp.Compile(pattern)
	if err != nil {
		return nil, err
	}
	candidates, err := realistic.Mutations()
	if err != nil {
		return nil, err
	}
	if pattern == defaultMutations && !slices.ContainsFunc(candidates, func(w *realistic.Workload) bool { return w.Source != "own" }) {
		fmt.Println("measuring the project's own mutating policies; run make corpus to get the public ones")
		only = regexp.MustCompile("^own/")
	}
	selected := &realistic.Workload{Mutating: true}
	for _, w := range candidates {
		if w.MatchesPods() && only.MatchString(w.String()) {
			selected.Setup = append(selected.Setup, w.Setup...)
			selected.Policies = append(selected.Policies, w.Policies...)
			selected.Bindings = append(selected.Bindings, w.Bindings...)
		}
	}
	if len(selected.Policies) == 0 {
		return nil, fmt.Errorf("-mutations=%s matches no mutating policy for Pods: select all of the corpus with -mutations=^corpus/", pattern)
	}
	return selected, nil
}

// mutatedCreations returns the creations with the changes that the policies in force make. They do not get the other changes
// that a server makes, such as defaults, because the baseline would then have more to decode than the other servers.
func (r *overheadRun) mutatedCreations(ctx context.Context) (mutated []realistic.Request, err error) {
	for _, request := range r.creations {
		patch, err := r.effectOn(ctx, request)
		if err != nil {
			return nil, err
		}
		original, err := request.Object.MarshalJSON()
		if err != nil {
			return nil, err
		}
		patched, err := strategicpatch.StrategicMergePatch(original, patch, corev1.Pod{})
		if err != nil {
			return nil, fmt.Errorf("patching Pod %s: %w", request.Object.GetName(), err)
		}
		pod := &realistic.Object{}
		if err := pod.UnmarshalJSON(patched); err != nil {
			return nil, err
		}
		mutated = append(mutated, realistic.Request{Object: pod})
	}
	return mutated, nil
}

// effectOn returns what the policies in force change in a Pod, as a strategic merge patch.
func (r *overheadRun) effectOn(ctx context.Context, request realistic.Request) ([]byte, error) {
	without, err := createdPod(ctx, r.baseline, request)
	if err != nil {
		return nil, err
	}
	with, err := createdPod(ctx, r.upstream, request)
	if err != nil {
		return nil, err
	}
	return strategicpatch.CreateTwoWayMergePatch(without, with, corev1.Pod{})
}

// createdPod returns the Pod that a server creates, without the parts that the server generates.
func createdPod(ctx context.Context, s *workloadServer, request realistic.Request) ([]byte, error) {
	answer, err := s.send(ctx, request)
	if err != nil {
		return nil, err
	}
	if isDenial(answer) {
		return nil, fmt.Errorf("%w: %s", errRefused, answer)
	}
	var pod corev1.Pod
	if err := json.Unmarshal(answer, &pod); err != nil {
		return nil, err
	}
	pod.ObjectMeta = metav1.ObjectMeta{Labels: pod.Labels, Annotations: pod.Annotations}
	pod.Status = corev1.PodStatus{}
	const tokenVolume = "kube-api-access-"
	pod.Spec.Volumes = slices.DeleteFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return strings.HasPrefix(v.Name, tokenVolume) })
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			mounts := &containers[i].VolumeMounts
			*mounts = slices.DeleteFunc(*mounts, func(m corev1.VolumeMount) bool { return strings.HasPrefix(m.Name, tokenVolume) })
		}
	}
	return json.Marshal(pod)
}
