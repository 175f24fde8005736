package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
)

// load is a number of policies with the same effect on the measured requests.
type load struct {
	policies int
	effect   effect
}

// effect is what a policy does with the measured requests.
type effect string

const (
	// allows is a ValidatingAdmissionPolicy that allows the request.
	allows effect = ""
	// labels is a MutatingAdmissionPolicy that adds a label.
	labels effect = "add a label"
	// excluded is the same, but a match condition excludes the request.
	excluded effect = "excluded by a condition"
)

func (l load) String() string {
	if l.policies == 0 || l.effect == allows {
		return fmt.Sprintf("%d policies", l.policies)
	}
	return fmt.Sprintf("%d policies (%s)", l.policies, l.effect)
}

// loadsOf returns a load for each number of policies. For MutatingAdmissionPolicies, there is one more: the greatest number
// of policies, all excluded.
func loadsOf(counts []int, mutating bool) (all []load) {
	for _, n := range counts {
		if mutating {
			all = append(all, load{policies: n, effect: labels})
		} else {
			all = append(all, load{policies: n, effect: allows})
		}
	}
	if mutating {
		all = append(all, load{policies: counts[len(counts)-1], effect: excluded})
	}
	return all
}

// apply creates the policies, and waits until the server enforces them.
func (l load) apply(ctx context.Context, client kubernetes.Interface) error {
	create := l.createMutatingPolicy
	if l.effect == allows {
		create = createValidatingPolicy
	}
	for i := range l.policies {
		if err := create(ctx, client, i); err != nil {
			return err
		}
	}
	if err := l.waitUntilEnforced(ctx, client); err != nil {
		return err
	}
	return waitForTypeChecks(ctx, client)
}

func policyName(i int) string { return fmt.Sprintf("load-%04d", i) }

var createdPods = &v1.MatchResources{ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
	Operations: []v1.OperationType{v1.Create},
	Rule:       v1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"}},
}}}}

// createValidatingPolicy creates policy number i and its binding. Each policy has different constants in its expression,
// and denies the Pod that has the policy's name.
func createValidatingPolicy(ctx context.Context, client kubernetes.Interface, i int) error {
	name := policyName(i)
	policy := &v1.ValidatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: v1.ValidatingAdmissionPolicySpec{
			MatchConstraints: createdPods,
			Validations: []v1.Validation{{Expression: fmt.Sprintf(
				"object.metadata.name != '%s' && object.spec.containers.all(c, !c.image.endsWith(':latest-%d') && "+
					"(!has(c.ports) || c.ports.all(p, !has(p.hostPort) || p.hostPort < 1000 + %d)))",
				name, i, i)}},
		},
	}
	if _, err := client.AdmissionregistrationV1().ValidatingAdmissionPolicies().Create(ctx, policy, metav1.CreateOptions{}); err != nil {
		return err
	}
	binding := &v1.ValidatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec:       v1.ValidatingAdmissionPolicyBindingSpec{PolicyName: name, ValidationActions: []v1.ValidationAction{v1.Deny}},
	}
	_, err := client.AdmissionregistrationV1().ValidatingAdmissionPolicyBindings().Create(ctx, binding, metav1.CreateOptions{})
	return err
}

// createMutatingPolicy creates policy number i and its binding. The policy adds a label with the policy's name. If it is to
// be excluded, it does so only for the Pod that has its name.
func (l load) createMutatingPolicy(ctx context.Context, client kubernetes.Interface, i int) error {
	name := policyName(i)
	policy := &v1.MutatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: v1.MutatingAdmissionPolicySpec{
			MatchConstraints: createdPods, ReinvocationPolicy: v1.NeverReinvocationPolicy,
			Mutations: []v1.Mutation{{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{
				Expression: fmt.Sprintf("Object{metadata: Object.metadata{labels: {'%s': 'yes'}}}", name),
			}}},
		},
	}
	if l.effect == excluded {
		policy.Spec.MatchConditions = []v1.MatchCondition{{Name: "name", Expression: fmt.Sprintf("object.metadata.name == '%s'", name)}}
	}
	if _, err := client.AdmissionregistrationV1().MutatingAdmissionPolicies().Create(ctx, policy, metav1.CreateOptions{}); err != nil {
		return err
	}
	binding := &v1.MutatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1.MutatingAdmissionPolicyBindingSpec{PolicyName: name}}
	_, err := client.AdmissionregistrationV1().MutatingAdmissionPolicyBindings().Create(ctx, binding, metav1.CreateOptions{})
	return err
}

// waitUntilEnforced waits until each policy acts on the Pod that has its name.
func (l load) waitUntilEnforced(ctx context.Context, client kubernetes.Interface) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute+time.Duration(l.policies)*time.Second/2)
	defer cancel()
	for i := range l.policies {
		name := policyName(i)
		for {
			pod, err := createPod(ctx, client, name)
			if l.effect == allows && apierrors.IsInvalid(err) || l.effect != allows && err == nil && pod.Labels[name] != "" {
				break
			}
			// A server that has no schema of Pods yet cannot change them.
			if err != nil && !apierrors.IsServiceUnavailable(err) {
				return err
			}
			select {
			case <-ctx.Done():
				return fmt.Errorf("the server does not enforce policy %s", name)
			case <-time.After(100 * time.Millisecond):
			}
		}
	}
	return nil
}

// waitForTypeChecks waits until the server has checked the types of all policies. It does this once for each policy,
// one after the other.
func waitForTypeChecks(ctx context.Context, client kubernetes.Interface) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	for {
		policies, err := client.AdmissionregistrationV1().ValidatingAdmissionPolicies().List(ctx, metav1.ListOptions{})
		if err != nil {
			return err
		}
		unchecked := func(p v1.ValidatingAdmissionPolicy) bool { return p.Status.ObservedGeneration < p.Generation }
		if !slices.ContainsFunc(policies.Items, unchecked) {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the server has not checked the types of all policies: %w", ctx.Err())
		case <-time.After(500 * time.Millisecond):
		}
	}
}
