package kustomize

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/openapi"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// build is a request to build a directory. It runs in a worker.
type build struct {
	settings.Kustomize
	// Dir and Root are canonical. Allowed are the paths that may be read.
	Dir, Root string
	Allowed   []string
	// Changes may be nil.
	Changes *Changes
}

type buildResult struct {
	Objects []builtObject
	// Read has the canonical paths of the files that a successful build has read.
	Read    []string
	Failure *deployment.Failure
}

type builtObject struct {
	JSON json.RawMessage
	// File is relative to the build's directory. It is "" if the origin is unknown or remote.
	File string
	Line int
}

func (b *build) run() *buildResult {
	f := b.newFiles(false)
	built, err := f.kustomize()
	if err != nil {
		return &buildResult{Failure: f.describe(err)}
	}
	result := &buildResult{Read: f.read}
	origins := f.origins(built)
	for i, r := range built {
		object := builtObject{Line: origins[i].Line}
		if object.JSON, err = r.MarshalJSON(); err != nil {
			return &buildResult{Failure: f.describe(fmt.Errorf("%s %s: %w", r.GetKind(), r.GetName(), err))}
		}
		if origins[i].File != "" {
			object.File = files.Relative(b.Dir, origins[i].File)
		}
		result.Objects = append(result.Objects, object)
	}
	return result
}

// kustomize runs kustomize on the files.
func (f *buildFiles) kustomize() (built []*resource.Resource, err error) {
	defer func() {
		if problem := recover(); problem != nil {
			err = fmt.Errorf("kustomize has crashed: %v", problem)
		}
		if f.hasSchema {
			openapi.ResetOpenAPI() // it would apply to later builds
		}
	}()
	if err := f.limitDownloads(); err != nil {
		return nil, err
	}
	resources, err := krusty.MakeKustomizer(f.options()).Run(f, f.Dir)
	if err = cmp.Or(f.refusal, err); err != nil {
		return nil, err
	}
	return resources.Resources(), nil
}

func (b *build) options() *krusty.Options {
	options := krusty.MakeDefaultOptions()
	options.Reorder = krusty.ReorderOptionUnspecified // as the command kustomize
	if b.LoadAnywhere {
		options.LoadRestrictions = types.LoadRestrictionsNone
	}
	if b.Plugins {
		options.PluginConfig = types.MakePluginConfig(types.PluginRestrictionsNone, types.BploUseStaticallyLinked)
		options.PluginConfig.FnpLoadingOptions.EnableExec = true
	}
	if b.Helm {
		options.PluginConfig.HelmConfig.Enabled = true
		options.PluginConfig.HelmConfig.Command = "helm"
	}
	return options
}

// limitDownloads closes kustomize's own ways to the network, which a worker has for helm and for plugins. ReadFile refuses
// remote references in kustomizations, but the configurations of plugins can have others.
func (f *buildFiles) limitDownloads() error {
	if f.Remote {
		return os.Setenv("GIT_ALLOW_PROTOCOL", "https:http:ssh:file")
	}
	http.DefaultTransport = offline{f}
	return os.Setenv("GIT_ALLOW_PROTOCOL", "none")
}

type offline struct{ build *buildFiles }

// RoundTrip implements http.RoundTripper.
func (o offline) RoundTrip(r *http.Request) (*http.Response, error) {
	return nil, o.build.refuse(remoteError(r.URL.String()))
}

// remote matches what kustomize takes for a URL or a git repository (api/internal/git/repospec.go).
var remote = regexp.MustCompile(`^(?i:git::|(https?|ssh|file)://|[a-z][a-z0-9-]*@[^/:]+[/:]|github\.com[/:])`)

func isRemote(reference string) bool { return remote.MatchString(reference) }

var errRemote = errors.New("nothing is downloaded")

func remoteError(url string) error { return fmt.Errorf("%s is remote, and %w", url, errRemote) }
