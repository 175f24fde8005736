package helmclient

import (
	"fmt"
	"testing"

	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/resmap"
)

func TestResourcesAreReadAsByKustomize(t *testing.T) {
	const head = "apiVersion: v1\nkind: A\nmetadata:\n  name: a\n"
	const list = "apiVersion: v1\nkind: List\nitems: [{kind: B, metadata: {name: b}}]\n"
	describe := func(objects resmap.ResMap, err error) string {
		if err != nil {
			return err.Error()
		}
		text, err := objects.AsYaml()
		return fmt.Sprint(string(text), err)
	}
	for _, text := range []string{
		"", "{}", "# none", "a", "- a", "a: [", "kind: A", head, list, head + "---\n" + list, head + "---\n" + head,
		head + "  annotations: {config.kubernetes.io/local-config: 'true'}", head + "a: &a {b: 1}\nc: *a", head + "a: {<<: {b: 1}}",
		head + "a: {'<<': 1}", head + "a: 1\na: 2", head + "a: [null]", head + "a:\n-\n", head + "null: 1", head + "'': 1\n' b ': {}\nc:\nd: {e: }", head + "a: !!null {b: 1}",
	} {
		want := describe(resmap.NewFactory(provider.NewDefaultDepProvider().GetResourceFactory()).NewResMapFromBytes([]byte(text)))
		if got := describe(readResources([]byte(text))); got != want {
			t.Errorf("%q:\n got %s\nwant %s", text, got, want)
		}
	}
}
