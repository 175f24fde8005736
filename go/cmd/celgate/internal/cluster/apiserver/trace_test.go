package apiserver

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	validatingpolicy "github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// contradiction returns how an answer differs from the one that follows from a trace, or "". Annotations are those of the
// audit event, or nil if they are not known.
func contradiction(e *Evaluated, answer *Answer, annotations map[string]string) string {
	message := ""
	if answer.Status != nil {
		message = answer.Status.Message
	}
	denial, denies := e.Trace.Denial()
	switch {
	case denies && answer.Status == nil:
		return "admitted, in spite of " + denial.DenialText()
	case e.DeniedByPolicy && !denies && !strings.HasSuffix(message, " not found"): // a namespace
		return "a plugin denies without a violation: " + message
	case e.DeniedByPolicy && denies && !strings.HasSuffix(stable(message), stable(denial.DenialText())):
		return fmt.Sprintf("denied with %q, and not with %q", message, denial.DenialText())
	case !e.DeniedByPolicy && strings.Contains(message, "denied request"):
		return "no plugin denies, but the answer is " + message
	case answer.Status != nil && !e.DeniedByPolicy:
		return "" // the policies may have been evaluated only for the trace
	}
	var warnings []string
	var failures []validatingpolicy.ValidationFailureValue
	for v := range e.Trace.Violations() {
		if v.Causes(v1.Warn) {
			warnings = lists.AppendNew(warnings, stable(v.WarningText()))
		}
		if v.Causes(v1.Audit) {
			failures = append(failures, validatingpolicy.ValidationFailureValue{
				Message: v.Message, Policy: v.Policy, Binding: v.Binding, ExpressionIndex: max(v.Index, 0), ValidationActions: v.Actions,
			})
		}
	}
	var sent []string
	for _, warning := range answer.Warnings {
		if strings.HasPrefix(warning, "Validation failed for ") {
			sent = append(sent, stable(warning))
		}
	}
	if answer.TruncatedWarnings == 0 && !slices.Equal(sent, warnings) {
		return fmt.Sprintf("warnings %q, and not %q", sent, warnings)
	}
	if annotations == nil {
		return ""
	}
	if want, _ := json.Marshal(failures); annotations[validatingpolicy.FailuresKey] != strings.TrimPrefix(string(want), "null") {
		return fmt.Sprintf("audited %s, and not %s", annotations[validatingpolicy.FailuresKey], want)
	}
	for _, evaluation := range e.Trace.Evaluations {
		for _, annotation := range evaluation.Annotations {
			if !strings.Contains(annotations[evaluation.Policy+"/"+annotation.Key], annotation.Value) {
				return fmt.Sprintf("the annotations %v lack %v", annotations, annotation)
			}
		}
	}
	return ""
}

// stable removes what differs between two evaluations of one request.
func stable(text string) string {
	return misfit.ReplaceAllString(random.ReplaceAllString(text, "RANDOM"), "typed object")
}

// describe returns a line for each evaluation of a trace.
func describe(t *testing.T, s *Server, e *Evaluated) (lines []string) {
	t.Helper()
	for _, evaluation := range e.Trace.Evaluations {
		line := fmt.Sprintf("%s/%s/%s %s mutating %t, again %t, state %d, condition %d, annotations %v",
			evaluation.Policy, evaluation.Binding, evaluation.ParamName(),
			evaluation.Kind, evaluation.Mutating, evaluation.Reinvocation, evaluation.State, evaluation.FalseCondition, evaluation.Annotations)
		for _, failure := range evaluation.Failures {
			// Words are sorted, as some messages list the keys of a map.
			failure.Message = sortedWords(stable(failure.Message))
			line += fmt.Sprintf("\n  %+v", failure)
		}
		for _, mutation := range evaluation.Mutations {
			stored, pruned, err := s.ChangesOf(e, mutation)
			if err != nil {
				t.Fatal(err)
			}
			line += stable(fmt.Sprintf("\n  plain %t, changes %v, pruned %v", mutation.Plain, stored, pruned))
		}
		lines = append(lines, line)
	}
	return lines
}

// boundInManyWays adds validations, annotations, params and bindings to generated policies.
func (g *generator) boundInManyWays(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	for _, object := range objects {
		if object.GetKind() != "ValidatingAdmissionPolicy" {
			continue
		}
		spec := object.Object["spec"].(map[string]any)
		for range g.IntN(3) {
			spec["validations"] = append(spec["validations"].([]any), pick(g, validations...))
		}
		if g.IntN(3) == 0 {
			spec["auditAnnotations"] = []any{map[string]any{
				"key": "seen", "valueExpression": pick(g, "request.operation", "null", "string(object.spec.replicas)"),
			}}
		}
		if g.IntN(3) == 0 {
			conditions, _ := spec["matchConditions"].([]any)
			spec["matchConditions"] = append(conditions, map[string]any{
				"name": "more", "expression": pick(g, "true", "object.spec.replicas > 2", "namespaceObject != null"),
			})
		}
		if g.IntN(2) == 0 {
			spec["paramKind"] = map[string]any{"apiVersion": "v1", "kind": pick(g, "ConfigMap", "ConfigMap", "ConfigMap", "ConfigMap", "Missing")}
		}
		for i := range g.IntN(3) {
			paramRef := pick(g, map[string]any{"name": pick(g, "rules", "missing")}, map[string]any{
				"selector": map[string]any{}, "namespace": pick(g, "open", "default"),
			})
			paramRef["parameterNotFoundAction"] = pick(g, "Allow", "Allow", "Deny")
			objects = append(objects, policyObject("ValidatingAdmissionPolicyBinding", fmt.Sprint(object.GetName(), "-", i), map[string]any{
				"policyName": object.GetName(), "validationActions": pick(g, []any{"Deny", "Audit"}, []any{"Audit"}, []any{"Warn"}), "paramRef": paramRef,
			}))
		}
	}
	return objects
}

func startWith(t *testing.T, upstream bool, objects []*unstructured.Unstructured) *Server {
	t.Helper()
	server, err := New()
	if err != nil {
		t.Fatal(err)
	}
	server.Complete, server.Upstream = true, upstream
	for _, object := range objects {
		if err := server.Add(object.DeepCopy()); err != nil {
			t.Fatal(err)
		}
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	return server
}

// TestTraceImpliesAnswer checks for generated requests that denial, warnings and audit annotations follow from the trace,
// and that the core's trace is the one of upstream's dispatchers.
func TestTraceImpliesAnswer(t *testing.T) {
	if Engine() != "celgate" {
		t.Skip("skipped: the program was built without celgate's engine")
	}
	objects := readObjects(t, "objects.yaml")
	cluster := slices.DeleteFunc(readObjects(t, "cluster.yaml"), func(object *unstructured.Unstructured) bool {
		return strings.Contains(object.GetKind(), "AdmissionPolicy")
	})
	for _, object := range objects {
		if kind := object.GetKind(); kind == "Pod" || kind == "Deployment" || kind == "ConfigMap" || kind == "Widget" {
			existing := object.DeepCopy()
			existing.SetName("existing-" + object.GetName())
			existing.SetNamespace("open")
			cluster = append(cluster, existing)
		}
	}
	const perCluster = 100
	states, failures := map[trace.State]int{}, 0
	for first := uint64(0); first < requests; first += perCluster {
		g := &generator{rand.New(rand.NewPCG(seed+first, 3)), nil}
		all := slices.Concat(cluster, g.boundInManyWays(g.policies(1+g.IntN(6))), g.mutatingPolicies(g.IntN(5)))
		core, upstream := startWith(t, false, all), startWith(t, true, all)
		g.mapper = core.mapper
		for i := range uint64(perCluster) {
			request, err := g.request(objects)
			if err != nil {
				t.Fatal(err)
			}
			if request.Namespace == "missing" { // the server would wait for it
				request.Namespace = "open"
			}
			var traces [2]string
			for engine, server := range []*Server{core, upstream} {
				answer, err := server.Check(context.Background(), request)
				if err != nil {
					t.Fatal(err)
				}
				if problem := contradiction(&answer.Evaluated, answer, answer.Annotations); problem != "" {
					failures++
					t.Errorf("request %d, upstream %t: %s %s: %s", first+i, server.Upstream, request.Method, request.URL(), problem)
				}
				traces[engine] = strings.Join(describe(t, server, &answer.Evaluated), "\n")
				for _, evaluation := range answer.Trace.Evaluations {
					states[evaluation.State]++
				}
			}
			if traces[0] != traces[1] {
				failures++
				t.Errorf("request %d: %s %s\n%s\n%s", first+i, request.Method, request.URL(), request.Body, difference(traces[0], traces[1]))
			}
			if failures > 5 {
				t.FailNow()
			}
		}
		core.Close()
		upstream.Close()
	}
	t.Logf("%d requests; evaluations by state: %v", requests, states)
	if len(states) <= int(trace.Misconfigured) {
		t.Error("the evaluations must have each state")
	}
}
