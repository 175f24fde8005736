// The driver runs Argo CD's application controller for the cluster of KUBECONFIG, with its default settings. It needs no
// Redis, git or repo server: the revision of a source names a subdirectory of the working directory.
package main

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/argoproj/argo-cd/v3/common"
	"github.com/argoproj/argo-cd/v3/controller"
	"github.com/argoproj/argo-cd/v3/controller/sharding"
	"github.com/argoproj/argo-cd/v3/pkg/apis/application/v1alpha1"
	"github.com/argoproj/argo-cd/v3/pkg/client/clientset/versioned"
	"github.com/argoproj/argo-cd/v3/pkg/ratelimiter"
	"github.com/argoproj/argo-cd/v3/reposerver/apiclient"
	"github.com/argoproj/argo-cd/v3/reposerver/repository"
	"github.com/argoproj/argo-cd/v3/util/argo/normalizers"
	"github.com/argoproj/argo-cd/v3/util/cache"
	"github.com/argoproj/argo-cd/v3/util/cache/appstate"
	"github.com/argoproj/argo-cd/v3/util/cli"
	"github.com/argoproj/argo-cd/v3/util/errors"
	"github.com/argoproj/argo-cd/v3/util/git"
	"github.com/argoproj/argo-cd/v3/util/io"
	"github.com/argoproj/argo-cd/v3/util/kube"
	"github.com/argoproj/argo-cd/v3/util/settings"
	"google.golang.org/grpc"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

const namespace = "argocd"

// main mirrors the command argocd-application-controller.
func main() {
	ctx := context.Background()
	cli.SetLogLevel("warn")
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	errors.CheckError(err)
	errors.CheckError(v1alpha1.SetK8SConfigDefaults(config))
	client := kubernetes.NewForConfigOrDie(config)
	manager := settings.NewSettingsManager(ctx, client, namespace)
	shards, err := sharding.GetClusterSharding(client, manager, common.DefaultShardingAlgorithm, false)
	errors.CheckError(err)
	states := appstate.NewCache(cache.NewCache(cache.NewInMemoryCache(time.Hour)), time.Hour)

	const resyncPeriod, parallelism = time.Hour, 20
	c, err := controller.NewApplicationController(
		namespace, manager, client, versioned.NewForConfigOrDie(config), repoServer{}, nil, states, kube.NewKubectl(),
		resyncPeriod, 0, 0, 0, nil, 0, 0, // further periods and timeouts
		0, 0, nil, nil, nil, // metrics
		parallelism, false, shards, nil, ratelimiter.GetDefaultAppRateLimiterConfig(),
		false, false, normalizers.IgnoreNormalizerOpts{}, nil, false, // optional features
	)
	errors.CheckError(err)
	c.Run(ctx, parallelism, parallelism, 1)
}

// repoServer has the calls that the controller makes for a source in git. Any other call panics.
type repoServer struct {
	apiclient.RepoServerServiceClient
}

func (s repoServer) NewRepoServerClient() (io.Closer, apiclient.RepoServerServiceClient, error) {
	return io.NopCloser, s, nil
}

func (repoServer) ResolveRevision(
	_ context.Context, request *apiclient.ResolveRevisionRequest, _ ...grpc.CallOption,
) (*apiclient.ResolveRevisionResponse, error) {
	return &apiclient.ResolveRevisionResponse{Revision: request.AmbiguousRevision}, nil
}

func (repoServer) GenerateManifest(
	ctx context.Context, request *apiclient.ManifestRequest, _ ...grpc.CallOption,
) (*apiclient.ManifestResponse, error) {
	root, err := filepath.Abs(request.Revision)
	if err != nil {
		return nil, err
	}
	response, err := repository.GenerateManifests(ctx, filepath.Join(root, request.ApplicationSource.Path), root,
		request.Revision, request, false, git.NoopCredsStore{}, resource.MustParse("10M"), nil)
	if err != nil {
		return nil, err
	}
	response.Revision = request.Revision
	return response, nil
}
