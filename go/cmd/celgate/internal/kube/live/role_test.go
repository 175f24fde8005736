package live

import (
	"os"
	"regexp"
	"slices"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"
)

func TestDocumentedRoleListsExactlyWhatIsRead(t *testing.T) {
	page, err := os.ReadFile("../../../../../../docs/server/clusters.md")
	if err != nil {
		t.Fatal(err)
	}
	var role rbacv1.ClusterRole
	if err := yaml.UnmarshalStrict(regexp.MustCompile("apiVersion: rbac.*\n([^`].*\n)*").Find(page), &role); err != nil {
		t.Fatal(err)
	}
	var documented []schema.GroupResource
	for _, rule := range role.Rules {
		if !slices.Equal(rule.Verbs, []string{"list"}) {
			t.Errorf("%v have the verbs %v, want only list", rule.Resources, rule.Verbs)
		}
		for _, group := range rule.APIGroups {
			documented = append(documented, resources(group, rule.Resources...)...)
		}
	}
	granted := sets.New(documented...)
	read := sets.New(slices.Concat(Definitions, Policies, Webhooks, Namespaces, Roles, References, Services)...)
	for resource := range read.Difference(granted) {
		t.Errorf("the ClusterRole in docs/server/clusters.md lacks %s", resource)
	}
	for resource := range granted.Difference(read) {
		t.Errorf("the ClusterRole in docs/server/clusters.md does not need %s", resource)
	}
}
