package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/testing/examples"
	"github.com/celgate/celgate/go/testing/harness"
)

// administrator is the default user, the same as in the server's kubeconfig.
var administrator = &user.DefaultInfo{Name: "admin", Groups: []string{"system:masters", "system:authenticated"}}

// needsServer reports whether a scenario needs more than the plugin for validating policies: webhooks, mutations, or RBAC
// for authorization checks.
func needsServer(s *examples.Scenario) bool {
	return s.HasWebhooks() || s.HasMutations() || slices.ContainsFunc(s.Setup, func(object *unstructured.Unstructured) bool {
		return object.GroupVersionKind().Group == "rbac.authorization.k8s.io"
	})
}

// runAlone runs the scenarios that need no server, with the plugin in this process.
func (d *demo) runAlone(ctx context.Context, scenarios []*examples.Scenario) (unexpected int, err error) {
	harness.Quiet()
	fmt.Println("celgate's plugin alone, without a server:")
	others := 0
	for _, s := range scenarios {
		if needsServer(s) {
			others++
			continue
		}
		cluster, err := startAlone(ctx, s)
		if err == nil {
			err = d.play(ctx, s, cluster.ask)
		}
		if err != nil {
			return 0, fmt.Errorf("%s: %w", s.Name, err)
		}
	}
	fmt.Printf("\n%d requests decided without a server; %d more scenarios need one\n", d.sent, others)
	d.conclude()
	return d.unexpected, nil
}

// aloneCluster is the plugin with the objects of a scenario.
type aloneCluster struct {
	cluster *harness.Cluster
	setup   []*unstructured.Unstructured
}

// startAlone runs the plugin until ctx ends.
func startAlone(ctx context.Context, s *examples.Scenario) (*aloneCluster, error) {
	setup, err := caseOf(s)
	if err != nil {
		return nil, err
	}
	spec, err := setup.Cluster()
	if err != nil {
		return nil, err
	}
	cluster, err := harness.StartCelgate(ctx, spec)
	return &aloneCluster{cluster: cluster, setup: s.Setup}, err
}

// caseOf returns the objects of a scenario as a case.
func caseOf(s *examples.Scenario) (*harness.Case, error) {
	c := &harness.Case{Namespaces: []*corev1.Namespace{{ObjectMeta: metav1.ObjectMeta{Name: metav1.NamespaceDefault}}}}
	for _, object := range s.Setup {
		var err error
		switch object.GetKind() {
		case "ValidatingAdmissionPolicy":
			c.Policies, err = add(c.Policies, &v1.ValidatingAdmissionPolicy{}, object)
		case "ValidatingAdmissionPolicyBinding":
			c.Bindings, err = add(c.Bindings, &v1.ValidatingAdmissionPolicyBinding{}, object)
		case "Namespace":
			c.Namespaces, err = add(c.Namespaces, &corev1.Namespace{}, object)
		case "CustomResourceDefinition":
			c.Kinds, err = addKinds(c.Kinds, object)
		default:
			var param []byte
			param, err = object.MarshalJSON()
			c.Params = append(c.Params, param)
		}
		if err != nil {
			return nil, fmt.Errorf("%s %s: %w", object.GetKind(), object.GetName(), err)
		}
	}
	return c, nil
}

func add[T any](all []*T, typed *T, object *unstructured.Unstructured) ([]*T, error) {
	err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(object.Object, typed, true)
	return append(all, typed), err
}

// addKinds adds all versions of a CustomResourceDefinition.
func addKinds(kinds []harness.CaseKind, definition *unstructured.Unstructured) ([]harness.CaseKind, error) {
	var spec struct {
		Group, Scope string
		Names        struct{ Kind string }
		Versions     []struct{ Name string }
	}
	text, err := json.Marshal(definition.Object["spec"])
	if err == nil {
		err = json.Unmarshal(text, &spec)
	}
	for _, version := range spec.Versions {
		kinds = append(kinds, harness.CaseKind{APIVersion: spec.Group + "/" + version.Name, Kind: spec.Names.Kind, Namespaced: spec.Scope == "Namespaced"})
	}
	return kinds, err
}

// ask returns the plugin's decision as the API server's answer.
func (c *aloneCluster) ask(ctx context.Context, request *examples.Request) (examples.Answer, error) {
	object, err := json.Marshal(request.Object)
	if err != nil {
		return examples.Answer{}, err
	}
	sent := harness.CaseRequest{Object: object, DryRun: true, User: administrator}
	allowed := http.StatusCreated
	if request.Operation == "update" {
		allowed, sent.Operation = http.StatusOK, string(admission.Update)
		if sent.OldObject, err = c.existing(request); err != nil {
			return examples.Answer{}, err
		}
	}
	admissionRequest, err := sent.Request()
	if err != nil {
		return examples.Answer{}, err
	}
	outcome := c.cluster.Do(ctx, admissionRequest)
	code := allowed
	if outcome.Status != "" {
		var status metav1.Status
		if err := json.Unmarshal([]byte(outcome.Status), &status); err != nil {
			return examples.Answer{}, fmt.Errorf("%q: %s", request.Name, outcome.Status)
		}
		code = int(status.Code)
	}
	answer := examples.AnswerOf(request.Name, code, []byte(outcome.Status), outcome.Warnings)
	if len(outcome.Annotations) > 0 {
		answer.Annotations = outcome.Annotations
	}
	return answer, nil
}

// existing returns the object that a request updates.
func (c *aloneCluster) existing(request *examples.Request) ([]byte, error) {
	changed := &unstructured.Unstructured{Object: request.Object}
	for _, object := range c.setup {
		if object.GroupVersionKind() == changed.GroupVersionKind() && object.GetNamespace() == changed.GetNamespace() && object.GetName() == changed.GetName() {
			return object.MarshalJSON()
		}
	}
	return nil, fmt.Errorf("%q updates an object that policies.yaml does not have", request.Name)
}
