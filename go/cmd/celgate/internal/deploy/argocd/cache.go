package argocd

import (
	"context"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
)

// renderKey identifies a renderRequest without its Options, which are the same for a whole run but for the API versions.
type renderKey string

type cachedOutput struct {
	*rendered
	apiVersions []string
}

// render runs a request, unless its output is known. An Application is built again when its AppProject or argocd-cm
// appears, which seldom changes what its sources render. The caller must not change the output.
func (a *application) render(ctx context.Context, env *gitops.Environment, request renderRequest) (*rendered, error) {
	key := renderKey(encode(request))
	kinds, dependOnKinds := env.Kinds(a.result.Destination)
	request.Options = kustomize.OptionsOf(a.settings)
	// As in Argo CD's APIResourcesToStrings.
	request.Options.APIVersions = slices.Compact(slices.Sorted(slices.Values(helmclient.APIVersions(kinds))))

	found, _ := env.Cache.Load(key)
	output, isCached := found.(cachedOutput)
	if !isCached || output.ReadsKinds && !slices.Equal(output.apiVersions, request.Options.APIVersions) {
		fresh, err := renderTask.Run(ctx, env.Workers, &request)
		if err != nil {
			return nil, err
		}
		output = cachedOutput{fresh, request.Options.APIVersions}
		for i, t := range fresh.Tasks { // the engine keeps earlier builds, whose CRDs can have many megabytes
			shared, _ := env.Cache.LoadOrStore(t.JSON, t.JSON)
			fresh.Tasks[i].JSON = shared.(string)
		}
		env.Cache.Store(key, output)
	}
	if output.ReadsKinds {
		dependOnKinds()
	}
	return output.rendered, nil
}
