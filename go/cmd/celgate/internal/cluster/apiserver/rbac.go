package apiserver

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/authorization/union"
	"k8s.io/apiserver/pkg/registry/generic"
	genericapiserver "k8s.io/apiserver/pkg/server"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	rbaclisters "k8s.io/client-go/listers/rbac/v1"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrole"
	clusterrolestorage "k8s.io/kubernetes/pkg/registry/rbac/clusterrole/policybased"
	clusterbindingstorage "k8s.io/kubernetes/pkg/registry/rbac/clusterrolebinding/policybased"
	rbacrest "k8s.io/kubernetes/pkg/registry/rbac/rest"
	"k8s.io/kubernetes/pkg/registry/rbac/role"
	rolestorage "k8s.io/kubernetes/pkg/registry/rbac/role/policybased"
	"k8s.io/kubernetes/pkg/registry/rbac/rolebinding"
	bindingstorage "k8s.io/kubernetes/pkg/registry/rbac/rolebinding/policybased"
	"k8s.io/kubernetes/pkg/registry/rbac/validation"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac/bootstrappolicy"
)

// newAuthorizer returns an authorizer that uses the server's RBAC objects and the bootstrap roles.
func (s *Server) newAuthorizer() (authorizer.Authorizer, error) {
	lists := s.informers.Rbac().V1()
	roles := clusterRoles{lists.ClusterRoles().Lister()}
	bindings := lists.RoleBindings().Lister()
	clusterBindings := clusterRoleBindings{lists.ClusterRoleBindings().Lister()}
	upstream := rbac.New(&rbac.RoleGetter{Lister: lists.Roles().Lister()}, &rbac.RoleBindingLister{Lister: bindings}, roles, clusterBindings)
	s.rules = upstream
	known := authorizer.AuthorizerFunc(func(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		if slices.Contains(a.GetUser().GetGroups(), user.SystemPrivilegedGroup) || s.session.Load().isAdministrator(a.GetUser().GetName()) {
			return authorizer.DecisionAllow, "", nil
		}
		decision, reason, err := upstream.Authorize(ctx, a)
		if decision != authorizer.DecisionAllow && !s.Complete {
			if err != nil {
				s.current.Load().recordUnknown(fmt.Sprintf("a role: %s", err))
			} else if !hasBindings(bindings, clusterBindings) {
				s.current.Load().recordUnknown(fmt.Sprintf("the permissions of %q: no RoleBinding or ClusterRoleBinding is known", a.GetUser().GetName()))
			}
		}
		return decision, reason, err
	})
	return union.New(union.NamedAuthorizer{AuthorizerName: "rbac", Authorizer: known})
}

func hasBindings(bindings rbaclisters.RoleBindingLister, clusterBindings rbaclisters.ClusterRoleBindingLister) bool {
	some, _ := bindings.List(labels.Everything())
	others, _ := clusterBindings.List(labels.Everything())
	return len(some)+len(others) > 0
}

var bootstrapRoles = sync.OnceValue(func() map[string]*rbacv1.ClusterRole {
	roles := map[string]*rbacv1.ClusterRole{}
	for _, role := range slices.Concat(bootstrappolicy.ClusterRoles(), bootstrappolicy.ControllerRoles()) {
		roles[role.Name] = &role
	}
	return roles
})

// clusterRoles falls back to the bootstrap ClusterRoles for names that the lister does not have.
type clusterRoles struct{ rbaclisters.ClusterRoleLister }

// GetClusterRole implements validation.ClusterRoleGetter.
func (r clusterRoles) GetClusterRole(_ context.Context, name string) (*rbacv1.ClusterRole, error) {
	role, err := r.Get(name)
	if apierrors.IsNotFound(err) && bootstrapRoles()[name] != nil {
		role = bootstrapRoles()[name]
		err = nil
	}
	if err != nil || role.AggregationRule == nil || len(role.Rules) > 0 {
		return role, err
	}
	known, _ := r.List(labels.Everything()) // each has metadata
	all := maps.Clone(bootstrapRoles())
	for _, role := range known {
		all[role.Name] = role
	}
	role = role.DeepCopy()
	role.Rules, err = aggregated(role, all, map[string]bool{})
	return role, err
}

// aggregated returns the rules that the ClusterRole aggregation controller would write into a role. The selected roles
// may be aggregated themselves; seen holds those already included.
func aggregated(role *rbacv1.ClusterRole, all map[string]*rbacv1.ClusterRole, seen map[string]bool) ([]rbacv1.PolicyRule, error) {
	if seen[role.Name] {
		return nil, nil
	}
	seen[role.Name] = true
	if role.AggregationRule == nil || len(role.Rules) > 0 {
		return role.Rules, nil
	}
	var rules []rbacv1.PolicyRule
	for _, selector := range role.AggregationRule.ClusterRoleSelectors {
		matches, err := metav1.LabelSelectorAsSelector(&selector)
		if err != nil {
			return nil, err
		}
		for _, part := range all {
			if !matches.Matches(labels.Set(part.Labels)) {
				continue
			}
			more, err := aggregated(part, all, seen)
			if err != nil {
				return nil, err
			}
			rules = append(rules, more...)
		}
	}
	return rules, nil
}

// clusterRoleBindings adds the bootstrap ClusterRoleBindings.
type clusterRoleBindings struct {
	rbaclisters.ClusterRoleBindingLister
}

var bootstrapBindings = sync.OnceValue(func() []rbacv1.ClusterRoleBinding {
	return slices.Concat(bootstrappolicy.ClusterRoleBindings(), bootstrappolicy.ControllerRoleBindings())
})

// ListClusterRoleBindings implements validation.ClusterRoleBindingLister.
func (b clusterRoleBindings) ListClusterRoleBindings(context.Context) ([]*rbacv1.ClusterRoleBinding, error) {
	bindings, err := b.List(labels.Everything())
	for i, binding := range bootstrapBindings() {
		if _, err := b.Get(binding.Name); err != nil {
			bindings = append(bindings, &bootstrapBindings()[i])
		}
	}
	return bindings, err
}

// newRBACStorage builds upstream's REST storage of RBAC, which keeps users from granting permissions that they lack.
// For that check, it gets the default and aggregated roles that the authorizer has.
func (s *Server) newRBACStorage(enabled serverstorage.APIResourceConfigSource, options generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error) {
	info, err := rbacrest.RESTStorageProvider{Authorizer: s.authorizer}.NewRESTStorage(enabled, options)
	if err != nil {
		return info, err
	}
	storage := info.VersionedResourcesStorageMap[rbacv1.SchemeGroupVersion.Version]
	roles := storage["roles"].(*rolestorage.Storage).StandardStorage
	bindings := storage["rolebindings"].(*bindingstorage.Storage).StandardStorage
	clusterRoles := storage["clusterroles"].(*clusterrolestorage.Storage).StandardStorage
	clusterBindings := storage["clusterrolebindings"].(*clusterbindingstorage.Storage).StandardStorage
	resolver := validation.NewDefaultRuleResolver(
		role.AuthorizerAdapter{Registry: role.NewRegistry(roles)},
		rolebinding.AuthorizerAdapter{Registry: rolebinding.NewRegistry(bindings)},
		grantedRoles{s, clusterrole.AuthorizerAdapter{Registry: clusterrole.NewRegistry(clusterRoles)}},
		clusterRoleBindings{s.informers.Rbac().V1().ClusterRoleBindings().Lister()},
	)
	storage["roles"] = rolestorage.NewStorage(roles, s.authorizer, resolver)
	storage["rolebindings"] = bindingstorage.NewStorage(bindings, s.authorizer, resolver)
	storage["clusterroles"] = clusterrolestorage.NewStorage(clusterRoles, s.authorizer, resolver)
	storage["clusterrolebindings"] = clusterbindingstorage.NewStorage(clusterBindings, s.authorizer, resolver)
	return info, nil
}

// grantedRoles leaves a missing role to the storage, whose error the user sees.
type grantedRoles struct {
	server *Server
	stored validation.ClusterRoleGetter
}

// GetClusterRole implements validation.ClusterRoleGetter.
func (g grantedRoles) GetClusterRole(ctx context.Context, name string) (*rbacv1.ClusterRole, error) {
	found, err := clusterRoles{g.server.informers.Rbac().V1().ClusterRoles().Lister()}.GetClusterRole(ctx, name)
	if !apierrors.IsNotFound(err) {
		return found, err
	}
	if !g.server.Complete {
		g.server.current.Load().recordUnknown("ClusterRole " + name)
	}
	return g.stored.GetClusterRole(ctx, name)
}
