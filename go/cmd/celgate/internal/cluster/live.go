package cluster

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

// addLiveObjects adds a real cluster's objects that affect the admission of others. Files are loaded later and override them.
func (c *Cluster) addLiveObjects(ctx context.Context) error {
	if c.live == nil {
		return nil
	}
	if c.description.LivePolicies {
		if err := c.live.Each(ctx, live.Policies, c.addLive); err != nil {
			return err
		}
		// No response is reliable if policies are missing.
		if problems := c.live.Problems(); len(problems) > 0 && !c.description.PoliciesOnly {
			return fmt.Errorf("cluster %s: %s", c.live.Name, strings.Join(problems, "; "))
		}
	}
	wanted := slices.Concat(live.Definitions, live.Namespaces)
	if !c.description.PoliciesOnly {
		wanted = slices.Concat(wanted, live.Roles, live.References)
		if c.description.LivePolicies {
			wanted = append(wanted, live.Webhooks...)
		}
	}
	return c.live.Each(ctx, wanted, c.addLive)
}

func (c *Cluster) addLive(object *unstructured.Unstructured) error {
	c.params.Observe(object)
	c.loaded(&manifests.Document{Place: manifests.Place{File: live.Path}, Object: object})
	return c.server.Add(object)
}

// addLiveParams adds the cluster's params unless files define them. The policies must already be loaded. After that nothing
// else affects admission, so the cluster is complete.
func (c *Cluster) addLiveParams(ctx context.Context) error {
	if c.live == nil {
		return nil
	}
	authorizes := func(p *policyset.Policy) bool { return p.Mentions(authorizer) }
	if c.description.PoliciesOnly && slices.ContainsFunc(c.server.Policies().Policies, authorizes) {
		if err := c.live.Each(ctx, live.Roles, c.addLive); err != nil {
			return err
		}
	}
	err := c.live.EachParam(ctx, &c.params, c.addUnlessKnown)
	c.server.Complete = c.description.Complete || len(c.live.Problems()) == 0
	return err
}

var authorizer = regexp.MustCompile(`authorizer`)

// addUnlessKnown adds an object of the cluster unless files have it.
func (c *Cluster) addUnlessKnown(object *unstructured.Unstructured) error {
	mapping, err := c.locate(object)
	if meta.IsNoMatchError(err) {
		return errors.New(c.unknownKind(object))
	}
	if err != nil || c.server.Has(mapping.Resource.GroupResource(), keyOf(mapping, object).name) {
		return err
	}
	c.loaded(&manifests.Document{Place: manifests.Place{File: live.Path}, Object: object})
	return c.server.Add(object)
}

// addServices loads the cluster's Services before the first Service is checked, because it may request another's
// cluster IP or node port.
func (c *Cluster) addServices(ctx context.Context, checked *unstructured.Unstructured) error {
	if c.live == nil || c.hasServices || checked.GroupVersionKind().GroupKind() != (schema.GroupKind{Kind: "Service"}) {
		return nil
	}
	c.hasServices = true
	return c.live.Each(ctx, live.Services, c.addUnlessKnown)
}
