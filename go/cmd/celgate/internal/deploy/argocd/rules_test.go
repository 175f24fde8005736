package argocd

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
)

func parse[T any](t *testing.T, text string) (parsed T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &parsed); err != nil {
		t.Fatal(err)
	}
	return parsed
}

func TestOverridesEditTheKustomization(t *testing.T) {
	const written = "commonLabels: {team: old}\nimages: [{name: web, newName: mirror/web}]\n"
	for options, want := range map[string]string{
		`images: ["web=*:$TAG"]`:                                                   "newName: mirror/web\n  newTag: v2",
		`images: [web]`:                                                            "invalid format of image",
		`replicas: [{name: web, count: "3"}]`:                                      "count: 3",
		`commonLabels: {team: new}`:                                                "already in kustomization file",
		`{commonLabels: {team: $TAG}, forceCommonLabels: true}`:                    "team: v2",
		`{commonLabels: {team: new}, labelWithoutSelector: true}`:                  "pairs:\n    team: new",
		`commonAnnotations: {tag: $TAG}`:                                           "tag: $TAG",
		`{commonAnnotations: {tag: $$$TAG$NONE}, commonAnnotationsEnvsubst: true}`: "tag: $v2\n",
	} {
		edited, err := runEdits([]byte(written), editCommands(parse[*api.Kustomize](t, options), variables{"TAG": "v2", "$": "$"}))
		if got := fmt.Sprint(string(edited), err); !strings.Contains(got, want) {
			t.Errorf("%s gives %q, which lacks %q", options, got, want)
		}
	}
}

func TestProjectsRestrictDestinations(t *testing.T) {
	for destinations, want := range map[string]bool{
		`[]`:                                false,
		`[{name: "pro*", namespace: shop}]`: true,
		`[{name: test, namespace: shop}]`:   false,
		`[{server: "https://unknown.example", namespace: shop}]`:         true,
		`[{name: "*", namespace: "!kube-*"}]`:                            true,
		`[{name: "*", namespace: "*"}, {name: "*", namespace: "!shop"}]`: false,
		`[{name: "*", namespace: "*"}, {name: "!prod", namespace: "*"}]`: false,
	} {
		p := project{Destinations: parse[[]api.Destination](t, destinations)}
		if err := p.checkDestination(registration{name: "prod"}, "shop"); (err == nil) != want {
			t.Errorf("%s: got the error %v", destinations, err)
		}
	}
}

func TestProjectsRestrictRepositories(t *testing.T) {
	for patterns, want := range map[string]bool{
		"*":                            true,
		"ssh://git@git.example/team/*": true,
		"git@git.example:*":            false,
		"* !git@git.example:team/shop": false,
	} {
		p := project{SourceRepos: strings.Fields(patterns)}
		if p.permitsRepository("git@git.example:Team/shop.git") != want {
			t.Errorf("%s: want %t", patterns, want)
		}
	}
}

func TestTrackingMethods(t *testing.T) {
	const id = "shop:apps/Deployment:prod/web"
	for method, want := range map[string][2]string{"": {id, ""}, "label": {"", "shop"}, "annotation+label": {id, "shop"}} {
		object := parse[*unstructured.Unstructured](t, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, annotations: null}}")
		in := installation{config: map[string]string{"application.resourceTrackingMethod": method}}
		err := in.tracking("shop", "prod").mark(object)
		if got := [2]string{object.GetAnnotations()[trackingAnnotation], object.GetLabels()["app.kubernetes.io/instance"]}; got != want || err != nil {
			t.Errorf("method %q: got %q and %v, want %q", method, got, err, want)
		}
	}
}

func TestSettingsExcludeKinds(t *testing.T) {
	for _, test := range []struct {
		key, filters string
		want         bool
	}{
		{"resource.exclusions", `[{apiGroups: ["*.example"]}]`, true},
		{"resource.exclusions", `[{kinds: [Cart], clusters: [other]}]`, false},
		{"resource.inclusions", `[{kinds: [Cart]}]`, false},
		{"resource.inclusions", `[{kinds: [Pod]}]`, true},
	} {
		in := installation{config: map[string]string{test.key: test.filters}}
		if err := in.parseFilters(); err != nil || in.excludes(schema.GroupKind{Group: "shop.example", Kind: "Cart"}, LocalServer) != test.want {
			t.Errorf("%v fails, with the error %v", test, err)
		}
	}
}
