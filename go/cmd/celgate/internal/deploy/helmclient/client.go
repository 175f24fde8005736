package helmclient

import (
	"errors"
	"slices"
	"time"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/kube"
	release "helm.sh/helm/v4/pkg/release/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/cli-runtime/pkg/resource"
)

// client is what Helm's actions send objects with. It gives them to Helm's own client one at a time, reports each error,
// and returns none. So one denied object does not hide the others.
type client struct {
	// Interface is helm, without its own ways to wait.
	kube.Interface
	helm   *kube.Client
	mapper *mapper

	release   *Release
	chart     *chart.Chart
	isUpgrade bool
	// current is nil until Helm records the release. Only then does it run hooks and send the manifest.
	current *release.Release
	phase   Phase
	// manifest has the objects of the templates, and previous those of the release that is upgraded.
	manifest, previous kube.ResourceList
	// isBuilt and isSent tell how far the manifest has come. isPartial is true if it lacks a document that is unreadable.
	isBuilt, isSent, isPartial bool
	unknownKinds               []schema.GroupVersionKind
	// definitions counts the files of crds/ so far, and objects the announced objects.
	definitions, objects int
}

func newClient(r *Release, loaded *chart.Chart) *client {
	connected := newConnection(Lookup)
	helm := kube.New(connected)
	helm.Factory = factory{helm.Factory}
	helm.Namespace = r.Namespace
	return &client{Interface: helm, helm: helm, mapper: connected.mapper, release: r, chart: loaded}
}

func (c *client) action() string {
	if c.isUpgrade {
		return PhaseUpgrade
	}
	return PhaseInstall
}

func (c *client) report(info *resource.Info, outcome Outcome, err error) {
	object := info.Client.(*objectClient)
	outcome.Subject = object.number
	outcome.Phase = object.phase
	if err != nil {
		outcome.Error = err.Error()
	}
	Done.Send(outcome)
}

// Create implements kube.Interface.
func (c *client) Create(objects kube.ResourceList, options ...kube.ClientCreateOption) (*kube.Result, error) {
	if len(objects) == 0 {
		return c.helm.Create(objects, options...)
	}
	for _, info := range objects.Filter(isReal) {
		_, err := c.helm.Create(kube.ResourceList{info}, options...)
		if c.current == nil && apierrors.IsAlreadyExists(err) { // Helm accepts this for crds/ and its namespace
			err = nil
		}
		c.report(info, Outcome{}, err)
	}
	return &kube.Result{Created: objects}, nil
}

// Update implements kube.Interface.
func (c *client) Update(originals, targets kube.ResourceList, options ...kube.ClientUpdateOption) (*kube.Result, error) {
	for _, info := range targets {
		target := kube.ResourceList{info}
		_, err := c.helm.Update(originals.Intersect(target), target, options...)
		c.report(info, Outcome{}, err)
	}
	if c.isPartial && c.isUpgrade { // what seems to have left the chart may be in a refused document
		Warn.Send("the deletions of the upgrade are not checked, as a template cannot be read")
		return &kube.Result{}, nil
	}
	for _, info := range originals.Difference(c.manifest) {
		isSame := func(kind schema.GroupVersionKind) bool {
			return kind.GroupKind() == info.Mapping.GroupVersionKind.GroupKind()
		}
		if slices.ContainsFunc(c.unknownKinds, isSame) { // it may have moved to an unknown version
			continue
		}
		_, err := c.helm.Update(kube.ResourceList{info}, nil, options...)
		c.report(info, Outcome{IsRemoval: true}, err)
	}
	return &kube.Result{}, nil
}

// Delete implements kube.Interface.
func (c *client) Delete(objects kube.ResourceList, policy metav1.DeletionPropagation) (*kube.Result, []error) {
	for _, info := range objects.Filter(isReal) {
		_, errs := c.helm.Delete(kube.ResourceList{info}, policy)
		c.report(info, Outcome{IsRemoval: true}, errors.Join(errs...))
	}
	return &kube.Result{Deleted: objects}, nil
}

// GetPodList implements kube.Interface. Helm asks only for the logs of hooks.
func (*client) GetPodList(string, metav1.ListOptions) (*corev1.PodList, error) {
	return &corev1.PodList{}, nil
}

// GetWaiter implements kube.Interface.
func (c *client) GetWaiter(kube.WaitStrategy) (kube.Waiter, error) { return c, nil }

// Wait implements kube.Waiter. Helm calls it after crds/, and after the manifest.
func (c *client) Wait(kube.ResourceList, time.Duration) error {
	c.isSent = c.current != nil
	Wait.Send(Phase{Name: c.action()})
	return nil
}

// WaitWithJobs implements kube.Waiter.
func (c *client) WaitWithJobs(objects kube.ResourceList, timeout time.Duration) error {
	return c.Wait(objects, timeout)
}

// WatchUntilReady implements kube.Waiter. Helm calls it after each hook.
func (c *client) WatchUntilReady(kube.ResourceList, time.Duration) error {
	Wait.Send(c.phase)
	return nil
}

// WaitForDelete implements kube.Waiter.
func (*client) WaitForDelete(kube.ResourceList, time.Duration) error { return nil }
