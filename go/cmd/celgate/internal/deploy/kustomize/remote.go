package kustomize

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

var (
	// remotePattern matches what kustomize takes for a URL or a git repository (api/internal/git/repospec.go).
	remotePattern = regexp.MustCompile(`^(?i:git::|(https?|ssh|file)://|[a-z][a-z0-9-]*@[^/:]+[/:]|github\.com[/:])`)
	httpPattern   = regexp.MustCompile(`^(?i:https?)://`)
	// gitMarker matches the explicit ends of a repository's address.
	gitMarker = regexp.MustCompile(`[^:]//|\.git(/|$)|/_git/`)
)

func isRemote(reference string) bool { return remotePattern.MatchString(reference) }

var errNotPullable = errors.New("is remote, and `celgate pull` cannot download it")

// limitDownloads replaces kustomize's own ways to the network, which a worker has for helm and for plugins.
func (f *buildFiles) limitDownloads() error {
	if f.Remote {
		return os.Setenv("GIT_ALLOW_PROTOCOL", "https:http:ssh:file")
	}
	http.DefaultTransport = f
	return os.Setenv("GIT_ALLOW_PROTOCOL", "none")
}

// RoundTrip implements http.RoundTripper. It answers kustomize's requests from the cache.
func (f *buildFiles) RoundTrip(r *http.Request) (*http.Response, error) {
	content, err := f.readURL(r.URL.String())
	if err != nil {
		return nil, f.refuse(err)
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(bytes.NewReader(content))}, nil
}

// fileReference spells a URL as kustomize's request does.
func fileReference(address string) pulled.Reference {
	if parsed, err := url.ParseRequestURI(address); err == nil {
		address = parsed.String()
	}
	return pulled.Reference{Kind: pulled.File, URL: address}
}

func (f *buildFiles) readURL(address string) ([]byte, error) {
	content, err := f.Downloads.Read(fileReference(address))
	if errors.Is(err, pulled.ErrMissing) {
		f.missing = lists.AppendNew(f.missing, pulled.Request{Reference: fileReference(address)})
	}
	if err != nil {
		return nil, err
	}
	f.fetched = append(f.fetched, content)
	return content, errors.Join(f.count(content), f.aliases.CheckEach(content))
}

// gitReference splits a URL into a repository and a directory. The reference is zero if the URL is not that of a repository.
func gitReference(written string) (r pulled.Reference, dir string) {
	origin := new(resource.Origin).Append(written) // the only exported use of kustomize's parser
	if origin.Repo == "" || strings.HasPrefix(origin.Repo, "file:") {
		return r, ""
	}
	if origin.Path != "notCloned" { // its name for the root
		dir = origin.Path
	}
	_, query, _ := strings.Cut(written, "?")
	parameters, _ := url.ParseQuery(query) // kustomize ignores what is invalid
	submodules, err := strconv.ParseBool(parameters.Get("submodules"))
	return pulled.Reference{Kind: pulled.Git, URL: origin.Repo, Version: origin.Ref, SkipSubmodules: err == nil && !submodules}, dir
}

// requestFor says what a URL among the resources or components can be. Kustomize tries a file first, and then git.
func requestFor(written string) pulled.Request {
	repository, _ := gitReference(written)
	address, _, _ := strings.Cut(written, "?")
	switch {
	case !httpPattern.MatchString(written):
		return pulled.Request{Reference: repository}
	case manifests.HasExtension(address) || repository.URL == "":
		return pulled.Request{Reference: fileReference(written)}
	case gitMarker.MatchString(address):
		return pulled.Request{Reference: repository}
	}
	return pulled.Request{Reference: fileReference(written), Fallback: repository}
}

// mountBases replaces the remote bases of a kustomization with mounts, and leaves out what is not downloaded.
func (f *buildFiles) mountBases(dir string, k *types.Kustomization) error {
	for _, list := range []*[]string{&k.Resources, &k.Components, &k.Generators, &k.Transformers, &k.Validators} {
		var available []string
		for _, written := range *list {
			switch path, err := f.locate(dir, written); {
			case errors.Is(err, pulled.ErrMissing):
				f.missing = lists.AppendNew(f.missing, requestFor(written))
				f.lacksChanges = f.lacksChanges || list == &k.Components || list == &k.Transformers
			case err != nil:
				return err
			default:
				available = append(available, path)
			}
		}
		*list = available
	}
	deleteGenerators(k, f.noteMissingSources)
	return nil
}

// noteMissingSources reports whether a generator has files that are not downloaded.
func (f *buildFiles) noteMissingSources(g types.GeneratorArgs) (isMissing bool) {
	for _, source := range sourcesOf(g) {
		if _, err := f.Downloads.Read(fileReference(source)); httpPattern.MatchString(source) && errors.Is(err, pulled.ErrMissing) {
			f.missing = lists.AppendNew(f.missing, pulled.Request{Reference: fileReference(source)})
			f.lacksChanges = f.lacksChanges || g.Behavior == "merge" || g.Behavior == "replace"
			isMissing = true
		}
	}
	return isMissing
}

// locate returns what kustomize gets in place of a resource or a component.
func (f *buildFiles) locate(dir, written string) (string, error) {
	if !isRemote(written) {
		return written, nil
	}
	request := requestFor(written)
	if request.URL == "" {
		return "", fmt.Errorf("%s %w", written, errNotPullable)
	}
	if request.Kind == pulled.File {
		if _, err := f.Downloads.Read(request.Reference); err == nil || request.Fallback.URL == "" {
			return written, err
		}
	}
	repository, subdir := gitReference(written)
	tree, err := f.Downloads.ReadTree(repository)
	if f.NoRemoteBases && (err == nil || request.Kind != pulled.File) { // only a download tells whether some URLs are files
		return "", fmt.Errorf("%s is a remote base, but kustomize-controller runs with --no-remote-bases", written)
	}
	if err != nil {
		return "", err
	}
	if _, err := tree.Resolve(subdir); err != nil {
		return "", fmt.Errorf("%s has no directory %s", repository, subdir)
	}
	root := f.addMount(&mount{tree: tree, blob: f.Downloads.Cache.Blob, written: written, source: repository})
	return files.Relative(dir, filepath.Join(root, subdir)), nil
}

// checkContainment keeps a remote base in its repository, as kustomize does for a clone.
func (f *buildFiles) checkContainment(dir string, k *types.Kustomization) error {
	m := f.mountOf(dir)
	for _, reference := range referencesOf(k) {
		if m == nil || isRemote(reference) {
			continue
		}
		path := filepath.Clean(resolve(dir, reference))
		if !files.Within(m.dir, path) {
			return fmt.Errorf("%s: %w", reference, pulled.ErrLeavesTree)
		}
		if info, err := m.Stat(path); err == nil && !info.IsDir() {
			if err := f.checkRestriction(dir, f.canonical(path)); err != nil {
				return err
			}
		}
	}
	return nil
}

// readFrom reads a file or URL that a kustomization names, with kustomize's restrictions.
func (f *buildFiles) readFrom(dir, reference string) ([]byte, error) {
	if httpPattern.MatchString(reference) {
		return f.readURL(reference)
	}
	path := f.canonical(resolve(dir, reference))
	if err := f.checkRestriction(dir, path); err != nil {
		return nil, err
	}
	return f.ReadFile(path)
}

// checkRestriction applies kustomize's load restrictor to the canonical path of a file.
func (f *buildFiles) checkRestriction(dir, path string) error {
	switch {
	case files.Within(dir, path):
	case f.mountOf(dir) != nil:
		return fmt.Errorf("%s is outside %s, which kustomize never allows in a remote base", path, dir)
	case !f.LoadAnywhere:
		return fmt.Errorf("file '%s' is not in or below '%s'", path, dir)
	}
	return nil
}

// orphanError matches an error for which kustomize has no type.
var orphanError = regexp.MustCompile(`Name:\\*"([^"\\]*)\\*", Namespace:\S* does not exist; cannot merge or replace`)

// runPartial repeats a build that has failed while resources are missing, without the changes to missing objects.
func (b *build) runPartial() (*buildFiles, []*resource.Resource, error) {
	b.isPartial = true
	for {
		f := b.newFiles(false)
		built, err := f.kustomize()
		if err == nil {
			return f, built, nil
		}
		match := orphanError.FindStringSubmatch(err.Error())
		if match == nil || slices.Contains(b.orphans, match[1]) {
			return f, nil, err
		}
		b.orphans = append(b.orphans, match[1])
	}
}

// tolerateMissing edits a kustomization for a partial build.
func (f *buildFiles) tolerateMissing(dir string, k *types.Kustomization) {
	deleteGenerators(k, func(g types.GeneratorArgs) bool {
		return g.Behavior != "" && slices.Contains(f.orphans, g.Name)
	})
	//lint:ignore SA1019 kustomize still reads this field
	legacy := &k.PatchesStrategicMerge
	var patches []types.Patch
	for _, written := range *legacy {
		patch := types.Patch{Path: string(written)}
		if strings.ContainsAny(patch.Path, "{\n") {
			patch = types.Patch{Patch: string(written)}
		}
		patches = append(patches, f.withTargets(dir, patch)...)
	}
	for _, patch := range k.Patches {
		patches = append(patches, f.withTargets(dir, patch)...)
	}
	*legacy = nil
	k.Patches = patches
}

func deleteGenerators(k *types.Kustomization, matches func(types.GeneratorArgs) bool) {
	k.ConfigMapGenerator = slices.DeleteFunc(slices.Clone(k.ConfigMapGenerator), func(g types.ConfigMapArgs) bool { return matches(g.GeneratorArgs) })
	k.SecretGenerator = slices.DeleteFunc(slices.Clone(k.SecretGenerator), func(g types.SecretArgs) bool { return matches(g.GeneratorArgs) })
}

// withTargets gives each document of a patch its object as the target. Kustomize accepts a target that matches nothing.
func (f *buildFiles) withTargets(dir string, patch types.Patch) (targeted []types.Patch) {
	text := []byte(patch.Patch)
	if patch.Path != "" {
		text, _ = f.readFrom(dir, patch.Path) // kustomize reports the error
	}
	documents, err := provider.NewDefaultDepProvider().GetResourceFactory().SliceFromBytes(text)
	if patch.Target != nil || err != nil || len(documents) == 0 {
		return []types.Patch{patch}
	}
	for _, document := range documents {
		target := &types.Selector{ResId: document.OrgId()}
		target.Name = regexp.QuoteMeta(target.Name)
		target.Namespace = regexp.QuoteMeta(target.EffectiveNamespace())
		targeted = append(targeted, types.Patch{Patch: document.MustString(), Target: target, Options: patch.Options})
	}
	return targeted
}
