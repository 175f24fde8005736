package verdict

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/snapshot"
)

// connect connects to the cluster, and selects its version unless the user has chosen one.
func (c *Checker) connect(ctx context.Context) (err error) {
	if c.live = c.cluster.Live; c.live == nil {
		if _, err := os.Stat(live.Path); err == nil && !c.cluster.Connection.IsSet() {
			return fmt.Errorf("%q is both a directory and the keyword for a cluster: write ./%[1]s for the directory, or pass --context", live.Path)
		}
		if c.live, err = live.Connect(c.cluster.Connection); err != nil {
			return err
		}
	}
	if kubeversion.IsSelected() {
		return nil
	}
	binary, emulated, err := c.live.Version(ctx)
	if live.IsTimeout(err) {
		return err
	}
	if err != nil {
		c.warnings = append(c.warnings, fmt.Sprintf("%s. The answers are those of %s. Pass --kubernetes to select another version", err, kubeversion.Current()))
		return nil
	}
	warning, err := kubeversion.Follow(kubeversion.Minor(binary), kubeversion.Minor(emulated))
	if warning != "" {
		c.warnings = append(c.warnings, warning)
	}
	return err
}

// readSnapshot returns the snapshot, or nil. It selects its version unless the user has chosen one.
func (c *Checker) readSnapshot() (*snapshot.Snapshot, error) {
	if c.cluster.Snapshot == "" {
		return nil, nil
	}
	if c.live != nil {
		return nil, errors.New("a snapshot stands for the cluster, so only one of them can be read")
	}
	saved, err := snapshot.Read(c.cluster.Snapshot)
	if err != nil {
		return nil, err
	}
	warning, err := kubeversion.Follow(saved.Kubernetes, cmp.Or(saved.Emulated, saved.Kubernetes))
	if warning != "" {
		c.warnings = append(c.warnings, warning)
	}
	return saved, err
}

// addSnapshot adds the objects of a snapshot, which may be nil. Files are loaded later and override them.
func (c *Checker) addSnapshot(saved *snapshot.Snapshot) error {
	if saved == nil {
		return nil
	}
	for document, err := range manifests.All(saved.Sources) {
		if err != nil {
			return err
		}
		c.loaded(document.Place, document.Object)
		if err := c.add(document.Object); err != nil {
			return &manifests.Error{Place: document.Place, Err: err}
		}
	}
	return nil
}

// addCluster adds the cluster's objects that affect the admission of others. Files are loaded later and override them.
func (c *Checker) addCluster(ctx context.Context, policies bool) error {
	c.namespace = cmp.Or(c.cluster.Namespace, c.live.Namespace)
	if policies {
		if err := c.live.Each(ctx, live.Policies, c.addLive); err != nil {
			return err
		}
		// No verdict is reliable if policies are missing.
		if problems := c.live.Problems(); len(problems) > 0 && !c.cluster.PoliciesOnly {
			return fmt.Errorf("cluster %s: %s", c.live.Name, strings.Join(problems, "; "))
		}
	}
	wanted := slices.Concat(live.Definitions, live.Namespaces)
	if !c.cluster.PoliciesOnly {
		wanted = slices.Concat(wanted, live.Roles, live.References)
		if policies {
			wanted = append(wanted, live.Webhooks...)
		}
	}
	return c.live.Each(ctx, wanted, c.addLive)
}

func (c *Checker) addLive(object *unstructured.Unstructured) error {
	c.params.Observe(object)
	c.loaded(manifests.Place{File: live.Path}, object)
	return c.server.Add(object)
}

// addParams adds the cluster's params unless files define them. The policies must already be loaded. After that nothing
// else affects admission, so the cluster is complete.
func (c *Checker) addParams(ctx context.Context) error {
	authorizes := func(p *policyset.Policy) bool { return p.Mentions(authorizer) }
	if c.cluster.PoliciesOnly && slices.ContainsFunc(c.server.Policies().Policies, authorizes) {
		if err := c.live.Each(ctx, live.Roles, c.addLive); err != nil {
			return err
		}
	}
	err := c.live.EachParam(ctx, &c.params, c.addUnlessKnown)
	if len(c.live.Problems()) == 0 {
		c.server.Complete = true
	}
	return err
}

var authorizer = regexp.MustCompile(`authorizer`)

// addUnlessKnown adds an object of the cluster unless files have it.
func (c *Checker) addUnlessKnown(object *unstructured.Unstructured) error {
	mapping, err := c.locate(object)
	if meta.IsNoMatchError(err) {
		return errors.New(c.unknownKind(object))
	}
	if err != nil || c.server.Has(mapping.Resource.GroupResource(), keyOf(mapping, object).name) {
		return err
	}
	c.loaded(manifests.Place{File: live.Path}, object)
	return c.server.Add(object)
}

// addServices loads the cluster's Services before the first Service is checked, because it may request another's
// cluster IP or node port.
func (c *Checker) addServices(ctx context.Context, checked *unstructured.Unstructured) error {
	if c.live == nil || c.hasServices || checked.GroupVersionKind().GroupKind() != (schema.GroupKind{Kind: "Service"}) {
		return nil
	}
	c.hasServices = true
	return c.live.Each(ctx, live.Services, c.addUnlessKnown)
}
