package controllers

import (
	"context"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/quota/v1/generic"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/restmapper"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller"
	"k8s.io/kubernetes/pkg/controller/certificates/rootcacertpublisher"
	"k8s.io/kubernetes/pkg/controller/clusterroleaggregation"
	"k8s.io/kubernetes/pkg/controller/deployment"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
	"k8s.io/kubernetes/pkg/controller/namespace"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/resourcequota"
	"k8s.io/kubernetes/pkg/controller/serviceaccount"
	"k8s.io/kubernetes/pkg/controller/volume/pvcprotection"
	"k8s.io/kubernetes/pkg/controller/volume/pvprotection"
	"k8s.io/kubernetes/pkg/controller/volume/vacprotection"
	quotainstall "k8s.io/kubernetes/pkg/quota/v1/install"
)

const (
	// syncPeriod is how often controllers look for new kinds, as in kube-controller-manager.
	syncPeriod = 30 * time.Second
	// fullSyncPeriod is the default of --namespace-sync-period and --resource-quota-sync-period.
	fullSyncPeriod = 5 * time.Minute
	// workers is the number of workers in each controller. A cluster has 5 to 20, which a local server does not need.
	workers = 2
)

func newNamespaceController(ctx context.Context, env *environment) (run, error) {
	metadataClient, err := metadata.NewForConfig(env.config)
	if err != nil {
		return nil, err
	}
	c := namespace.NewNamespaceController(ctx, env.client, metadataClient, env.client.Discovery().ServerPreferredNamespacedResources,
		env.informers.Core().V1().Namespaces(), fullSyncPeriod, v1.FinalizerKubernetes)
	return func(ctx context.Context) { c.Run(ctx, workers) }, nil
}

func newServiceAccountController(ctx context.Context, env *environment) (run, error) {
	c, err := serviceaccount.NewServiceAccountsController(klog.FromContext(ctx), env.informers.Core().V1().ServiceAccounts(),
		env.informers.Core().V1().Namespaces(), env.client, serviceaccount.DefaultServiceAccountsControllerOptions())
	return func(ctx context.Context) { c.Run(ctx, workers) }, err
}

func newRootCAPublisher(_ context.Context, env *environment) (run, error) {
	c, err := rootcacertpublisher.NewPublisher(env.informers.Core().V1().ConfigMaps(), env.informers.Core().V1().Namespaces(), env.client, env.rootCA)
	return func(ctx context.Context) { c.Run(ctx, workers) }, err
}

func newGarbageCollector(ctx context.Context, env *environment) (run, error) {
	metadataClient, err := metadata.NewForConfig(env.config)
	if err != nil {
		return nil, err
	}
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(env.client.Discovery()))
	c, err := garbagecollector.NewGarbageCollector(ctx, env.client, metadataClient, mapper, garbagecollector.DefaultIgnoredResources(),
		env.resources, env.informersStarted)
	return concurrently(
		func(ctx context.Context) { c.Run(ctx, workers, syncPeriod) },
		func(ctx context.Context) { c.Sync(ctx, env.client.Discovery(), syncPeriod) },
	), err
}

func newResourceQuotaController(ctx context.Context, env *environment) (run, error) {
	discover := env.client.Discovery().ServerPreferredNamespacedResources
	quotas, err := quotainstall.NewQuotaConfigurationForControllers(generic.ListerFuncForResourceFunc(env.informers.ForResource), env.informers)
	if err != nil {
		return nil, err
	}
	c, err := resourcequota.NewController(ctx, &resourcequota.ControllerOptions{
		QuotaClient:               env.client.CoreV1(),
		ResourceQuotaInformer:     env.informers.Core().V1().ResourceQuotas(),
		ResyncPeriod:              controller.StaticResyncPeriodFunc(fullSyncPeriod),
		InformerFactory:           env.resources,
		ReplenishmentResyncPeriod: controller.StaticResyncPeriodFunc(resyncPeriod),
		DiscoveryFunc:             discover,
		IgnoredResourcesFunc:      quotas.IgnoredResources,
		InformersStarted:          env.informersStarted,
		Registry:                  generic.NewRegistry(quotas.Evaluators()),
		UpdateFilter:              quotainstall.DefaultUpdateFilter(),
	})
	return concurrently(
		func(ctx context.Context) { c.Run(ctx, workers) },
		func(ctx context.Context) { c.Sync(ctx, discover, syncPeriod) },
	), err
}

func newClusterRoleAggregation(_ context.Context, env *environment) (run, error) {
	c := clusterroleaggregation.NewClusterRoleAggregation(env.informers.Rbac().V1().ClusterRoles(), env.client.RbacV1())
	return func(ctx context.Context) { c.Run(ctx, workers) }, nil
}

func newDeploymentController(ctx context.Context, env *environment) (run, error) {
	c, err := deployment.NewDeploymentController(ctx, env.informers.Apps().V1().Deployments(), env.informers.Apps().V1().ReplicaSets(),
		env.informers.Core().V1().Pods(), env.client)
	return func(ctx context.Context) { c.Run(ctx, workers) }, err
}

func newReplicaSetController(ctx context.Context, env *environment) (run, error) {
	c := replicaset.NewReplicaSetController(ctx, env.informers.Apps().V1().ReplicaSets(), env.informers.Core().V1().Pods(),
		env.client, replicaset.BurstReplicas)
	return func(ctx context.Context) { c.Run(ctx, workers) }, nil
}

func newClaimProtection(ctx context.Context, env *environment) (run, error) {
	c, err := pvcprotection.NewPVCProtectionController(klog.FromContext(ctx), env.informers.Core().V1().PersistentVolumeClaims(),
		env.informers.Core().V1().Pods(), env.client)
	return func(ctx context.Context) { c.Run(ctx, workers) }, err
}

func newVolumeProtection(ctx context.Context, env *environment) (run, error) {
	c, err := pvprotection.NewPVProtectionController(klog.FromContext(ctx), env.informers.Core().V1().PersistentVolumes(), env.client)
	return func(ctx context.Context) { c.Run(ctx, workers) }, err
}

func newVolumeAttributesClassProtection(ctx context.Context, env *environment) (run, error) {
	c, err := vacprotection.NewVACProtectionController(klog.FromContext(ctx), env.client, env.informers.Core().V1().PersistentVolumeClaims(),
		env.informers.Core().V1().PersistentVolumes(), env.informers.Storage().V1().VolumeAttributesClasses())
	return func(ctx context.Context) { c.Run(ctx, workers) }, err
}
