package download

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	yamlv3 "go.yaml.in/yaml/v3"
	"helm.sh/helm/v4/pkg/chart/loader/archive"
	"helm.sh/helm/v4/pkg/helmpath"
	"helm.sh/helm/v4/pkg/registry"
	repo "helm.sh/helm/v4/pkg/repo/v1"
	"k8s.io/client-go/transport"

	"github.com/celgate/celgate/go/cmd/celgate/internal/remote"
)

// fetchChart returns a chart's archive and its exact version. locked is the version in the lock file, or "".
func (p *Puller) fetchChart(ctx context.Context, r remote.Reference, locked string) (*fetched, error) {
	if _, err := chooseVersion([]string{locked}, r.Version); err != nil && locked != "" {
		return nil, fmt.Errorf("%s has version %q, which does not match. Remove the entry", remote.LockName, locked)
	}
	configured, err := p.findRepository(r.URL)
	if err != nil {
		return nil, err
	}
	fetch := p.fetchFromIndex
	address := p.options.mirrored(strings.TrimRight(configured.URL, "/") + "/" + r.Chart)
	if registry.IsOCI(address) {
		fetch = p.fetchFromRegistry
	}
	result, err := fetch(ctx, address, cmp.Or(locked, r.Version))
	if err != nil {
		return nil, err
	}
	if _, err := archive.LoadArchiveFiles(bytes.NewReader(result.content)); err != nil {
		return nil, fmt.Errorf("the download is not a valid chart archive: %w", err)
	}
	return result, nil
}

// chooseVersion returns the wanted version, or the highest in the wanted range.
func chooseVersion(versions []string, wanted string) (string, error) {
	parsed := map[string]*semver.Version{}
	for _, text := range versions {
		version, _ := semver.NewVersion(text) // an invalid version matches only itself
		parsed[text] = cmp.Or(version, &semver.Version{})
	}
	slices.SortStableFunc(versions, func(a, b string) int { return parsed[b].Compare(parsed[a]) })
	version, err := registry.GetTagMatchingVersionOrConstraint(versions, wanted)
	if err != nil && len(versions) > 0 {
		return "", fmt.Errorf("no version matches %q. The highest is %s", cmp.Or(wanted, "*"), versions[0])
	}
	return version, err
}

// readRepositories returns what `helm repo add` has saved.
func readRepositories() (*repo.File, error) {
	file, err := repo.LoadFile(cmp.Or(os.Getenv("HELM_REPOSITORY_CONFIG"), helmpath.ConfigPath("repositories.yaml")))
	if errors.Is(err, fs.ErrNotExist) {
		return repo.NewFile(), nil
	}
	if err != nil {
		return nil, errors.New("the list of Helm's repositories cannot be read. `helm repo list` shows why") // the error may quote a password
	}
	return file, nil
}

// findRepository returns Helm's settings for a URL or an alias.
func (p *Puller) findRepository(address string) (*repo.Entry, error) {
	file, err := p.repositories()
	if err != nil {
		return nil, err
	}
	for _, entry := range file.Repositories {
		if entry != nil && slices.Contains([]string{strings.TrimRight(entry.URL, "/"), "@" + entry.Name, "alias:" + entry.Name}, address) {
			return entry, nil
		}
	}
	if !strings.Contains(address, "://") {
		return nil, errors.New("the repository is neither a URL nor a known alias. Write its URL, or add it with `helm repo add`")
	}
	return &repo.Entry{URL: address}, nil
}

// index has the few fields of an index.yaml that are needed. Whole indexes can take hundreds of megabytes.
type index struct {
	Entries map[string][]struct {
		Version string
		URLs    []string
	}
	server server
}

type indexResult struct {
	*index
	err error
}

// fetchFromIndex downloads from an HTTP repository. The address ends with the chart's name.
func (p *Puller) fetchFromIndex(ctx context.Context, address, wanted string) (*fetched, error) {
	repository, name := path.Split(address)
	repository = strings.TrimSuffix(repository, "/")
	listed := p.indexes.get(repository, func() indexResult {
		listed, err := p.fetchIndex(ctx, repository)
		return indexResult{listed, err}
	})
	if listed.err != nil {
		return nil, fmt.Errorf("reading index.yaml: %w", listed.err)
	}
	var versions []string
	locations := map[string]string{}
	for _, entry := range listed.Entries[name] {
		if len(entry.URLs) > 0 && locations[entry.Version] == "" {
			versions = append(versions, entry.Version)
			locations[entry.Version] = entry.URLs[0]
		}
	}
	if len(versions) == 0 {
		return nil, errors.New("the repository has no chart of that name")
	}
	version, err := chooseVersion(versions, wanted)
	if err != nil {
		return nil, err
	}
	location, err := repo.ResolveReferenceURL(repository, p.options.mirrored(locations[version]))
	if err != nil {
		return nil, err
	}
	if registry.IsOCI(location) {
		return p.fetchFromRegistry(ctx, location, version)
	}
	content, err := listed.server.get(ctx, location)
	return &fetched{content, version}, err
}

func (p *Puller) fetchIndex(ctx context.Context, repository string) (listed *index, err error) {
	listed = &index{}
	if listed.server, err = p.serverOf(repository); err != nil {
		return nil, err
	}
	address, err := repo.ResolveReferenceURL(repository, "index.yaml")
	if err != nil {
		return nil, err
	}
	text, err := listed.server.get(ctx, address)
	if err != nil {
		return nil, err
	}
	if json.Unmarshal(text, listed) != nil && yamlv3.Unmarshal(text, listed) != nil {
		return nil, errors.New("it is not the index of a chart repository. Check the URL")
	}
	return listed, nil
}

// serverOf applies the login and the TLS settings that Helm has for a repository.
func (p *Puller) serverOf(repository string) (server, error) {
	s := server{advice: ". Log in with `helm repo add --username`"}
	entry, err := p.findRepository(repository)
	if err != nil {
		return s, err
	}
	if login, err := url.Parse(entry.URL); err == nil && entry.Username+entry.Password != "" {
		login.User = url.UserPassword(entry.Username, entry.Password)
		s.login = login
	}
	tlsSettings := transport.TLSConfig{CertFile: entry.CertFile, KeyFile: entry.KeyFile, Insecure: entry.InsecureSkipTLSVerify}
	if !tlsSettings.Insecure {
		tlsSettings.CAFile = entry.CAFile
	}
	tlsConfig, err := transport.TLSConfigFor(&transport.Config{TLS: tlsSettings})
	s.client = newHTTPClient(p.options, tlsConfig)
	return s, err
}
