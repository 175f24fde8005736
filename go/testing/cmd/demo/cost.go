package main

import (
	"context"
	"encoding/json"
	"fmt"
	"syscall"
	"time"

	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/testing/examples"
	"github.com/celgate/celgate/go/testing/harness"
)

const (
	// costRounds is how often each plugin is measured, alternating with the other. The minimum counts, as other
	// processes only add to the time.
	costRounds = 15
	roundTime  = 10 * time.Millisecond
	// manyPolicies is the number of policies in the second measurement. The first one has one policy.
	manyPolicies = 100
)

// printCosts measures the CPU time of a scenario's first request in both plugins, in this process. The scenario must
// have one policy with one binding, which allows the request (see measurable).
func printCosts(ctx context.Context, s *examples.Scenario) error {
	harness.Quiet()
	fmt.Printf("\nCPU time in the plugin for %q of %s, if the request is repeated:\n", s.Requests[0].Name, s.Name)
	for _, policies := range []int{1, manyPolicies} {
		setup, err := caseOf(s)
		if err != nil {
			return err
		}
		multiply(setup, policies)
		celgate, upstream, err := costs(ctx, setup, &s.Requests[0])
		if err != nil {
			return fmt.Errorf("%s with %d policies: %w", s.Name, policies, err)
		}
		fmt.Printf("  %3d matching %-8s  celgate %-7s  upstream %s\n", policies, plural(policies), short(celgate), short(upstream))
	}
	return nil
}

func plural(policies int) string {
	if policies == 1 {
		return "policy"
	}
	return "policies"
}

// short returns a duration with two digits.
func short(d time.Duration) string {
	unit := time.Nanosecond
	for d >= 100*unit {
		unit *= 10
	}
	return d.Round(unit).String()
}

// multiply adds copies of a case's only policy and binding. Their expressions all differ.
func multiply(c *harness.Case, policies int) {
	policy, binding := c.Policies[0], c.Bindings[0]
	for i := 1; i < policies; i++ {
		nextPolicy, nextBinding := policy.DeepCopy(), binding.DeepCopy()
		nextPolicy.Name, nextBinding.Name = fmt.Sprintf("%d.%s", i, policy.Name), fmt.Sprintf("%d.%s", i, binding.Name)
		nextBinding.Spec.PolicyName = nextPolicy.Name
		for j, validation := range nextPolicy.Spec.Validations {
			nextPolicy.Spec.Validations[j].Expression = fmt.Sprintf("(%s) || object.metadata.name == 'exempt-%d'", validation.Expression, i)
		}
		c.Policies, c.Bindings = append(c.Policies, nextPolicy), append(c.Bindings, nextBinding)
	}
}

// costs measures a request that both plugins allow.
func costs(ctx context.Context, c *harness.Case, request *examples.Request) (celgate, upstream time.Duration, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	spec, err := c.Cluster()
	if err != nil {
		return 0, 0, err
	}
	pair, err := harness.StartPair(ctx, spec)
	if err != nil {
		return 0, 0, err
	}
	object, err := json.Marshal(request.Object)
	if err != nil {
		return 0, 0, err
	}
	sent, err := (&harness.CaseRequest{Object: object, User: administrator}).Request()
	if err != nil {
		return 0, 0, err
	}
	outcome, difference := pair.Do(ctx, sent)
	if difference != "" || outcome.Status != "" {
		return 0, 0, fmt.Errorf("%q is not allowed by both: %s%s", request.Name, outcome, difference)
	}
	attributes := admission.NewAttributesRecord(sent.Object, nil, sent.Kind,
		sent.Namespace, sent.Name, sent.Resource, "", admission.Create, nil, false, sent.User)
	for range costRounds {
		for _, side := range []struct {
			cluster *harness.Cluster
			least   *time.Duration
		}{{pair.Celgate, &celgate}, {pair.Upstream, &upstream}} {
			took, err := cost(func() error { return side.cluster.Plugin.Validate(ctx, attributes, side.cluster.Objects) })
			if err != nil {
				return 0, 0, err
			}
			if *side.least == 0 || took < *side.least {
				*side.least = took
			}
		}
	}
	return celgate, upstream, nil
}

// cost returns the CPU time of a call, from many calls.
func cost(call func() error) (time.Duration, error) {
	start, err := processTime()
	for calls := 1; err == nil; calls++ {
		if err = call(); err != nil {
			break
		}
		// Reading the time costs as much as a call, so it is rare.
		if calls%32 != 0 {
			continue
		}
		var now time.Duration
		if now, err = processTime(); now-start >= roundTime {
			return (now - start) / time.Duration(calls), err
		}
	}
	return 0, err
}

// processTime returns the CPU time of all threads, as the garbage collector is part of the cost.
func processTime() (time.Duration, error) {
	var usage syscall.Rusage
	err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()), err
}

// measurable returns a scenario for printCosts, nil if there is none.
func measurable(scenarios []*examples.Scenario) *examples.Scenario {
	for _, s := range scenarios {
		setup, err := caseOf(s)
		if err == nil && !needsServer(s) && len(setup.Policies) == 1 && len(setup.Bindings) == 1 && s.Requests[0].Expect == examples.Allowed {
			return s
		}
	}
	return nil
}
