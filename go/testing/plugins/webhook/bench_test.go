package webhook_test

import (
	"fmt"
	"testing"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/celgate/celgate/go/testing/harness"
)

// BenchmarkExcluded is a pod that 50 webhooks match, each with a match condition that keeps it from being called.
func BenchmarkExcluded(b *testing.B) {
	server := startServer(b)
	excluding := configuration("excluding")
	for i := range 50 {
		excluding.Webhooks = append(excluding.Webhooks, webhook(fmt.Sprintf("webhook-%d.example.com", i), server.Config("deny", false),
			fmt.Sprintf(`has(object.metadata.labels) && "guarded-by-%d" in object.metadata.labels`, i)))
	}
	pair := startPair(b, server, clusterOf(excluding))
	request := pod("web")
	for name, plugin := range map[string]harness.Validator{"upstream": pair.Upstream, "celgate": pair.Celgate} {
		b.Run(name, func(b *testing.B) {
			attributes := admission.NewAttributesRecord(request.Object, nil, request.Kind,
				request.Namespace, request.Name, request.Resource, "", request.Operation,
				nil, false, &user.DefaultInfo{Name: "alice"})
			for b.Loop() {
				if err := plugin.Validate(b.Context(), attributes, pair.State.Objects()); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
