package live

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Resource is a resource in one of its versions.
type Resource struct {
	schema.GroupVersionResource
	Kind       schema.GroupVersionKind
	Namespaced bool
	// Writable is true if the resource supports create or update, which policies can match.
	Writable bool
	// names are the aliases that kubectl accepts: the singular and the short names.
	names []string
}

// Resources are those that the cluster can list.
type Resources struct {
	// All has the server's preferred versions first.
	All []Resource
	// Equivalent maps resources that serve the same objects.
	Equivalent runtime.EquivalentResourceRegistry
	// Failed has the errors of the API groups whose discovery has failed.
	Failed map[string]error
}

// identity identifies the objects behind a resource. Only events are served by two groups.
func identity(resource schema.GroupResource) string {
	if resource.Resource == "events" && resource.Group == "events.k8s.io" {
		return "events"
	}
	return resource.String()
}

// Resources runs discovery and caches the result.
func (c *Cluster) Resources(context.Context) (*Resources, error) {
	if c.resources != nil {
		return c.resources, nil
	}
	groups, discovered, err := discovery.NewDiscoveryClient(c.client).ServerGroupsAndResources()
	switch {
	case apierrors.IsUnauthorized(err), apierrors.IsForbidden(err):
		return nil, fmt.Errorf("cluster %s does not accept your credentials, or they may not read /api and /apis", c.Name)
	case err != nil && !discovery.IsGroupDiscoveryFailedError(err):
		return nil, fmt.Errorf("cluster %s: %w", c.Name, withTimeoutHint(err))
	}
	preferred := map[string]string{}
	for _, group := range groups {
		preferred[group.Name] = group.PreferredVersion.Version
	}
	c.resources = newResources(discovered, preferred)
	failed, _ := discovery.GroupDiscoveryFailedErrorGroups(err)
	for version, cause := range failed {
		c.resources.Failed[version.Group] = fmt.Errorf("discovery of %s failed, so its objects cannot be read: %w", version, withTimeoutHint(cause))
	}
	return c.resources, nil
}

func newResources(discovered []*metav1.APIResourceList, preferred map[string]string) *Resources {
	r := &Resources{Equivalent: runtime.NewEquivalentResourceRegistryWithIdentity(identity), Failed: map[string]error{}}
	var others []Resource
	for _, list := range discovered {
		version, err := schema.ParseGroupVersion(list.GroupVersion)
		if err != nil {
			continue
		}
		for _, found := range list.APIResources {
			if strings.Contains(found.Name, "/") || !slices.Contains(found.Verbs, "list") {
				continue
			}
			resource := Resource{
				GroupVersionResource: version.WithResource(found.Name), Kind: version.WithKind(found.Kind), Namespaced: found.Namespaced,
				Writable: slices.Contains(found.Verbs, "update") || slices.Contains(found.Verbs, "create"),
				names:    append(found.ShortNames, found.SingularName, strings.ToLower(found.Kind)),
			}
			r.Equivalent.RegisterKindFor(resource.GroupVersionResource, "", resource.Kind)
			if preferred[version.Group] == version.Version {
				r.All = append(r.All, resource)
			} else {
				others = append(others, resource)
			}
		}
	}
	// A group may have resources that its preferred version does not have.
	r.All = append(r.All, others...)
	return r
}

// Find returns a resource in its preferred version, or nil.
func (r *Resources) Find(resource schema.GroupResource) *Resource {
	return r.first(func(other Resource) bool { return other.GroupResource() == resource })
}

// OfKind returns the resource of a kind, or nil.
func (r *Resources) OfKind(kind schema.GroupVersionKind) *Resource {
	return r.first(func(other Resource) bool { return other.Kind == kind })
}

func (r *Resources) first(matches func(Resource) bool) *Resource {
	if at := slices.IndexFunc(r.All, matches); at >= 0 {
		return &r.All[at]
	}
	return nil
}

// Named resolves a user-supplied resource name, such as pods, deployments.apps or deploy.
func (r *Resources) Named(word string) (found []schema.GroupResource) {
	name, group, qualified := strings.Cut(strings.ToLower(word), ".")
	for _, resource := range r.All {
		hasName := resource.Resource == name || slices.Contains(resource.names, name)
		if hasName && (!qualified || resource.Group == group) {
			found = lists.AppendNew(found, resource.GroupResource())
		}
	}
	return found
}
