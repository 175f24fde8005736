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
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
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

func (b *build) run(lines lineFinder) (result *buildResult) {
	files := &buildFiles{FileSystem: filesys.MakeFsOnDisk(), build: b, generatorFiles: map[string]bool{}}
	defer func() {
		if problem := recover(); problem != nil {
			result = &buildResult{Error: fmt.Sprintf("kustomize has crashed: %v", problem)}
		}
		if files.hasSchema {
			openapi.ResetOpenAPI() // it would apply to later builds
		}
	}()
	options, err := b.options()
	if err != nil {
		return b.failure(err)
	}
	built, err := krusty.MakeKustomizer(options).Run(files, b.Dir)
	if err = cmp.Or(files.failure, err); err != nil {
		return b.failure(err)
	}
	result = &buildResult{}
	for _, r := range built.Resources() {
		object := builtObject{}
		if origin, err := r.GetOrigin(); err == nil && origin != nil && origin.Repo == "" && !isRemote(origin.Path) {
			object.File = cmp.Or(origin.Path, origin.ConfiguredIn)
			object.Line = lines.find(filepath.Join(b.Dir, object.File), r)
		}
		if !files.keepsOrigins {
			err = r.SetOrigin(nil)
		}
		if err == nil {
			object.JSON, err = r.MarshalJSON()
		}
		if err != nil {
			return b.failure(fmt.Errorf("%s %s: %w", r.GetKind(), r.GetName(), err))
		}
		result.Objects = append(result.Objects, object)
	}
	return result
}

// preamble matches what kustomize puts before an error for each level of bases.
var preamble = regexp.MustCompile(`^(?s:.*recursed accumulation of path '[^']*': )?(accumulating resources: )?`)

// failure describes an error, with the flag that would help.
func (b *build) failure(err error) *buildResult {
	text := strings.ReplaceAll(preamble.ReplaceAllString(err.Error(), ""), b.Root+string(filepath.Separator), "")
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

// lineFinder caches where the objects of files begin.
type lineFinder map[string][]objectLine

type objectLine struct {
	kind, name string
	line       int
}

// find returns the line of the object that a built one comes from. Kustomize may have added to its name.
func (f lineFinder) find(file string, r *resource.Resource) int {
	if _, known := f[file]; !known {
		f[file] = objectLines(file)
	}
	best := objectLine{line: 1}
	for _, o := range f[file] {
		if o.kind == r.GetKind() && (best.kind == "" || strings.Contains(r.GetName(), o.name) &&
			(len(o.name) > len(best.name) || !strings.Contains(r.GetName(), best.name))) {
			best = o
		}
	}
	return best.line
}

func objectLines(file string) (lines []objectLine) {
	text, _ := readText(file) // kustomize has read it
	for decoder := yamlv3.NewDecoder(strings.NewReader(string(text))); ; {
		var document yamlv3.Node
		var object struct {
			Kind     string
			Metadata struct{ Name string }
		}
		if decoder.Decode(&document) != nil {
			return slices.Clip(lines)
		}
		if len(document.Content) > 0 && document.Decode(&object) == nil {
			lines = append(lines, objectLine{object.Kind, object.Metadata.Name, document.Content[0].Line})
		}
	}
}
