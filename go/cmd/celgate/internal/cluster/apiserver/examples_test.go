package apiserver

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/testing/examples"
)

// TestExamples compares the answers to the requests of examples/ with those that were recorded from upstream's server.
func TestExamples(t *testing.T) {
	scenarios, err := examples.Load("../../../../../../examples")
	if err != nil {
		t.Fatal(err)
	}
	for _, scenario := range scenarios {
		t.Run(scenario.Name, func(t *testing.T) {
			if scenario.HasWebhooks() {
				t.Skip("skipped: this server calls no webhooks")
			}
			server, err := New()
			if err != nil {
				t.Fatal(err)
			}
			for _, object := range scenario.Setup {
				if err := server.Add(object.DeepCopy()); err != nil {
					t.Fatalf("%s %s: %s", object.GetKind(), object.GetName(), err)
				}
			}
			if err := server.AddDefaults(); err != nil {
				t.Fatal(err)
			}
			if err := server.Start(); err != nil {
				t.Fatal(err)
			}
			for i := range scenario.Requests {
				got := ask(t, server, &scenario.Requests[i])
				want := scenario.Expected[i]
				if a, b := text(t, got), text(t, want); a != b {
					t.Errorf("%s:\n%s\nwant\n%s", want.Request, a, b)
				}
			}
		})
	}
}

func ask(t *testing.T, server *Server, sent *examples.Request) examples.Answer {
	t.Helper()
	object := &unstructured.Unstructured{Object: sent.Object}
	mapping, err := server.Find(object.GroupVersionKind())
	if err != nil {
		t.Fatal(err)
	}
	r := &Request{Method: http.MethodPost, Resource: mapping.Resource, Namespace: object.GetNamespace(), User: sent.As, Query: url.Values{"dryRun": {"All"}}}
	if r.User != "" {
		r.Groups = []string{"developers"}
	}
	switch sent.Operation {
	case "update":
		r.Method, r.Name = http.MethodPut, object.GetName()
	case "delete":
		r.Method, r.Name = http.MethodDelete, object.GetName()
	}
	if r.Method != http.MethodDelete {
		if r.Body, err = json.Marshal(object); err != nil {
			t.Fatal(err)
		}
	}
	answer, err := server.Check(context.Background(), r)
	if err != nil {
		t.Fatal(err)
	}
	got := examples.Answer{Request: sent.Name, Code: answer.Code, Warnings: answer.Warnings, Annotations: answer.Annotations}
	if answer.Status != nil {
		got.Reason, got.Message = string(answer.Status.Reason), answer.Status.Message
		if answer.Status.Details != nil {
			for _, cause := range answer.Status.Details.Causes {
				got.Causes = append(got.Causes, cause.Message)
			}
		}
	}
	return got
}

func text(t *testing.T, value any) string {
	t.Helper()
	text, err := json.MarshalIndent(value, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
