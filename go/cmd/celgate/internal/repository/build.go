package repository

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/openapi"
)

// KustomizeOptions allow what kustomize does not do by default, and downloads.
type KustomizeOptions struct {
	Remote, Plugins, Helm bool
	// LoadAnywhere lets a kustomization read files outside its directory, but within the repository.
	LoadAnywhere bool
}

// build is a request to build a directory. It runs in the builder's process.
type build struct {
	KustomizeOptions
	// Dir and Root are canonical.
	Dir, Root string
	// Flux has the changes of a Flux Kustomization, or is nil.
	Flux *fluxSpec
	// Generated are the resources if Dir has no kustomization.
	Generated []string
}

type buildResult struct {
	Objects []builtObject
	Error   string
	// Needs is the flag without which the build fails, or "".
	Needs string
}

type builtObject struct {
	JSON json.RawMessage
	// File is relative to the build's directory. It is "" if the origin is unknown or remote.
	File string
	Line int
}

var (
	errRemote = errors.New("nothing is downloaded")
	transport = http.DefaultTransport
)

type offline struct{}

// RoundTrip implements http.RoundTripper.
func (offline) RoundTrip(*http.Request) (*http.Response, error) { return nil, errRemote }

// remote matches what kustomize takes for a URL or a git repository (api/internal/git/repospec.go).
var remote = regexp.MustCompile(`^(?i:git::|(https?|ssh|file)://|[a-z][a-z0-9-]*@[^/:]+[/:]|github\.com[/:])`)

func isRemote(reference string) bool { return remote.MatchString(reference) }

// options returns kustomize's options, and closes the ways to the network that the user has not opened. buildFiles names
// remote references in kustomizations, but plugins' configurations can have others.
func (b *build) options() (*krusty.Options, error) {
	options := krusty.MakeDefaultOptions()
	options.Reorder = krusty.ReorderOptionUnspecified // as the command kustomize
	if b.LoadAnywhere {
		options.LoadRestrictions = types.LoadRestrictionsNone
	}
	http.DefaultTransport = transport
	protocols := "https:http:ssh:file"
	if !b.Remote {
		http.DefaultTransport, protocols = offline{}, "none"
	}
	if b.Plugins {
		options.PluginConfig = types.MakePluginConfig(types.PluginRestrictionsNone, types.BploUseStaticallyLinked)
		options.PluginConfig.FnpLoadingOptions.EnableExec = true
	}
	if b.Helm {
		options.PluginConfig.HelmConfig.Enabled, options.PluginConfig.HelmConfig.Command = true, "helm"
	}
	return options, os.Setenv("GIT_ALLOW_PROTOCOL", protocols)
}

func (b *build) run(index objectIndex) *buildResult {
	files := b.newFiles(false)
	built, err := files.kustomize()
	if err != nil {
		return b.failure(files.causeOf(err))
	}
	result, origins := &buildResult{}, b.origins(built, files, index)
	for i, r := range built {
		object := builtObject{Line: origins[i].Line}
		if object.JSON, err = r.MarshalJSON(); err != nil {
			return b.failure(fmt.Errorf("%s %s: %w", r.GetKind(), r.GetName(), err))
		}
		if origins[i].File != "" {
			object.File, _ = filepath.Rel(b.Dir, origins[i].File) // both are absolute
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
	options, err := f.options()
	if err != nil {
		return nil, err
	}
	resources, err := krusty.MakeKustomizer(options).Run(f, f.Dir)
	if err = cmp.Or(f.failure, err); err != nil {
		return nil, err
	}
	return resources.Resources(), nil
}

// noise matches the parts of kustomize's errors that hide the cause, or that may quote the values of a Secret.
var noise = regexp.MustCompile(`(?s)` + strings.Join([]string{
	`^(.*recursed accumulation of path '[^']*': )?(accumulating resources: )?(accumulation err='accumulating resources from )?`, // for each level of bases
	`': must build at directory: .*`, // it tries a file that fails as a directory
	" with config: `\n.*\n`", `literal sources \[.*\]: `, `\npatch: .*`,
	`evalsymlink failure on '[^']*' : lstat `,
}, "|"))

// failure describes an error, with the flag that would help.
func (b *build) failure(err error) *buildResult {
	text := strings.ReplaceAll(noise.ReplaceAllString(err.Error(), ""), b.Root+string(filepath.Separator), "")
	result := &buildResult{Error: text}
	switch {
	case !b.Remote && (strings.Contains(text, errRemote.Error()) || strings.Contains(text, "transport '")):
		result.Needs = "--enable-remote"
	case strings.Contains(text, "external plugins disabled"):
		result.Needs, result.Error = "--enable-plugins", text[strings.Index(text, "external plugins disabled"):]
	case strings.Contains(text, "must specify --enable-helm"):
		result.Needs, result.Error = "--enable-helm", "it has helmCharts, which helm may download"
	case strings.Contains(text, "is not in or below") && !b.LoadAnywhere:
		result.Error += ". `loadRestrictor: none` in celgate.yaml allows that, as Flux does"
	}
	return result
}
