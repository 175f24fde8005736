package flux

import (
	"fmt"
	"strings"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// The expected values in this package's tests are from the documentation and the source of kustomize-controller 1.9,
// helm-controller 1.6 and fluxcd/pkg. Each test names its part of them.

func parse[T any](t *testing.T, text string) (parsed T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &parsed); err != nil {
		t.Fatal(err)
	}
	return parsed
}

func documentOf(t *testing.T, text string) *manifests.Document {
	t.Helper()
	return &manifests.Document{Object: parse[*unstructured.Unstructured](t, text)}
}

// kustomizationOf returns shop/apps with some fields of a spec.
func kustomizationOf(t *testing.T, spec string) *kustomizev1.Kustomization {
	t.Helper()
	return parse[*kustomizev1.Kustomization](t, "{metadata: {namespace: shop, name: apps}, spec: {"+spec+"}}")
}

// releaseOf returns shop/web with some fields of a spec.
func releaseOf(t *testing.T, version, spec string, flags controllerFlags) *helmRelease {
	t.Helper()
	const format = "{apiVersion: helm.toolkit.fluxcd.io/%s, kind: HelmRelease, metadata: %s, spec: {%s}}"
	text := fmt.Sprintf(format, version, "{namespace: shop, name: web}", spec)
	env := &gitops.Environment{Workspace: &deployer.Workspace{Settings: &settings.Settings{}}}
	h := &helmRelease{env: env, document: documentOf(t, text), flags: flags}
	if end := h.decode(); end != nil {
		t.Fatal(end.Failures, end.Unchecked)
	}
	return h
}

// checkYAML compares a value with a text, as JSON.
func checkYAML(t *testing.T, got any, want string) {
	t.Helper()
	if diff := cmp.Diff(parse[any](t, want), parse[any](t, asJSON(got))); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
}

// checkError compares an error with a part of its text, or with "" for none.
func checkError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Fatalf("got the error %v, want %q", err, want)
	}
}

// The cases follow "KubeConfig (Remote clusters)" of the Kustomization's documentation.
func TestKubeConfigsSelectClusters(t *testing.T) {
	for name, c := range map[string]struct{ spec, want string }{
		"the default is the unit's own cluster":  {"", ""},
		"a Secret is in the unit's namespace":    {"kubeConfig: {secretRef: {name: prod}}", "shop/prod"},
		"a ConfigMap is in the unit's namespace": {"kubeConfig: {configMapRef: {name: prod}}", "shop/prod"},
	} {
		t.Run(name, func(t *testing.T) {
			k := kustomizationOf(t, c.spec)
			if got := destinationOf(k.Namespace, k.Spec.KubeConfig); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
