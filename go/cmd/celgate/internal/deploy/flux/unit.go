// Package flux has the controllers of Flux: what Kustomizations, HelmReleases and FluxInstances deploy.
package flux

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/apis/meta"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	kjson "sigs.k8s.io/json"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// systemNamespace is where Flux runs.
const systemNamespace = "flux-system"

// addWith is the advice about objects that the repository lacks.
const addWith = "Add them with --with FILE"

// decode fills the name, the namespace and the spec of one of Flux's types. If it cannot, it returns the unit's result.
func decode(d *manifests.Document, typed any) *gitops.Result {
	metadata := map[string]string{"name": d.Object.GetName(), "namespace": cmp.Or(d.Object.GetNamespace(), systemNamespace)}
	encoded := manifests.Encode(map[string]any{"metadata": metadata, "spec": d.Object.Object["spec"]})
	unknown, err := kjson.UnmarshalStrict(encoded, typed)
	switch key := gitops.KeyOf(d.Object); {
	case err != nil:
		return cmp.Or(requireKnown(d, "spec", string(encoded)), gitops.Failed("%s is invalid: %s", key, strings.TrimPrefix(err.Error(), "json: ")))
	case len(unknown) > 0:
		return gitops.Unchecked(cause.NotRendered, "%s has the %s", key, unknown[0])
	}
	return nil
}

// unknownIn returns the variables without a value in a text from a document.
func unknownIn(d *manifests.Document, text string) []string {
	return slices.DeleteFunc(manifests.VariablesIn(text), func(name string) bool { return d.Substituted && !slices.Contains(d.Unresolved, name) })
}

// requireKnown returns the result of a unit that depends on an unknown value in some texts of a document, or nil.
func requireKnown(d *manifests.Document, field string, texts ...string) *gitops.Result {
	text := strings.Join(texts, " ")
	if names := unknownIn(d, text); len(names) > 0 {
		return gitops.Unchecked(cause.UnknownVariable, "unknown: the value of ${%s} in %s of %s", names[0], field, gitops.KeyOf(d.Object))
	}
	if strings.Contains(text, manifests.Encrypted) {
		return gitops.Unchecked(cause.Encrypted, "unknown: %s of %s. SOPS has encrypted it", field, gitops.KeyOf(d.Object))
	}
	return nil
}

// destinationOf returns the Result.Destination for a unit's spec.kubeConfig.
func destinationOf(namespace string, kubeConfig *meta.KubeConfigReference) string {
	switch {
	case kubeConfig == nil:
	case kubeConfig.SecretRef != nil:
		return namespace + "/" + kubeConfig.SecretRef.Name
	case kubeConfig.ConfigMapRef != nil:
		return namespace + "/" + kubeConfig.ConfigMapRef.Name
	}
	return ""
}

// assumeResumed adds the assumption for a suspended unit.
func assumeResumed(result *gitops.Result, d *manifests.Document) {
	result.IsSuspended = true
	assume(result, "these suspended objects are resumed", gitops.KeyOf(d.Object).String(),
		"Until then, Flux deploys nothing for them")
}

// assume adds an assumption to a result.
func assume(result *gitops.Result, fact, subject, advice string) {
	result.Assumptions = append(result.Assumptions, apiserver.Assumption{Fact: fact, Subject: subject, Advice: advice})
}

// dataClient serves ConfigMaps and Secrets to Flux's code, which calls only Get.
type dataClient struct {
	client.Client
	// dataOf returns nil for an object that does not exist.
	dataOf func(kind string, key client.ObjectKey) map[string]string
}

// Get implements client.Reader.
func (c dataClient) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	var data map[string]string
	switch into := into.(type) {
	case *corev1.ConfigMap:
		data = c.dataOf("ConfigMap", key)
		into.Data = data
	case *corev1.Secret:
		data = c.dataOf("Secret", key)
		into.Data = map[string][]byte{}
		for name, text := range data {
			into.Data[name] = []byte(text)
		}
	}
	if data == nil {
		return apierrors.NewNotFound(schema.GroupResource{Resource: "object"}, key.Name)
	}
	return nil
}
