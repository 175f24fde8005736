package celgate_test

import (
	"context"
	"fmt"
	"log"

	apps "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/util/compatibility"
	"k8s.io/apiserver/pkg/util/feature"
	dynamic "k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"

	celgate "github.com/celgate/celgate/go"
)

// This example sends two requests through an apiserver's admission chain. A fake client stands in for the cluster.
func Example() {
	decode := func(manifest string) runtime.Object {
		object, err := runtime.Decode(scheme.Codecs.UniversalDeserializer(), []byte(manifest))
		if err != nil {
			log.Fatal(err)
		}
		return object
	}
	client := fake.NewClientset(
		decode(`{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "default"}}`),
		decode(`{"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy", "metadata": {"name": "limit"}, "spec": {
			"matchConstraints": {"resourceRules": [{"apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["deployments"]}]},
			"validations": [{"expression": "object.spec.replicas <= 5", "message": "too many"}]}}`),
		decode(`{"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding", "metadata": {"name": "all"},
			"spec": {"policyName": "limit", "validationActions": ["Deny"]}}`),
	)
	factory := informers.NewSharedInformerFactory(client, 0)
	config := server.NewConfig(scheme.Codecs)
	config.Authorization.Authorizer = authorizerfactory.NewAlwaysAllowAuthorizer()

	chain := options.NewAdmissionOptions()
	chain.Plugins = celgate.NewPlugins()
	chain.DisablePlugins = []string{"NamespaceLifecycle", "MutatingAdmissionPolicy"} // need more of a cluster
	if err := chain.ApplyTo(config, factory, client, dynamic.NewSimpleDynamicClient(scheme.Scheme),
		feature.DefaultFeatureGate, compatibility.DefaultBuildEffectiveVersion()); err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	factory.Start(ctx.Done())

	validator := config.AdmissionControl.(admission.ValidationInterface)
	for _, replicas := range []int32{3, 6} {
		request := admission.NewAttributesRecord(&apps.Deployment{Spec: apps.DeploymentSpec{Replicas: &replicas}}, nil,
			apps.SchemeGroupVersion.WithKind("Deployment"), "default", "web",
			apps.SchemeGroupVersion.WithResource("deployments"), "", admission.Create, nil, false, nil)
		fmt.Println(replicas, validator.Validate(ctx, request, admission.NewObjectInterfacesFromScheme(scheme.Scheme)))
	}
	// Output:
	// 3 <nil>
	// 6 deployments.apps "web" is forbidden: ValidatingAdmissionPolicy 'limit' with binding 'all' denied request: too many
}

func ExampleNewPlugins() {
	recommended := options.NewRecommendedOptions("/registry/example.com", scheme.Codecs.LegacyCodec())
	recommended.Admission.Plugins = celgate.NewPlugins()
	// Register your own plugins with recommended.Admission.Plugins, then call recommended.AddFlags.
}

func ExampleNewVerifyingPlugins() {
	recommended := options.NewRecommendedOptions("/registry/example.com", scheme.Codecs.LegacyCodec())
	// Upstream's engine decides. The metric celgate_verify_requests_total counts how often celgate agrees.
	recommended.Admission.Plugins = celgate.NewVerifyingPlugins()
}
