package apiserver

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"

	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/rest"
)

// webhookAnswers stubs all webhooks. It records which ones a request would call, and allows everything.
type webhookAnswers struct{ server *Server }

// lazyWebhooks starts a webhook plugin once there is a webhook. These plugins are slow to start.
type lazyWebhooks struct {
	server *Server
	plugin func() (admission.Interface, error)
}

func (s *Server) newLazyWebhooks(plugins *admission.Plugins, name string) lazyWebhooks {
	return lazyWebhooks{s, sync.OnceValues(func() (admission.Interface, error) {
		return plugins.InitPlugin(name, nil, s.initializers(s.ctx.Done()))
	})}
}

// Handles implements admission.Interface.
func (l lazyWebhooks) Handles(admission.Operation) bool {
	table := l.server.objects.table
	return table("validatingwebhookconfigurations").size()+table("mutatingwebhookconfigurations").size() > 0
}

// Admit implements admission.MutationInterface.
func (l lazyWebhooks) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	plugin, err := l.plugin()
	if err != nil {
		return err
	}
	return admission.NewChainHandler(plugin).Admit(ctx, a, o)
}

// Validate implements admission.ValidationInterface.
func (l lazyWebhooks) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	plugin, err := l.plugin()
	if err != nil {
		return err
	}
	return admission.NewChainHandler(plugin).Validate(ctx, a, o)
}

// nameWebhooks changes the plugins' copy of an object. Each webhook gets a URL with its name, so that webhookAnswers can identify it.
func nameWebhooks(object runtime.Object) {
	named := func(webhook string) admissionregistrationv1.WebhookClientConfig {
		return admissionregistrationv1.WebhookClientConfig{URL: new("https://webhook.invalid/" + object.(metav1.Object).GetName() + "/" + webhook)}
	}
	switch configuration := object.(type) {
	case *admissionregistrationv1.MutatingWebhookConfiguration:
		for i, webhook := range configuration.Webhooks {
			configuration.Webhooks[i].ClientConfig = named(webhook.Name)
		}
	case *admissionregistrationv1.ValidatingWebhookConfiguration:
		for i, webhook := range configuration.Webhooks {
			configuration.Webhooks[i].ClientConfig = named(webhook.Name)
		}
	}
}

// ResolveEndpoint implements webhook.ServiceResolver.
func (webhookAnswers) ResolveEndpoint(namespace, name string, _ int32) (*url.URL, error) {
	return &url.URL{Scheme: "https", Host: name + "." + namespace + ".svc"}, nil
}

// wrap is a webhook.AuthenticationInfoResolverWrapper.
func (a webhookAnswers) wrap(webhook.AuthenticationInfoResolver) webhook.AuthenticationInfoResolver {
	return a
}

// ClientConfigFor implements webhook.AuthenticationInfoResolver.
func (a webhookAnswers) ClientConfigFor(string) (*rest.Config, error) {
	return &rest.Config{WrapTransport: func(http.RoundTripper) http.RoundTripper { return a }}, nil
}

// ClientConfigForService implements webhook.AuthenticationInfoResolver.
func (a webhookAnswers) ClientConfigForService(string, string, int) (*rest.Config, error) {
	return a.ClientConfigFor("")
}

// RoundTrip implements http.RoundTripper.
func (a webhookAnswers) RoundTrip(r *http.Request) (*http.Response, error) {
	var review admissionv1.AdmissionReview
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		return nil, err
	}
	if review.Kind == "ConversionReview" {
		a.server.current.Load().recordConversion()
		return nil, errors.New("celgate does not call conversion webhooks")
	}
	a.server.current.Load().recordWebhook(strings.TrimPrefix(r.URL.Path, "/"))
	review.Response = &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: true}
	review.Request = nil
	w := httptest.NewRecorder()
	responsewriters.WriteRawJSON(http.StatusOK, review, w)
	return w.Result(), nil
}
