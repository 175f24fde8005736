// Package controllers runs some of kube-controller-manager's controllers inside the server. They are those whose
// absence kubectl users would notice, except the ones that need nodes. The code is upstream's, started as in
// k8s.io/kubernetes/cmd/kube-controller-manager/app.
package controllers

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/client-go/rest"
	"k8s.io/controller-manager/pkg/informerfactory"
)

// resyncPeriod is kube-controller-manager's --min-resync-period.
const resyncPeriod = 12 * time.Hour

// constructors lists the controllers by their service accounts. Each comment says what is wrong without the controller.
var constructors = []struct {
	account string
	new     func(context.Context, *environment) (run, error)
}{
	// A deleted namespace stays in the phase Terminating.
	{"namespace-controller", newNamespaceController},
	// A new namespace has no service account, so the plugin ServiceAccount denies pods.
	{"service-account-controller", newServiceAccountController},
	// A new namespace has no ConfigMap kube-root-ca.crt, which every pod mounts.
	{"root-ca-cert-publisher", newRootCAPublisher},
	// Dependents of a deleted object stay, and `kubectl delete --cascade=foreground` does not return.
	{"generic-garbage-collector", newGarbageCollector},
	// A new quota has no status, so the plugin ResourceQuota denies everything that the quota limits.
	{"resourcequota-controller", newResourceQuotaController},
	// The cluster roles admin, edit and view have no rules.
	{"clusterrole-aggregation-controller", newClusterRoleAggregation},
	// Deployments create no pods, so users cannot see that a policy denies them.
	{"deployment-controller", newDeploymentController},
	{"replicaset-controller", newReplicaSetController},
	// Claims, volumes and volume attributes classes cannot be deleted. The plugin StorageObjectInUseProtection adds
	// finalizers that only these controllers remove.
	{"pvc-protection-controller", newClaimProtection},
	{"pv-protection-controller", newVolumeProtection},
	{"volumeattributesclass-protection-controller", newVolumeAttributesClassProtection},
}

// run is a controller's main function, which returns when the context ends.
type run func(context.Context)

// environment has what controllers are made from.
type environment struct {
	// config and client are the controller's own.
	config *rest.Config
	client kubernetes.Interface

	informers informers.SharedInformerFactory
	// resources has informers of all kinds. For kinds that client-go does not know, they have only metadata.
	resources        informerfactory.InformerFactory
	informersStarted chan struct{}
	rootCA           []byte
}

// Run runs all controllers until ctx ends and they have stopped. The user of config must be allowed to do everything,
// as the server's own client is. rootCA is the CA with which pods verify the server.
func Run(ctx context.Context, config *rest.Config, rootCA []byte) error {
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	metadataClient, err := metadata.NewForConfig(config)
	if err != nil {
		return err
	}
	typed := informers.NewSharedInformerFactoryWithOptions(client, resyncPeriod, informers.WithTransform(withoutManagedFields))
	untyped := metadatainformer.NewSharedInformerFactoryWithOptions(metadataClient, resyncPeriod, metadatainformer.WithTransform(withoutManagedFields))
	shared := environment{
		informers: typed, resources: informerfactory.NewInformerFactory(typed, untyped), informersStarted: make(chan struct{}), rootCA: rootCA,
	}
	var runs []run
	for _, c := range constructors {
		own := shared
		own.config = ConfigFor(config, c.account)
		if own.client, err = kubernetes.NewForConfig(own.config); err != nil {
			return fmt.Errorf("%s: %w", c.account, err)
		}
		runController, err := c.new(ctx, &own)
		if err != nil {
			return fmt.Errorf("%s: %w", c.account, err)
		}
		runs = append(runs, runController)
	}
	shared.resources.Start(ctx.Done())
	close(shared.informersStarted)
	concurrently(runs...)(ctx)
	typed.Shutdown()
	untyped.Shutdown()
	return nil
}

// ConfigFor returns config for one of kube-controller-manager's service accounts. RBAC has roles for them, and
// policies and the audit log see the same user as in a cluster. The account itself need not exist.
func ConfigFor(config *rest.Config, account string) *rest.Config {
	config = rest.AddUserAgent(rest.CopyConfig(config), account)
	config.Impersonate = rest.ImpersonationConfig{UserName: serviceaccount.MakeUsername(metav1.NamespaceSystem, account)}
	return config
}

// concurrently returns a function that runs others in parallel and waits for all.
func concurrently(runs ...run) run {
	return func(ctx context.Context) {
		var running sync.WaitGroup
		for _, run := range runs {
			running.Go(func() { run(ctx) })
		}
		running.Wait()
	}
}

// withoutManagedFields removes managedFields to save memory, as no controller reads them.
func withoutManagedFields(object any) (any, error) {
	if accessor, err := meta.Accessor(object); err == nil {
		accessor.SetManagedFields(nil)
	}
	return object, nil
}
