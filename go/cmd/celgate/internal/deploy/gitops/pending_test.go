package gitops

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

func TestABaseLacksOnlyWhatItCannotUse(t *testing.T) {
	parse := func(text string) Object {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &object.Object); err != nil {
			t.Fatal(err)
		}
		return NewObject(&manifests.Document{Object: object})
	}
	const (
		account   = "{kind: ServiceAccount, metadata: {name: web, namespace: shop}}"
		role      = "{kind: Role, metadata: {name: web, namespace: shop}}"
		namespace = "{kind: Namespace, metadata: {name: shop}}"
	)
	for _, c := range []struct {
		name, prerequisite string
		// The base has an object, or a release with a namespace and a spec.
		object, release, spec string
		want                  bool
	}{
		{name: "a label", prerequisite: account, object: "{kind: Pod, metadata: {labels: {app: web}}}", want: true},
		{name: "an account", prerequisite: account, object: "{kind: Pod, spec: {serviceAccountName: web}}"},
		{name: "its older field", prerequisite: account, object: "{kind: Pod, spec: {serviceAccount: web}}"},
		{name: "a bound role", prerequisite: role, object: "{kind: RoleBinding, roleRef: {name: web, kind: Role}}"},
		{name: "a cluster role", prerequisite: role, object: "{roleRef: {name: web, kind: ClusterRole}}", want: true},
		{name: "an object in the namespace", prerequisite: namespace, object: "{metadata: {namespace: shop}}"},
		{name: "a release in the namespace", prerequisite: namespace, release: "shop"},
		{name: "a release beside the account", prerequisite: account, release: "shop"},
		{name: "values with the namespace", prerequisite: namespace, release: "tools", spec: `{"target":"shop"}`},
		{name: "an unrelated release", prerequisite: account, release: "tools", want: true},
	} {
		base := rolloutOf("app")
		u := base.units[0]
		if c.release == "" {
			u.Objects = []Object{parse(c.object)}
		} else {
			u.controller.IsLate = true
			u.Namespace = c.release
			u.JSON = c.spec
		}
		if got := base.lacks(new(parse(c.prerequisite))); got != c.want {
			t.Errorf("%s: lacks is %v, want %v", c.name, got, c.want)
		}
	}
}
