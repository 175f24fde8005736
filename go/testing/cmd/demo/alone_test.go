package main

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/testing/examples"
)

func load(t *testing.T) []*examples.Scenario {
	t.Helper()
	scenarios, err := examples.Load("../../../../examples")
	if err != nil {
		t.Fatal(err)
	}
	return scenarios
}

func TestAnswersWithoutAServerAreUpstreams(t *testing.T) {
	d := &demo{options: &options{}}
	unexpected, err := d.runAlone(t.Context(), load(t))
	if err != nil || unexpected > 0 {
		t.Fatalf("%d unexpected, error %v", unexpected, err)
	}
	if d.sent < 40 {
		t.Errorf("only %d requests were decided", d.sent)
	}
}

func TestMissingBindingsAreNoticed(t *testing.T) {
	scenarios := load(t)
	denied := 0
	for _, s := range scenarios {
		s.Setup = slices.DeleteFunc(s.Setup, func(object *unstructured.Unstructured) bool {
			return object.GetKind() == "ValidatingAdmissionPolicy" || object.GetKind() == "ValidatingAdmissionPolicyBinding"
		})
		for _, request := range s.Requests {
			if !needsServer(s) && request.Expect != examples.Allowed {
				denied++
			}
		}
	}
	d := &demo{options: &options{}}
	unexpected, err := d.runAlone(t.Context(), scenarios)
	if err != nil || unexpected != denied {
		t.Errorf("%d unexpected, error %v; want %d", unexpected, err, denied)
	}
}
