package apiserver

import (
	"context"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/registry/generic"
	genericapiserver "k8s.io/apiserver/pkg/server"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrole"
	clusterrolestorage "k8s.io/kubernetes/pkg/registry/rbac/clusterrole/policybased"
	clusterbindingstorage "k8s.io/kubernetes/pkg/registry/rbac/clusterrolebinding/policybased"
	rbacrest "k8s.io/kubernetes/pkg/registry/rbac/rest"
	"k8s.io/kubernetes/pkg/registry/rbac/role"
	rolestorage "k8s.io/kubernetes/pkg/registry/rbac/role/policybased"
	"k8s.io/kubernetes/pkg/registry/rbac/rolebinding"
	bindingstorage "k8s.io/kubernetes/pkg/registry/rbac/rolebinding/policybased"
	"k8s.io/kubernetes/pkg/registry/rbac/validation"
)

// rbacProvider builds upstream's REST storage of RBAC, which keeps users from granting permissions that they lack. For that
// check, it gets the default and aggregated roles that the authorizer has.
type rbacProvider struct{ server *Server }

// GroupName implements provider.
func (rbacProvider) GroupName() string { return rbacv1.GroupName }

// NewRESTStorage implements provider.
func (p rbacProvider) NewRESTStorage(enabled serverstorage.APIResourceConfigSource, options generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error) {
	s := p.server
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
