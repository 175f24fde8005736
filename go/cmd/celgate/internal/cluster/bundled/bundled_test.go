package bundled

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestEachFileDefinesItsKind(t *testing.T) {
	for _, d := range definitions() {
		_, crd := Find(d.GroupKind)
		kind, _, _ := unstructured.NestedString(crd.Object.Object, "spec", "names", "kind")
		versions, _, _ := unstructured.NestedSlice(crd.Object.Object, "spec", "versions")
		if want := defaultVersions[d.Group]; want != "" && versions[0].(map[string]any)["name"] != want {
			t.Errorf("%s lacks the version %s", d.GroupKind, want)
		}
		if kind != d.Kind || !strings.HasSuffix(crd.Object.GetName(), "s."+d.Group) {
			t.Errorf("%s has the CRD %q of %q", d.GroupKind, crd.Object.GetName(), kind)
		}
	}
}

func TestFind(t *testing.T) {
	for written, want := range map[string]string{
		"HelmRelase.helm.toolkit.fluxcd.io": "HelmRelease", "ApplicationSet.argoproj.io": "ApplicationSet", "Rollout.argoproj.io": "", "Application.example.com": "",
	} {
		if kind, crd := Find(schema.ParseGroupKind(written)); (crd == nil) != (want == "") || crd != nil && kind.Kind != want {
			t.Errorf("%s is %s, want %q", written, kind, want)
		}
	}
}
