package appset

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
)

// remover deletes the Applications of an ApplicationSet.
type remover struct {
	key gitops.Key
	// namespace is that of Argo CD.
	namespace    string
	policy       string
	hasFinalizer bool
}

// newRemover mirrors DefaultPolicy.
func newRemover(set *unstructured.Unstructured, in installation) *remover {
	policy := cmp.Or(in.Policy, "sync")
	if own, _, _ := unstructured.NestedString(set.Object, "spec", "syncPolicy", "applicationsSync"); in.AllowsOwnPolicy {
		policy = cmp.Or(own, policy)
	}
	return &remover{key: gitops.KeyOf(set), namespace: in.Namespace, policy: policy, hasFinalizer: len(set.GetFinalizers()) > 0}
}

// Prune implements gitops.Remover.
func (r *remover) Prune(gitops.Leftover) gitops.Fate {
	if r.policy != "sync" && r.policy != "create-delete" {
		return gitops.Kept("%s has the policy %s", r.key, r.policy)
	}
	return gitops.Deleted("%s no longer generates it", r.key)
}

// Finalize implements gitops.Remover. Only a finalizer lets removeOwnerReferencesOnDeleteAppSet run before the garbage collector.
func (r *remover) Finalize(app gitops.Leftover) gitops.Fate {
	if fate := r.Prune(app); !fate.IsDeleted && r.hasFinalizer {
		return fate
	}
	return gitops.Deleted("%s is deleted", r.key)
}

// AsUser implements gitops.Remover.
func (r *remover) AsUser(request cluster.Request) cluster.Request {
	return gitops.AsController(request, r.namespace, controllerName)
}
