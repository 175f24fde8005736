package main

import (
	"fmt"

	upstreammutating "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	upstreamwebhooks "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"

	celgatemutating "github.com/celgate/celgate/go/admission/policy/mutating"
	celgate "github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/admission/policy/verifying"
	celgatewebhooks "github.com/celgate/celgate/go/admission/webhook/validating"

	"github.com/celgate/celgate/go/benchmarks/workloads"
)

// engines are the two engines that are compared. The order is the same in the results.
var engines = []string{"upstream", "celgate"}

func newPolicyPlugin(engine string) (workloads.PolicyPlugin, error) {
	switch engine {
	case "upstream":
		return upstream.NewPlugin(nil)
	case "celgate":
		return celgate.NewPlugin(nil)
	case verify:
		return verifying.NewPlugin(nil)
	default:
		return nil, fmt.Errorf("unknown engine %q", engine)
	}
}

func newMutatingPlugin(engine string) (workloads.MutatingPlugin, error) {
	if engine == "upstream" {
		return upstreammutating.NewPlugin(nil)
	}
	return celgatemutating.NewPlugin(nil)
}

func newWebhookPlugin(engine string) (workloads.WebhookPlugin, error) {
	if engine == "upstream" {
		return upstreamwebhooks.NewValidatingAdmissionWebhook(nil)
	}
	return celgatewebhooks.NewValidatingAdmissionWebhook(nil)
}

// start starts an engine's plugin with the policies or webhooks of a cluster.
func start(engine string, cluster *workloads.Cluster) (*workloads.Running, error) {
	if cluster.Webhooks != nil {
		p, err := newWebhookPlugin(engine)
		if err != nil {
			return nil, err
		}
		return workloads.StartWebhooks(engine, p, cluster)
	}
	if len(cluster.Mutating) > 0 {
		p, err := newMutatingPlugin(engine)
		if err != nil {
			return nil, err
		}
		return workloads.StartMutating(engine, withSchemas{p}, cluster)
	}
	p, err := newPolicyPlugin(engine)
	if err != nil {
		return nil, err
	}
	r, err := workloads.StartPolicies(engine, p, cluster)
	if err != nil {
		return nil, err
	}
	if engine == verify {
		err = waitForBothEngines(r)
	}
	return r, err
}
