package flux

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
)

// The cases follow ResourceManager.ApplyAllStaged. ApplyAll tries all objects of a stage before it applies any.
func TestPrerequisitesThatComeTooLate(t *testing.T) {
	const (
		account    = "ServiceAccount"
		role       = "Role.rbac.authorization.k8s.io"
		binding    = "RoleBinding.rbac.authorization.k8s.io"
		definition = "CustomResourceDefinition.apiextensions.k8s.io"
	)
	keyOf := func(kind string) gitops.Key { return gitops.Key{GroupKind: schema.ParseGroupKind(kind), Name: "a"} }
	for name, c := range map[string]struct {
		object, prerequisite, via, customStage string
		isLate                                 bool
	}{
		"a Pod is tried before its ServiceAccount exists": {"Pod", account, account, "", true},
		"a Deployment waits for its ServiceAccount":       {"Deployment.apps", account, account, "", false},
		"a RoleBinding is tried before its Role exists":   {binding, role, role, "", true},
		"a custom stage applies a ServiceAccount first":   {"Pod", account, account, "ServiceAccount", false},
		"a custom stage applies a Role first": {
			binding, role, role, "rbac.authorization.k8s.io/Role", false},
		"a kind of the custom stage needs its group":        {binding, role, role, "Role", true},
		"the objects of the custom stage are tried at once": {"Pod", account, account, "ServiceAccount,Pod", true},
		"the custom stage comes before the other objects":   {"Pod", account, account, "Pod", true},
		"a custom resource is tried before a HelmRelease brings its CRD": {
			"Issuer.cert-manager.io", definition, "HelmRelease.helm.toolkit.fluxcd.io", "", true},
	} {
		t.Run(name, func(t *testing.T) {
			a := &applier{flags: flagsFrom("", "--custom-apply-stage-kinds="+c.customStage)}
			object := &preparedObject{Object: gitops.Object{Key: keyOf(c.object)}}
			got := a.pendingFor(object, []cluster.Pending{{ObjectID: keyOf(c.prerequisite), Via: keyOf(c.via)}})
			if (len(got) == 1 && got[0].Advice != "") != c.isLate {
				t.Errorf("got %+v", got)
			}
		})
	}
}
