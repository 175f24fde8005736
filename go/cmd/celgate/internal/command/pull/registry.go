package pull

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"

	"github.com/Masterminds/semver/v3"
	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"helm.sh/helm/v4/pkg/helmpath"
	"helm.sh/helm/v4/pkg/registry"
	oras "oras.land/oras-go/v2"
	"oras.land/oras-go/v2/content"
	oci "oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/credentials"
	"oras.land/oras-go/v2/registry/remote/errcode"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// registryLogin returns the login of Helm for a host, or else that of Docker.
func registryLogin(ctx context.Context, host string) (auth.Credential, error) {
	file := cmp.Or(os.Getenv("HELM_REGISTRY_CONFIG"), helmpath.ConfigPath(registry.CredentialsFileBasename))
	helm, err := credentials.NewStore(file, credentials.StoreOptions{})
	if err != nil {
		return auth.EmptyCredential, err
	}
	var store credentials.Store = helm
	if docker, err := credentials.NewStoreFromDocker(credentials.StoreOptions{}); err == nil { // Helm ignores the error, too
		store = credentials.NewStoreWithFallbacks(helm, docker)
	}
	login, err := credentials.Credential(store)(ctx, host)
	if err != nil { // it may quote the login
		return login, fmt.Errorf("the saved login for %s cannot be read. Check the credential helper, or run `helm registry login`", host)
	}
	return login, nil
}

// fetchFromRegistry downloads a chart with the library that Helm uses. Helm's own client cannot be cancelled.
func (p *Puller) fetchFromRegistry(ctx context.Context, address, wanted string) (*fetched, error) {
	return p.inRegistry(ctx, address, func(repository *oci.Repository) (*fetched, error) { return fetchVersion(ctx, repository, wanted) })
}

// fetchHighestForArgoCD downloads the highest chart in a range. Unlike Helm, Argo CD counts tags such as v1.0.0.
func (p *Puller) fetchHighestForArgoCD(ctx context.Context, address, versions string) (*fetched, error) {
	return p.inRegistry(ctx, address, func(repository *oci.Repository) (*fetched, error) {
		tag, _, err := chooseRevision(ctx, repository, pulled.Reference{Kind: pulled.Chart, Range: versions, ForArgoCD: true}, "")
		if err != nil {
			return nil, err
		}
		return fetchVersion(ctx, repository, strings.ReplaceAll(tag, "_", "+"))
	})
}

// inRegistry runs a transfer with logins and retries.
func (p *Puller) inRegistry(ctx context.Context, address string, transfer func(*oci.Repository) (*fetched, error)) (*fetched, error) {
	repository, err := oci.NewRepository(strings.TrimPrefix(address, "oci://"))
	if err != nil {
		return nil, errors.New("the address must have the form oci://HOST/PATH, in lower case and without a login")
	}
	host := repository.Reference.Registry
	repository.Client = p.registries
	repository.PlainHTTP = matchesHost(p.options.PlainHTTP, host)
	fetch := func() (*fetched, error) { return transfer(repository) }
	result, err := withRetries(ctx, fetch)
	if lacksTLS(err) && isLoopback(host) {
		repository.PlainHTTP = true
		result, err = withRetries(ctx, fetch)
	}
	answer, isAnswer := errors.AsType[*errcode.ErrorResponse](err)
	isDenied := isAnswer && (answer.StatusCode == http.StatusUnauthorized || answer.StatusCode == http.StatusForbidden)
	switch {
	case lacksTLS(err):
		return nil, fmt.Errorf("the registry has no TLS. --plain-http=%s accepts that", host)
	case isDenied || errors.Is(err, auth.ErrBasicCredentialNotFound):
		return nil, fmt.Errorf("the registry denies access. Check the name, or run `helm registry login %s`", host)
	}
	return result, err
}

// lacksTLS reports whether a server has answered a handshake with something else. Not all begin that with a status line.
func lacksTLS(err error) bool {
	_, isNoRecord := errors.AsType[tls.RecordHeaderError](err)
	return isNoRecord || errors.Is(err, http.ErrSchemeMismatch)
}

func fetchVersion(ctx context.Context, repository *oci.Repository, wanted string) (*fetched, error) {
	version, err := resolveVersion(ctx, repository, wanted)
	if err != nil {
		return nil, err
	}
	tag := cmp.Or(repository.Reference.Reference, tagOf(version))
	layers, _, err := fetchManifest(ctx, repository, tag)
	if err != nil {
		return nil, err
	}
	for _, layer := range layers {
		if layer.MediaType != registry.ChartLayerMediaType && layer.MediaType != registry.LegacyChartLayerMediaType {
			continue
		}
		packed, err := fetchLayer(ctx, repository, layer)
		return &fetched{packed, version}, err
	}
	return nil, fmt.Errorf("%s is not a Helm chart, as it has no layer of type %s", tag, registry.ChartLayerMediaType)
}

// fetchManifest returns the layers and the digest of the manifest with a tag or digest.
func fetchManifest(ctx context.Context, repository *oci.Repository, reference string) ([]ocispec.Descriptor, string, error) {
	_, text, err := oras.FetchBytes(ctx, repository, reference, oras.DefaultFetchBytesOptions)
	if err != nil {
		return nil, "", err
	}
	var manifest ocispec.Manifest
	if err := json.Unmarshal(text, &manifest); err != nil {
		return nil, "", fmt.Errorf("decoding the manifest of %s: %w", reference, err)
	}
	return manifest.Layers, pulled.Digest(text), nil
}

func fetchLayer(ctx context.Context, repository *oci.Repository, layer ocispec.Descriptor) ([]byte, error) {
	if layer.Size > files.MaxSize {
		return nil, files.ErrTooLarge
	}
	return content.FetchAll(ctx, repository, layer)
}

// tagOf replaces the plus, which a tag cannot have.
func tagOf(version string) string { return strings.ReplaceAll(version, "+", "_") }

// resolveVersion mirrors Helm's registry.Client.ValidateReference. It lists the tags only for a range, and only strict
// semantic versions count then.
func resolveVersion(ctx context.Context, repository *oci.Repository, wanted string) (string, error) {
	if digest, err := repository.Reference.Digest(); err == nil {
		if tagged, err := repository.Resolve(ctx, tagOf(wanted)); err == nil && tagged.Digest != digest { // the tag need not exist
			return "", fmt.Errorf("version %s has the digest %s. Correct the version or the digest", wanted, tagged.Digest)
		}
		return wanted, nil
	}
	if _, err := semver.NewVersion(wanted); err == nil {
		return wanted, nil
	}
	tags, err := listTags(ctx, repository)
	if err != nil {
		return "", err
	}
	var versions []string
	for _, tag := range tags {
		if version, err := semver.StrictNewVersion(strings.ReplaceAll(tag, "_", "+")); err == nil {
			versions = append(versions, version.String())
		}
	}
	return chooseVersion(versions, wanted)
}
