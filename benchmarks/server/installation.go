package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/benchmarks/realistic"
)

// installation is a workload whose policies are in force in some servers.
type installation struct {
	servers []*workloadServer
	// objects are the policies, the bindings and the objects that requests update.
	objects []*realistic.Object
	// probe tells whether the policies are in force.
	probe *realistic.Workload
}

// install creates a workload's objects, and waits until its policies are in force. A server can have one validating and one
// mutating workload at a time.
func install(ctx context.Context, w *realistic.Workload, servers ...*workloadServer) (*installation, error) {
	in := &installation{servers: servers, probe: newProbe(w.Mutating)}
	for _, request := range w.Requests {
		if request.Update != nil {
			in.objects = append(in.objects, request.Object)
		}
	}
	in.objects = slices.Concat(in.objects, w.Policies, w.Bindings, in.probe.Policies, in.probe.Bindings)
	for _, s := range servers {
		if err := s.storeAll(ctx, slices.Concat(w.Setup, in.objects)); err != nil {
			return nil, err
		}
	}
	return in, in.awaitEnforcement(ctx, true)
}

// uninstall deletes the objects, and waits until the policies are no longer in force. The workload's setup stays.
func (in *installation) uninstall(ctx context.Context) error {
	for _, s := range in.servers {
		for _, object := range in.objects {
			if err := s.remove(ctx, object); err != nil {
				return fmt.Errorf("%s %s: %w", object.GetKind(), object.GetName(), err)
			}
		}
	}
	return in.awaitEnforcement(ctx, false)
}

func (in *installation) awaitEnforcement(ctx context.Context, want bool) error {
	return retry(ctx, func() error {
		for _, s := range in.servers {
			answer, err := s.send(ctx, in.probe.Requests[0])
			if err != nil {
				return err
			}
			if strings.Contains(string(answer), "enforced") != want {
				return errors.New("the server has not loaded the change of its policies")
			}
		}
		return nil
	})
}

// newProbe returns a policy that answers one request with the word "enforced". It is created and deleted after the other policies.
func newProbe(mutating bool) *realistic.Workload {
	kind, spec, actions := "Validating", `"validations": [{"expression": "false", "message": "enforced"}]`, `, "validationActions": ["Deny"]`
	if mutating {
		kind, actions = "Mutating", ""
		spec = `"reinvocationPolicy": "Never", "mutations": [{"patchType": "JSONPatch",
			"jsonPatch": {"expression": "[JSONPatch{op: 'add', path: '/data', value: {'enforced': ''}}]"}}]`
	}
	name := "probe-" + strings.ToLower(kind)
	object := func(apiVersion, kind, rest string) []*realistic.Object {
		object := &realistic.Object{}
		if err := object.UnmarshalJSON(fmt.Appendf(nil, `{"apiVersion": %q, "kind": %q, %s}`, apiVersion, kind, rest)); err != nil {
			panic(err)
		}
		object.SetName(name)
		return []*realistic.Object{object}
	}
	const version = "admissionregistration.k8s.io/v1"
	return &realistic.Workload{
		Policies: object(version, kind+"AdmissionPolicy", fmt.Sprintf(`"spec": {%s, "matchConstraints": {"resourceRules": [{"apiGroups": [""],
			"apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"], "resourceNames": [%q]}]}}`, spec, name)),
		Bindings: object(version, kind+"AdmissionPolicyBinding", fmt.Sprintf(`"spec": {"policyName": %q%s}`, name, actions)),
		Requests: []realistic.Request{{Object: object("v1", "ConfigMap", `"metadata": {"namespace": "default"}`)[0]}},
	}
}
